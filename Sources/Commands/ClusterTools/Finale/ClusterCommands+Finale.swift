internal import CLI
internal import Feedback
internal import Grading

extension ClusterCommands {
  static func finale(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    var plan = try LocalCluster.Plan(testCommand: "finale", arguments, context: context)
    plan.startsLastServerLate = plan.chapter.features.contains(.snapshots) && plan.spareCount == 0
    let console = context.console
    let recorder = try LocalClusterRecorder(arguments, context: context)
    let cluster = try await LocalCluster(plan, context: context)
    if let notice = cluster.folder.commit() { console.writeWrapped(notice, indent: 0) }
    if let roster = cluster.roster { console.writeWrapped(roster, indent: 0) }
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
      await cluster.reportFailure(error, on: console)
      console.writeWrapped(plan.outputNotice, indent: 0)
      return 1
    }
    cluster.folder.markAsPassed()
    let summary: String = Finale.summary(of: cluster)
    let clusterTip = plan.clusterSuggestion(to: "run the same servers and inject your own faults")
    console.write([""] + console.style.advice(summary, commands: [clusterTip]))
    return 0
  }
}
