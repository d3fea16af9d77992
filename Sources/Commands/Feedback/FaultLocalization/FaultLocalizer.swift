package import Grading
internal import Platform
internal import SwiftSource

/// Finds the function that causes a failure, by comparing the learner's code with the solution.
///
/// Code that's the same as the solution's is never blamed. If that leaves several candidates, the
/// failing check runs again with the solution's version of one candidate at a time.
package struct FaultLocalizer: Sendable {
  private typealias Member = SolutionComparison.Member

  /// What replacing a function does to the failure, from the weakest evidence to the strongest.
  private enum Effect: Comparable {
    case unchanged
    /// The function couldn't be replaced, or the check failed differently but got no further.
    case inconclusive
    /// The failing run passed, but a later one failed.
    case postponed(toRun: Int)
    case cured
  }

  /// The maximum number of functions to replace.
  private static let maxTrials: Int = 40

  private let comparison: SolutionComparison

  package init(_ comparison: SolutionComparison) { self.comparison = comparison }

  /// Improves a location without running any code.
  package func narrow(_ location: FaultLocation, in step: Step) -> FaultLocation {
    assigning(narrow(location, using: SuspectList(comparison: comparison, trace: nil)), from: step)
  }

  /// Adds the step that owns the faulty code, if the evidence shows that it isn't the failing one.
  ///
  /// - Parameter isCured: Whether replacing the first suspect cures the failure.
  private func assigning(_ location: FaultLocation, from step: Step, isCured: Bool = false)
    -> FaultLocation
  {
    guard let first = comparison.members(for: location.suspects).first,
      let owner = comparison.ownership(of: first).owner(otherThan: step),
      // A cluster step has no code, so the likeliest earlier step is the better direction.
      location.evidence != .guess || isCured && step.functions.isEmpty && owner.id < step.id
    else { return location }
    var location: FaultLocation = location
    location.owner = owner.number
    return location
  }

  private func narrow(_ location: FaultLocation, using list: SuspectList) -> FaultLocation {
    let candidates = candidates(for: location, trace: list.trace)
    let guesses = comparison.members(for: location.suspects)
    // A crash in the learner's own code is better evidence than a mere difference.
    if location.evidence == .line, let site = guesses.first, site.isChanged {
      return blaming([site], isConfirmed: false, insteadOf: location, using: list)
    }
    let isOnlyChange = comparison.members.count { $0.isChanged && !$0.isAdded } == 1
    return blaming(
      candidates, isConfirmed: isOnlyChange && candidates.count == 1, insteadOf: location,
      using: list)
  }

  /// Improves a location by rerunning its check. `launcher` supplies the options of the failed run.
  package func locate(
    _ location: FaultLocation, in step: Step, compiler: SubmissionCompiler?, launcher: StepLauncher
  ) async throws -> FaultLocation {
    guard comparison.changes.count > 1, let check = location.check, let compiler,
      let program = try await HybridProgram(comparison, compiler: compiler, launcher: launcher)
    else { return narrow(location, in: step) }
    let (baseline, trace) = try await program.baseline(of: step, check: check)
    guard baseline != .passed else { return narrow(location, in: step) }
    let list = SuspectList(comparison: comparison, trace: trace)
    let (tested, isCured) = try await test(location, check, of: step, in: program, baseline, list)
    return assigning(tested, from: step, isCured: isCured)
  }

  /// Replaces each candidate in turn, and blames those that cure the failure.
  private func test(
    _ location: FaultLocation, _ check: Int, of step: Step, in program: HybridProgram,
    _ baseline: TrialOutcome, _ list: SuspectList
  ) async throws -> (FaultLocation, isCured: Bool) {
    var candidates = candidates(for: location, trace: list.trace)
    guard !candidates.isEmpty else { return (narrow(location, using: list), false) }

    let tried = Array(candidates.filter(program.canReplace).prefix(Self.maxTrials))
    let effects = try await outcomes(replacingEach: tried, in: program, step, check)
      .mapValues { Self.effect(of: $0, baseline: baseline) }
    let cures = tried.filter { effects[$0.suspect] == .cured }
    guard cures.isEmpty else {
      let ranked = try await ranked(cures, in: program, step)
      // If the first guess couldn't be replaced, it hasn't been ruled out.
      let untried = candidates.prefix(1).filter { !program.canReplace($0) }
      return (blaming(ranked + untried, isConfirmed: true, insteadOf: location, using: list), true)
    }
    if location.evidence == .line { return (narrow(location, using: list), false) }
    func effect(_ member: Member) -> Effect { effects[member.suspect] ?? .inconclusive }
    candidates.sort { effect($0) > effect($1) }
    if effect(candidates[0]) <= .inconclusive,
      let group = try await jointCure(among: tried, in: program, step, check)
    {
      candidates = group
    }
    return (blaming(candidates, isConfirmed: false, insteadOf: location, using: list), false)
  }

  /// Returns the changed members that could explain a failure, most likely first.
  ///
  /// The guesses come first, then the code that they use, and then whatever else ran, latest first.
  /// A member that the learner added is represented by its callers, unless it's one of the guesses.
  private func candidates(for location: FaultLocation, trace: CallTrace?) -> [Member] {
    let guesses = comparison.members(for: location.suspects)
    let changed = comparison.members.filter { $0.isChanged && !$0.isAdded }
    var others = changed.count == 1 ? changed : []
    if let trace {
      // The grader reads `report` after every event, so its last call says nothing.
      func lastCall(_ member: Member) -> Int {
        member.declaration.isFunction ? trace.lastCall(of: member.key) : 0
      }
      others = changed.sorted { lastCall($0) > lastCall($1) }
    }
    let used = comparison.dependencies(of: guesses).filter { !$0.isAdded }
    var seen: Set<String> = []
    return (guesses + used + others).filter {
      $0.isChanged && trace?.mayHaveRun($0.key) != false && seen.insert($0.key).inserted
    }
  }

  private func blaming(
    _ members: [Member], isConfirmed: Bool, insteadOf old: FaultLocation, using list: SuspectList
  ) -> FaultLocation {
    var location = old
    let roots = members.prefix(1) + comparison.members(for: old.suspects)
    let used = Array(roots) + comparison.dependencies(of: Array(roots))
    let called = comparison.members.filter { list.trace?.lastCall(of: $0.key) ?? 0 > 0 }
    location.reached = Set((list.trace == nil ? used : called).map(\.key))
    guard let first = members.first else { return location }
    let suspects = list.suspects(blaming: members, areConfirmed: isConfirmed)
    // Keep a crash's exact line if it's in the blamed function or one of its helpers.
    let blamed = ([first] + list.helpers(of: first)).map(\.key)
    if old.evidence == .line, let site = old.suspects.first, blamed.contains(site.key) {
      // The line is better evidence than the first value of some property.
      let others: [Suspect] = suspects.dropFirst().filter { other in
        other.key != site.key
          && (other.relation != nil || members.contains { $0.key == other.key })
      }
      location.suspects = [site] + others
      return location
    }
    // The solution's version ignores a property that the learner added, so it cures the failure
    // even if the bug is in the code that sets that property.
    let hasOtherWriters = suspects.contains { $0.relation?.hasPrefix("which sets") == true }
    location.suspects = suspects
    location.evidence = isConfirmed && !hasOtherWriters ? .comparison : .guess
    return location
  }

  private static func effect(of outcome: TrialOutcome, baseline: TrialOutcome) -> Effect {
    guard case .failed(let run, _) = outcome else { return .cured }
    if case .failed(let original, _) = baseline, run > original { return .postponed(toRun: run) }
    return outcome == baseline ? .unchanged : .inconclusive
  }

  /// Puts the cures that pass the whole step first, since one can merely hide a bug from one check.
  private func ranked(_ cures: [Member], in program: HybridProgram, _ step: Step) async throws
    -> [Member]
  {
    guard cures.count > 1 else { return cures }
    let outcomes = try await outcomes(replacingEach: cures, in: program, step, nil)
    return cures.filter { outcomes[$0.suspect] == .passed }
      + cures.filter { outcomes[$0.suspect] != .passed }
  }

  /// Runs one trial for each function, as many at once as there are cores.
  private func outcomes(
    replacingEach members: [Member], in program: HybridProgram, _ step: Step, _ check: Int?
  ) async throws -> [Suspect: TrialOutcome] {
    try await withThrowingTaskGroup(of: (Suspect, TrialOutcome).self) { group in
      var outcomes: [Suspect: TrialOutcome] = [:]
      for (startedCount, member) in members.enumerated() {
        if startedCount >= MachineInfo.usableCores, let (suspect, outcome) = try await group.next()
        {
          outcomes[suspect] = outcome
        }
        group.addTask {
          (member.suspect, try await program.run(step, check: check, replacing: [member]))
        }
      }
      for try await (suspect, outcome) in group { outcomes[suspect] = outcome }
      return outcomes
    }
  }

  /// Returns a minimal set of functions that cure the failure when they're replaced together.
  ///
  /// Functions that share state of the learner's own can't be replaced one at a time.
  private func jointCure(
    among members: [Member], in program: HybridProgram, _ step: Step, _ check: Int
  ) async throws -> [Member]? {
    guard members.count > 1,
      try await program.run(step, check: check, replacing: members) == .passed
    else { return nil }
    var needed = members
    for index in members.indices.reversed() where needed.count > 2 {
      var fewer = needed
      fewer.remove(at: index)
      if try await program.run(step, check: check, replacing: fewer) == .passed { needed = fewer }
    }
    return needed
  }
}
