package import Simulator

/// One generated test case for stateful property-based testing.
///
/// A history is a list of random number generators, one per event. A check turns each generator
/// into an event that's possible in the current state, applies it to the learner's code and to a
/// model, and compares the two. Because events are interpreted only when they happen, any sublist
/// is still a valid history, so a failure can be shrunk by deleting events.
package struct RandomHistory: Sendable {
  package let simulation: Simulation
  /// The source of choices that last for the whole history. Shrinking doesn't change them.
  package let setup: SeededGenerator
  package let events: [SeededGenerator]
  fileprivate let step: StepID
  /// The descriptions of the events so far, or nil unless this run is the one that's reported.
  fileprivate let narration: SharedVariable<Narration>?
  fileprivate let probes: SharedVariable<Probes>

  /// Returns whether to make the next probe: a call, after the last event, that reveals state.
  ///
  /// A probe can also cause a failure, so record it like any event. Shrinking then skips the ones
  /// that the failure doesn't need.
  package func shouldProbe() -> Bool {
    defer { probes.value.count += 1 }
    return probes.value.selected?.contains(probes.value.count) ?? true
  }

  /// Describes the initial state, in case the history fails.
  package func recordSetup(_ label: String, _ text: @autoclosure () -> String) {
    guard let narration else { return }
    let text = text()
    narration.value.facts.append(Fact(label, text))
    RunLog.narrate(label, text)
  }

  /// Describes an event, in case the history fails.
  package func record(_ text: @autoclosure () -> String) {
    guard let narration else { return }
    narration.value.eventCount += 1
    recordSetup("event \(narration.value.eventCount)", text())
  }

  /// Throws a violation of `property` unless the condition is true.
  package func expect(
    _ condition: Bool, _ property: @autoclosure () -> Property,
    _ summary: @autoclosure () -> String,
    _ facts: @autoclosure () -> [Fact] = [], expected: @autoclosure () -> String,
    actual: @autoclosure () -> String
  ) throws {
    CallMonitor.beginCall()
    if condition { return }
    throw property().violation(at: step, summary(), facts(), expected: expected(), actual: actual())
  }

  /// Throws a violation of `property` if any expected and actual values differ.
  package func expect(
    _ property: @autoclosure () -> Property, _ summary: @autoclosure () -> String,
    _ facts: @autoclosure () -> [Fact] = [], equal values: ComparedValue...
  ) throws {
    CallMonitor.beginCall()
    guard let mismatch = values.mismatch else { return }
    try expect(
      false, property(), summary(), facts(), expected: mismatch.expected, actual: mismatch.actual)
  }
}

extension RandomHistory {
  /// Something that must hold after every event.
  package struct Property: Sendable {
    let statement: String
    let section: String
    /// The learner's functions that are responsible for it, most likely first.
    private var functions: [String]
    /// The rules that it's reported under, at most one per step. Any other step uses `N.k.history`.
    package private(set) var rules: [Rule]

    /// Creates a property that declares a rule for each of `ids`.
    package init(_ statement: String, section: String, ids: [String] = [], in functions: String...)
    {
      self.init(
        statement, section: section, under: ids.map { Rule($0, statement, section: section) })
      self.functions = functions
    }

    /// Creates a property that says the same as a rule that a check shares, in one or more steps.
    package init(_ rule: Rule, _ otherSteps: Rule..., in functions: String...) {
      self.init(rule.statement, section: rule.section, under: [rule] + otherSteps)
      self.functions = functions
    }

    /// Creates a property whose statement is a detail of rules that are declared elsewhere.
    package init(_ statement: String, section: String, under rules: [Rule], in functions: String...)
    {
      self.statement = statement
      self.section = section
      self.rules = rules
      self.functions = functions
    }

    /// Returns this property with `functions` as its most likely causes.
    package func suspecting(_ functions: [String]) -> Self {
      var copy = self
      copy.functions = functions + self.functions.filter { !functions.contains($0) }
      return copy
    }

    /// Returns this property with the rules and likely causes of the one that an event tests.
    ///
    /// The event tells which code ran, but the statement has to be about the value that's wrong.
    package func during(_ event: Self?) -> Self {
      guard let event else { return self }
      var copy = suspecting(event.functions)
      copy.rules = event.rules
      return copy
    }

    package func violation(
      at step: StepID, _ summary: String, _ facts: [Fact], expected: String, actual: String
    ) -> RuleViolation {
      var violation = rule(at: step).violation(summary, facts, expected: expected, actual: actual)
      violation.functions = functions
      return violation
    }

    /// Returns the rule that a violation cites in a step. A scripted check can share it.
    package func rule(at step: StepID) -> Rule {
      (rules.first { $0.step == step } ?? .history(step)).detailed(by: statement, section: section)
    }
  }
}

extension Rule {
  fileprivate static func history(_ step: StepID) -> Rule {
    Rule(
      "\(step).history", "The rules so far hold in any sequence of events.",
      section: "random histories")
  }
}

extension Check {
  /// What a crash or hang is blamed on if a history calls many of the server's functions.
  package static let wholeServer: String = "A server in a random history"

  /// Returns a check that runs `body` on many random histories, and shrinks the first that fails.
  ///
  /// Its rule ID is the step's number followed by `.history`. Put it last among the step's checks,
  /// and call only the code of that step and earlier ones.
  ///
  /// - Parameters:
  ///   - detail: What `rules` adds. A failure shows the property that was violated instead.
  ///   - length: The number of events in the longest history.
  ///   - properties: Those that have a rule ID of their own, so that `rules` can list them too.
  package static func randomHistories(
    step: StepID, _ detail: String, call: String, count: Int, length: Int,
    properties: [RandomHistory.Property] = [],
    _ body: @escaping @Sendable (RandomHistory) async throws -> Void
  ) -> Check {
    let rule: Rule = .history(step).detailed(by: detail)
    let listed: [RandomHistory.Property] = properties.filter { $0.rules.map(\.step).contains(step) }
    let context = CheckContext(rule: rule, call: call)
    @Sendable func history(_ seed: Int) -> HistoryRun {
      var rng = SeededGenerator(seed: UInt64(seed))
      return HistoryRun(
        step: step, context: context, body: body, seed: rng.next(),
        eventSeeds: (0..<rng.int(in: (length + 3) / 4...length)).map { _ in rng.next() })
    }
    return Check(rule, call: call) {
      for seed in 1...count {
        let found: RuleViolation?
        do {
          found = try history(seed).violation()
        } catch SimulationError.livelock(let time) {
          throw try history(seed).violation(isNarrated: true)
            ?? .livelock(in: call, violating: rule, at: time)
        }
        guard let violation = found else { continue }
        let narrated = try history(seed).violation(isNarrated: true) ?? violation
        throw ShrinkableViolation(violation: narrated) {
          // Some histories shrink further than others, so try a few that fail in the same way.
          var shrunk: [HistoryRun] = []
          for run in (seed...count).map(history) where shrunk.count < 4 {
            guard (try? run.violation())?.rule == violation.rule else { continue }
            shrunk.append(run.shrunk(violating: violation.rule))
          }
          return try shrunk.min { $0.length < $1.length }?.violation(isNarrated: true)
        }
      }
      return nil
    }.asEngine(alsoChecking: listed.map { $0.rule(at: step) })
  }
}

/// The description of one run's setup and events.
private struct Narration: Sendable {
  var facts: [Fact] = []
  var eventCount: Int = 0
}

/// The probes of one run, which are numbered from 0.
private struct Probes: Sendable {
  /// The ones to make, or nil for all of them.
  var selected: [Int]?
  var count: Int = 0
}

/// The seeds of one history, and the check to run on it.
private struct HistoryRun: Sendable {
  private static let maxShrinkAttempts: Int = 500

  let step: StepID
  let context: CheckContext
  let body: @Sendable (RandomHistory) async throws -> Void
  let seed: UInt64
  var eventSeeds: [UInt64]
  var selectedProbes: [Int]?

  var length: Int { eventSeeds.count + (selectedProbes?.count ?? 0) }

  func violation(
    isNarrated: Bool = false, probes: SharedVariable<Probes> = SharedVariable(Probes())
  ) throws -> RuleViolation? {
    probes.value.selected = selectedProbes
    let narration = SharedVariable(Narration())
    let simulation = Simulation(schedule: .seeded(seed), seed: seed, limits: .grading)
    var violation: RuleViolation?
    do {
      try simulation.run { simulation in
        try await body(
          RandomHistory(
            simulation: simulation, setup: SeededGenerator(seed: seed),
            events: eventSeeds.map(SeededGenerator.init), step: step,
            narration: isNarrated || RunLog.isNarrating ? narration : nil, probes: probes))
      }
    } catch let thrown as RuleViolation {
      violation = thrown
    } catch SimulationError.deadlock(let time) {
      violation = .deadlock(in: context.call, violating: context.rule, at: time)
    } catch SimulationError.livelock(let time) {
      violation = .livelock(in: context.call, violating: context.rule, at: time)
      // It takes too long to be sure of a livelock to shrink the history.
      if !isNarrated { throw SimulationError.livelock(after: time) }
    } catch let error
      where !(error is SimulationError || error is SimulationLeak || error is Advice)
    {
      violation = context.violation(
        "\(context.call) threw an unexpected error.", expected: "no error", actual: "\(error)")
    }
    if let leak = simulation.leaks.first { throw leak }
    violation?.facts.insert(contentsOf: narration.value.facts, at: 0)
    return violation
  }

  /// Returns a run with only the events and probes that the failure needs.
  func shrunk(violating rule: Rule) -> HistoryRun {
    let run = shrinking(eventSeeds, violating: rule) { $0.eventSeeds = $1 }
    let probes = SharedVariable(Probes())
    guard (try? run.violation(probes: probes)) != nil else { return run }
    return run.shrinking(Array(0..<probes.value.count), violating: rule) { $0.selectedProbes = $1 }
  }

  /// Deletes ever smaller runs of elements, until every remaining one is needed for the failure.
  private func shrinking<Element>(
    _ elements: [Element], violating rule: Rule, assign: (inout HistoryRun, [Element]) -> Void
  ) -> HistoryRun {
    var run = self
    var best = elements
    var attempts = 0
    var size = max(1, elements.count / 2)
    while size > 0 {
      let previousCount = best.count
      var end = previousCount
      while end >= size, attempts < Self.maxShrinkAttempts {
        var candidate = best
        candidate.removeSubrange(end - size..<end)
        assign(&run, candidate)
        attempts += 1
        let stillFails = (try? run.violation())?.rule == rule
        if stillFails { best = candidate }
        end -= stillFails || size > 3 ? size : 1
      }
      // One deletion can make another possible, so repeat the last pass until nothing changes.
      if size > 1 || best.count == previousCount { size = size == 3 ? 2 : size / 2 }
    }
    assign(&run, best)
    return run
  }
}
