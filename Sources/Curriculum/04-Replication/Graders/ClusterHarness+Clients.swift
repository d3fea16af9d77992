internal import Contracts
internal import Raft
internal import RaftTesting
internal import Tracing

extension ClusterHarness {
  /// The network is rough, and clients go on all the same.
  func unreliable() async throws -> [String] {
    try await withClients {
      await cluster.run(for: .milliseconds(1_500))
      cluster.apply(.conditions(.reliable))
      await cluster.run(for: .milliseconds(600))
    } then: {
      try await recover("after the network was calm")
    }
  }

  func churn(_ plan: FaultPlan) async throws -> [String] {
    try await withClients {
      cluster.schedule(plan)
      await cluster.run(for: plan.end)
      // Messages that were on their way when the faults ended may still raise a term.
      await cluster.run(for: .milliseconds(700))
    } then: {
      // Some servers may be down for good.
      try await expectConvergence("after the faults were over", on: runningServers)
      try await replicate("and nothing stood in the way")
    }
  }

  /// Connects these servers, and cuts off all others.
  func connect(only ids: [ServerID]) { cluster.apply(.partition([ids])) }

  func blockLinks(from: [ServerID], to: [ServerID]) {
    for sender in from {
      for receiver in to where receiver != sender {
        cluster.apply(.blockLink(from: sender, to: receiver))
      }
    }
  }

  /// So many commands with a name of their own.
  func makeCommands(_ count: Int, named name: String) -> [Command] {
    (1...max(count, 1)).map { Command("\(name) \($0)") }
  }
}

extension SubmitResult {
  /// What a client has heard, after "heard".
  var responseDescription: String {
    switch self {
    case .answered(.applied(let answer)):
      "that it was applied, with the answer: \(Trace.describe(answer))"
    case .answered(.refused): "that it was refused"
    case .answered(.unknown): "that the outcome is unknown"
    case .unreachable: "that the server takes no commands"
    case .crashed: "that the server crashed"
    case .timedOut: "nothing"
    }
  }
}
