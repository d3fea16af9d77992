package import Grading
internal import Platform
internal import SwiftSource

/// Finds the function that causes a failure, by comparing the learner's code with the solution.
///
/// Code that's the same as the solution's is never blamed first. If that leaves several candidates,
/// the failing check runs again with the solution's version of one candidate at a time.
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

  /// How strongly the evidence favors a location's first suspect, if that isn't confirmed.
  private enum Lead {
    case none
    /// It fits the evidence, and the other suspects may fit it as well.
    case shared
    /// Its replacement fixes more steps than any other.
    case clear
  }

  /// The maximum number of functions to replace, normally and after a hang.
  private static let maxTrials: (normal: Int, slow: Int) = (40, 6)

  private let comparison: SolutionComparison

  package init(_ comparison: SolutionComparison) { self.comparison = comparison }

  /// Improves a location without running any code.
  package func narrow(_ location: FaultLocation, in step: Step) -> FaultLocation {
    narrow(location, in: step, using: SuspectList(comparison: comparison, trace: nil))
  }

  private func narrow(_ location: FaultLocation, in step: Step, using list: SuspectList)
    -> FaultLocation
  {
    let changed: [Member] = comparison.members.filter { $0.isChanged && !$0.isAdded }
    var candidates: [Member] = candidates(for: location, trace: list.trace)
    let site: Member? =
      location.evidence == .guess ? nil : comparison.members(for: location.suspects).first
    // Without a rerun, the place of a crash is the best guess, unless only one function differs.
    if let site, site.isChanged {
      candidates = changed.count == 1 && location.evidence == .crashSite ? changed : [site]
    }
    let isConfirmed: Bool = changed.count == 1 && candidates.map(\.key) == changed.map(\.key)
    return assigning(
      blaming(candidates, isConfirmed: isConfirmed, insteadOf: location, using: list), from: step,
      lead: site?.isChanged == true ? .shared : .none)
  }

  /// Adds the step that owns the faulty code, if the evidence points away from the failing one.
  private func assigning(_ location: FaultLocation, from step: Step, lead: Lead) -> FaultLocation {
    let suspects: [Member] = comparison.members(for: location.suspects)
    let isStepSuspected: Bool = suspects.contains {
      comparison.ownership(of: $0).includes(step.number)
    }
    guard let first = suspects.first,
      location.isConfirmed || lead == .clear || lead == .shared && !isStepSuspected
    else { return location }
    var location: FaultLocation = location
    location.owner = comparison.ownership(of: first).owner(otherThan: step)
    return location
  }

  /// Returns whose code a located failure points to, or nil if it's the failing step's alone.
  func diagnosis(of failure: StepResult) -> StepResult.Diagnosis? {
    guard let location = failure.location,
      let first = comparison.members(for: location.suspects).first
    else { return nil }
    let contributors: [Step] = comparison.ownership(of: first).contributors
    // A broken rule is about the failing step's own part of a function, but a crash isn't.
    let isLocatedCrash: Bool = failure.status != .failed && location.evidence != .guess
    if contributors.count > 1, location.owner != nil || isLocatedCrash {
      return .bugInSharedFunction(name: first.suspect.name, steps: contributors)
    }
    return location.owner.map(StepResult.Diagnosis.bugInStep)
  }

  /// Returns the steps that a location's first suspect belongs to.
  func ownership(at location: FaultLocation) -> StepOwnership? {
    comparison.members(for: location.suspects).first.map(comparison.ownership)
  }

  /// Improves a location by rerunning its check. `launcher` supplies the options of the failed run.
  package func locate(
    _ location: FaultLocation, in step: Step, launcher: StepLauncher, fastPath: FastPath?
  ) async throws -> FaultLocation {
    try await locate(
      location, in: step, using: program(for: location, launcher: launcher) { fastPath })
  }

  /// Builds the program for the reruns, or returns nil if they're impossible or unnecessary.
  func program(
    for location: FaultLocation, launcher: StepLauncher, fastPath: () async -> FastPath?
  ) async throws -> HybridProgram? {
    guard comparison.changes.count > 1, location.check != nil, let fastPath = await fastPath()
    else { return nil }
    return try await HybridProgram(comparison, fastPath: fastPath, launcher: launcher)
  }

  /// Replaces each candidate in turn, and blames those that cure the failure.
  func locate(_ location: FaultLocation, in step: Step, using program: HybridProgram?) async throws
    -> FaultLocation
  {
    guard let program, let check = location.check else { return narrow(location, in: step) }
    let (baseline, trace) = try await program.baseline(of: step, check: check)
    guard baseline != .passed else { return narrow(location, in: step) }
    var location: FaultLocation = location
    if let loop = trace.loopingCall(in: location.stack) { location.suspects = [loop] }
    let list = SuspectList(comparison: comparison, trace: trace)
    var candidates = candidates(for: location, trace: trace)
    guard !candidates.isEmpty else { return narrow(location, in: step, using: list) }
    func blame(_ members: [Member], isConfirmed: Bool = false, lead: Lead) -> FaultLocation {
      let blamed = blaming(members, isConfirmed: isConfirmed, insteadOf: location, using: list)
      return assigning(blamed, from: step, lead: lead)
    }

    let limit: Int = location.isSlowToRerun ? Self.maxTrials.slow : Self.maxTrials.normal
    let tried = Array(candidates.filter(program.canReplace).prefix(limit))
    let effects = try await program.outcomes(of: step, check: check, replacingEach: tried)
      .mapValues { Self.effect(of: $0, baseline: baseline) }
    let cures = tried.filter { effects[$0.key] == .cured }
    guard cures.isEmpty else {
      let (ranked, lead) = try await ranked(cures, in: program, step)
      // If the first guess couldn't be replaced, it hasn't been ruled out.
      let untried = candidates.prefix(1).filter { !program.canReplace($0) }
      return blame(ranked + untried, isConfirmed: cures.count == 1, lead: lead)
    }
    func effect(_ member: Member) -> Effect { effects[member.key] ?? .inconclusive }
    candidates.sort { effect($0) > effect($1) }
    if effect(candidates[0]) > .inconclusive { return blame(candidates, lead: .shared) }
    if let group = try await jointCure(among: tried, in: program, step, check) {
      return blame(group, lead: .shared)
    }
    return location.evidence == .crashSite
      ? narrow(location, in: step, using: list) : blame(candidates, lead: .none)
  }

  /// Locates another step's failure with at most one rerun, which tests a confirmed cause.
  func locate(
    _ location: FaultLocation, in step: Step, suspecting cause: FaultLocation?,
    using program: HybridProgram?
  ) async throws -> FaultLocation {
    guard let program, let check = location.check, let cause,
      let cure = comparison.members.first(where: { $0.key == cause.cure }),
      try await program.run(step, check: check, replacing: [cure]) == .passed
    else { return narrow(location, in: step) }
    var location: FaultLocation = location
    if let loop = location.stack.first(where: { $0.key == cause.suspects.first?.key }) {
      location.suspects = [loop]
    }
    let list = SuspectList(comparison: comparison, trace: nil)
    let blamed = blaming([cure], isConfirmed: true, insteadOf: location, using: list)
    return assigning(blamed, from: step, lead: .shared)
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
    // If a hang's backtrace has no line, the latest call is the best substitute.
    let isUnplacedHang: Bool = location.isSlowToRerun && location.evidence == .guess
    var seen: Set<String> = []
    return (others.prefix(isUnplacedHang ? 1 : 0) + guesses + used + others).filter {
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
    let suspects = list.suspects(
      blaming: members, areConfirmed: isConfirmed,
      calledByCheck: comparison.members(for: old.suspects).first)
    // The solution's version ignores a property that the learner added, so it cures the failure
    // even if the bug is in the code that sets that property.
    let isCertain: Bool = isConfirmed && !suspects.includesWriter
    location.cure = isCertain ? first.key : nil
    // Keep a crash's exact line if it's in the blamed function or one of its helpers.
    let blamed = ([first] + list.helpers(of: first)).map(\.key)
    if old.evidence != .guess, let site = old.suspects.first, blamed.contains(site.key) {
      // The line is better evidence than the first value of some property.
      let others: [Suspect] = suspects.dropFirst().filter { other in
        other.key != site.key
          && (other.relation != nil || members.contains { $0.key == other.key })
      }
      // A forbidden call is wrong whatever the other code does.
      location.suspects = old.evidence == .line ? [site] : [site] + others
      if isCertain { location.evidence = .line }
      return location
    }
    location.suspects = suspects
    if let call = old.stack.first(where: { $0.key == first.key }) {
      location.suspects[0].position = call.position
    }
    location.evidence = isCertain ? .comparison : .guess
    return location
  }

  private static func effect(of outcome: TrialOutcome, baseline: TrialOutcome) -> Effect {
    guard case .failed(let run, _) = outcome else { return .cured }
    if case .failed(let original, _) = baseline, run > original { return .postponed(toRun: run) }
    return outcome == baseline ? .unchanged : .inconclusive
  }

  /// Orders cures by how many failing steps they fix, since one can merely hide a bug from a check.
  ///
  /// The steps that are tried are this one, and those in which the functions were written.
  private func ranked(_ cures: [Member], in program: HybridProgram, _ step: Step) async throws
    -> ([Member], Lead)
  {
    guard cures.count > 1 else { return (cures, .shared) }
    let writers: [Step] = cures.flatMap { comparison.ownership(of: $0).startedWriters }
    var counts: [String: Int] = [:]
    for other in ([step] + writers.filter { !$0.isOptional }).unique {
      if other != step, try await program.run(other, check: nil, replacing: []) == .passed {
        continue
      }
      for (key, outcome) in try await program.outcomes(of: other, check: nil, replacingEach: cures)
      where outcome == .passed { counts[key, default: 0] += 1 }
    }
    func count(_ member: Member) -> Int { counts[member.key, default: 0] }
    let ranked: [Member] = cures.sorted { count($0) > count($1) }
    return (ranked, count(ranked[0]) > count(ranked[1]) ? .clear : .shared)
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
