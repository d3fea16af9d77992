internal import CLI
internal import Curriculum
internal import Grading
internal import Platform
internal import Synchronization

extension ClusterCommands {
  static func finale(
    _ arguments: Arguments, _ context: CommandContext
  ) async throws -> Int32 {
    var plan = try LocalCluster.Plan(
      for: "finale", arguments, chapters: Curriculum.chapters(with: .keyValueStore), minServers: 3,
      in: context)
    plan.simulatesPowerFailure = plan.chapter.features.contains(.ownDisk)
    plan.holdsBackLastServer = plan.chapter.features.contains(.snapshots) && plan.spares == 0
    let console = context.console
    let recorder = try LocalClusterRecorder(arguments, in: context)
    let cluster = try await LocalCluster(plan, in: context)
    do {
      try await recorder.run(cluster) {
        var finale = Finale(cluster, on: console)
        if cluster.plan.spares > 0 { try await finale.replaceAll() } else { try await finale.run() }
      }
    } catch  where !(error is CancellationError) {
      console.write(cluster.failureReport(for: error, style: console.style))
      return 1
    }
    let outcome = plan.spares > 0 ? "replaced" : "killed and restarted"
    console.write(
      [""]
        + console.style.advice(
          "Done: \(plan.servers) servers were \(outcome), and no data was lost.",
          then: [(plan.clusterCommandLine, "run the same servers and inject your own faults")]))
    return 0
  }
}

extension LocalCluster {
  /// Describes why a run failed, and suggests what to try next.
  ///
  /// A server that exited unexpectedly is reported as the cause, even if another error came first.
  func failureReport(for error: any Error, style: TextStyle) -> [String] {
    let exit = unexpectedExits.withLock { $0.first }
    let option = plan.target == .solution ? " --solution" : ""
    let grade = ("check \(plan.chapter.number)\(option)", "grade each step to locate the bug")
    let explore = (plan.clusterCommandLine, "explore the same servers interactively")
    if let exit, exit.isUnimplemented {
      return [""]
        + style.advice(
          "Chapter \(plan.chapter.number) isn't finished yet. \(exit.message)", then: [grade])
    }
    if let exit {
      return ["", "    \(style.failure("✗")) " + exit.message] + style.advice("", then: [grade])
    }
    guard let failure = error as? RuleViolation else {
      return [""] + style.advice("\(error)", then: [grade, explore])
    }
    let facts =
      failure.facts
      + (failure.mismatch.map { [Fact("expected", $0.expected), Fact("actual", $0.actual)] } ?? [])
    let width = facts.map(\.label.count).max() ?? 0
    return style.wrapped(failure.summary, after: "    \(style.failure("✗"))", column: 6)
      + style.wrapped("\(failure.rule.statement.dropLast()) (\(failure.rule.section)).", indent: 6)
      + facts.map { "        \($0.label.padded(to: width))   \($0.value)" }
      + [""] + style.advice("Next:", then: [grade, explore])
  }
}
