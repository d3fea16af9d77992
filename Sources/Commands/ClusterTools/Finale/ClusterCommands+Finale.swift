internal import CLI
internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

extension ClusterCommands {
  static func finale(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    var plan = try LocalCluster.Plan(testCommand: "finale", arguments, context: context)
    plan.startsLastServerLate = plan.chapter.features.contains(.snapshots) && plan.spareCount == 0
    let console = context.console
    let recorder = try LocalClusterRecorder(arguments, context: context)
    let cluster = try await LocalCluster(plan, context: context)
    do {
      try await recorder.run(cluster) {
        var finale = Finale(cluster, console: console)
        if cluster.plan.spareCount > 0 {
          try await finale.replaceAllServers()
        } else {
          try await finale.run()
        }
      }
    } catch  where !(error is CancellationError) {
      console.write(cluster.failureReport(for: error, style: console.style))
      console.writeWrapped(plan.outputNotice, indent: 0)
      return 1
    }
    let outcome = plan.spareCount > 0 ? "replaced" : "killed and restarted"
    let summary = "Done: \(plan.serverCount) servers were \(outcome), and no data was lost."
    let clusterTip = (plan.clusterCommandLine, "run the same servers and inject your own faults")
    console.write([""] + console.style.advice(summary, commands: [clusterTip]))
    return 0
  }
}

extension LocalCluster {
  /// Describes why a run failed, and suggests what to try next.
  ///
  /// A server that exited unexpectedly is reported as the cause, even if another error came first.
  func failureReport(for error: any Error, style: TextStyle) -> [String] {
    let option = plan.target == .solution ? " --solution" : ""
    let checkTip = ("check \(plan.chapter.number)\(option)", "grade each step to locate the bug")
    let clusterTip = (plan.clusterCommandLine, "explore the same servers interactively")
    if let exit = unexpectedExits.withLock({ $0.first }) {
      let message = "Chapter \(plan.chapter.number) isn't finished yet. \(exit.message)"
      if exit.isUnimplemented { return [""] + style.advice(message, commands: [checkTip]) }
      return ["", "    \(style.failure("✗")) " + exit.message]
        + style.advice("", commands: [checkTip])
    }
    guard let failure = error as? RuleViolation else {
      return [""] + style.advice("\(error)", commands: [checkTip, clusterTip])
    }
    var facts = failure.facts
    if let mismatch = failure.mismatch {
      facts += [Fact("expected", mismatch.expected), Fact("actual", mismatch.actual)]
    }
    let width = facts.map(\.label.count).max() ?? 0
    return style.wrapped(failure.summary, label: "    \(style.failure("✗"))", column: 6)
      + style.wrapped("\(failure.rule.statement.dropLast()) (\(failure.rule.section)).", indent: 6)
      + facts.map { "        \($0.label.padded(to: width))   \($0.value)" }
      + [""] + style.advice("Next:", commands: [checkTip, clusterTip])
  }
}
