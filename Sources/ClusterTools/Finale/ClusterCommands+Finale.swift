internal import CLI
internal import Curriculum
internal import Grading
internal import Platform
internal import Synchronization

extension ClusterCommands {
  static func finale(
    _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    var plan = try LocalCluster.Plan(
      for: "finale", arguments, chapters: Curriculum.withStores, minServers: 3, in: surroundings)
    plan.simulatesPowerFailure = Curriculum.withDisks.contains(plan.chapter)
    plan.holdsBackLastServer = Curriculum.withSnapshots.contains(plan.chapter) && plan.spares == 0
    let screen = surroundings.console
    let record = try LocalClusterRecorder(arguments, in: surroundings)
    let fleet = try await LocalCluster(plan, in: surroundings)
    do {
      try await record.run(fleet) {
        var finale = Finale(fleet, on: screen)
        if fleet.plan.spares > 0 { try await finale.replaceAll() } else { try await finale.run() }
      }
    } catch  where !(error is CancellationError) {
      screen.write(fleet.failureReport(for: error, style: screen.style))
      return 1
    }
    let done = plan.spares > 0 ? "all replaced" : "killed and back"
    screen.write(
      [""]
        + screen.style.advice(
          "Done: \(plan.servers) servers, \(done), and nothing lost.",
          then: [(plan.clusterCommandLine, "the same servers, and you decide what happens")]))
    return 0
  }
}

extension LocalCluster {
  /// Why a run did not come to its end, and what to type next.
  ///
  /// A server that has ended by itself is the reason, even if another error was noticed first.
  func failureReport(for error: any Error, style: TextStyle) -> [String] {
    let ended = unexpectedExits.withLock { $0.first }
    let again = plan.target == .solution ? " --solution" : ""
    let judge = ("check \(plan.chapter.number)\(again)", "judges every step, and says where")
    let look = (plan.clusterCommandLine, "the same servers, to look at and to try")
    if let ended, ended.isUnimplemented {
      return [""]
        + style.advice(
          "Chapter \(plan.chapter.number) is not finished yet. \(ended.message)", then: [judge])
    }
    if let ended {
      return ["", "    \(style.failure("✗")) " + ended.message] + style.advice("", then: [judge])
    }
    guard let failure = error as? RuleViolation else {
      return [""] + style.advice("\(error)", then: [judge, look])
    }
    let width = failure.facts.map(\.label.count).max() ?? 0
    return style.wrapped(failure.summary, after: "    \(style.failure("✗"))", column: 6)
      + style.wrapped("\(failure.rule.statement.dropLast()) (\(failure.rule.section)).", indent: 6)
      + failure.facts.map { "        \($0.label.padded(to: width))   \($0.value)" }
      + [""] + style.advice("Next:", then: [judge, look])
  }
}
