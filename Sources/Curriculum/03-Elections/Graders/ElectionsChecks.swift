internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting

/// The grader for chapter 3.
enum ElectionsChecks<State: ElectionsContract>: ClusterGrader {
  typealias Server = State
  typealias Scenario = ElectionScenario
  private typealias Rules = HandlerChecks<ElectionRules<State>>

  /// Returns a step's checks, in the order they run.
  ///
  /// - Parameter runs: The number of additional random clusters for step 3.8.
  static func checks(for step: StepID, extraRuns runs: Int = 0) -> [Check] {
    switch step {
    case "3.1": Rules.checks(forStep: 1, calling: "observe(term)") + [restoresPersistedState]
    case "3.2": Rules.checks(forStep: 2, calling: "receive(request)")
    case "3.3": Rules.checks(forStep: 3, calling: "receive(request)")
    case "3.4": Rules.checks(forStep: 4, calling: "becomeCandidate()")
    case "3.5":
      Rules.checks(forStep: 5, calling: "receive(reply, from: peer, to: request)")
        + [quorumInLargeClusters]
    case "3.6": voteRequestChecks
    case "3.7": heartbeatRoundChecks
    case "3.8": clusterChecks + extraRuns(runs, matrix: [(.random, servers: 1...5)])
    default: []
    }
  }

  private static var restoresPersistedState: Check {
    Check(
      "3.1.initial-state", "A server starts as a follower, with its persisted term and vote.",
      section: "Figure 2", call: "init(setup)"
    ) { check in
      for saved in [PersistentState(currentTerm: 3), .init(currentTerm: 3, votedFor: 1)] {
        try check.withServer(State.self, saved: saved) { harness in
          let report = await harness.server.report
          try check.expect(
            "S1 didn't start as a follower with the state that its host had persisted.",
            equal: ComparedValue("role", expected: .follower, actual: report.role) { $0.rawValue },
            ComparedValue("state", expected: saved, actual: report.persistent) {
              "term \($0.currentTerm), votedFor \($0.votedFor.shortDescription), "
                + "log \($0.log.shortDescription)"
            })
        }
      }
    }
  }

  /// Catches a quorum calculation that works only for five or fewer servers.
  private static var quorumInLargeClusters: Check {
    Check(
      "3.5.any-size", "In a cluster of any size, a quorum is more than half of the servers.",
      section: "§5.2", call: "receive(reply, from: peer, to: request)"
    ) { check in
      for servers in 6...9 {
        try check.withServer(State.self, servers: servers) { harness in
          let request = await harness.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
          // First deliver as many rejections as the candidate can receive and still win.
          let quorumSize = Quorum(of: servers).size
          for peer in harness.peers.suffix(servers - quorumSize) {
            await harness.deliverVote(granted: false, from: peer, to: request)
          }
          for (offset, peer) in harness.peers.prefix(quorumSize - 1).enumerated() {
            await harness.deliverVote(granted: true, from: peer, to: request)
            let voteCount = offset + 2
            let role = await harness.server.report.role
            let hasQuorum = Quorum(of: servers).isReached(by: voteCount)
            try check.expect(
              (role == .leader) == hasQuorum,
              "S1 \(hasQuorum ? "didn't win" : "won") with \(voteCount) votes out of \(servers).",
              [Fact("quorum", "\(quorumSize) servers")],
              expected: hasQuorum ? "leader" : "candidate", actual: role.rawValue)
          }
        }
      }
    }
  }
}
