internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab

extension ClusterScene {
  /// The network is rough, and clients go on all the same.
  func unreliable() async throws -> [String] {
    try await withClients {
      await cluster.run(for: .milliseconds(1_500))
      cluster.apply(.conditions(.calm))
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
      try await agreeInTheEnd("after the faults were over", on: running)
      try await agree("and nothing stood in the way")
    }
  }

  /// Connects these servers, and cuts off all others.
  func connect(_ ids: [ServerID]) { cluster.apply(.partition([ids])) }

  func cut(from: [ServerID], to: [ServerID]) {
    for sender in from {
      for receiver in to where receiver != sender {
        cluster.apply(.cut(from: sender, to: receiver))
      }
    }
  }

  /// So many commands with a name of their own.
  func commands(_ count: Int, _ name: String) -> [Command] {
    (1...max(count, 1)).map { Command("\(name) \($0)") }
  }
}

extension Submission {
  /// What a client has heard, after "heard".
  var told: String {
    switch self {
    case .heard(.applied(let answer)):
      "that it was applied, with the answer: \(Trace.words(answer))"
    case .heard(.refused): "that it was refused"
    case .heard(.unknown): "that the outcome is unknown"
    case .unreachable: "that the server takes no commands"
    case .crashed: "that the server crashed"
    case .late: "nothing"
    }
  }
}
