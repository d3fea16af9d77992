internal import Contracts
package import Grading
internal import Platform
internal import Simulator
internal import Tracing

// What a search found, for `check` and for `search`.

extension ModelChecker {
  /// The finding for a breach, with the shortest way to it.
  func violation(_ breach: Counterexample, of promises: ClusterProperties) -> RuleViolation {
    let rule = promises.rule(for: breach.violation)
    var trace = trace(of: breach)
    trace.fail(rule.id, breach.violation.summary, at: breach.violation.time)
    var finding = RuleViolation(
      rule, breach.violation.summary,
      facts: [Fact("found by", "search, \(start.name): in \(breach.steps) steps, and not in fewer")]
    )
    finding.diagram = SequenceDiagram(trace).tail(10)
    finding.recording = trace
    finding.replayCommand = command
    return finding
  }

  private var command: String { "swift run workbook search \(chapter)" }

  /// Every step of the way, as a diagram.
  func diagram(of breach: Counterexample, width: Int) -> [String] {
    SequenceDiagram(trace(of: breach)).lines(width: width) + ["", SequenceDiagram.legend]
  }

  private func trace(of breach: Counterexample) -> Trace {
    Trace(
      header: Trace.Header(
        chapter: chapter, servers: start.servers, seed: nil, scenario: start.name,
        command: command), events: breach.events)
  }
}

extension ClusterGrader {
  /// A slice of a search: the same every time, so bounded by situations and not by time.
  package static func modelCheck(
    _ starts: [SearchSetup], handlers: SearchHandlers<Server>, maxStates: Int
  ) -> Check {
    Check(Scenario.properties.safety, calling: "The cluster (searched)") {
      for start in starts {
        let run = ModelChecker(chapter: Scenario.chapter, start: start, rules: handlers)
        let result = try run.search(maxStates: maxStates)
        if let breach = result.counterexample {
          throw run.violation(breach, of: Scenario.properties)
        }
      }
      return nil
    }
  }

  /// Searches from all these starts, which share the time; false where something is wrong.
  package static func search(
    _ starts: [SearchSetup], rules: SearchHandlers<Server>, _ options: RunOptions,
    clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool {
    // More than this takes more memory than a child may have.
    let mostSituations = 400_000
    let (depth, width) = (options.number("depth", default: Int.max), options.width)
    let deadline = clock() + options.number("seconds", default: 20) * 1_000_000_000
    var total = 0
    for (index, start) in starts.enumerated() {
      let run = ModelChecker(chapter: Scenario.chapter, start: start, rules: rules)
      let now = clock()
      let end = now + (deadline - now) / Int64(starts.count - index)
      let result = try run.search(maxStates: mostSituations, maxDepth: depth) {
        clock() < end
      }
      total += result.stateCount
      let count = "\(result.stateCount) situations".padded(to: 20)
      let reach = result.isComplete ? "all there are" : "all within \(result.depth) steps"
      tell("  \(start.name.padded(to: 38)) \(count) \(reach)")
      guard let breach = result.counterexample else { continue }
      let style = TextStyle(width: width, usesColor: false)
      for line in [""] + run.diagram(of: breach, width: width) + [""]
        + style.wrapped(breach.violation.summary, indent: 0)
        + style.wrapped(
          "This takes \(breach.steps) steps, and there is no way in fewer.", indent: 0)
      {
        tell(line)
      }
      return false
    }
    tell("")
    tell("\(total) situations, and nothing that must not happen.")
    return true
  }
}
