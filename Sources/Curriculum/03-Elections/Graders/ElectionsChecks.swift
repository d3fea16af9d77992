internal import Contracts
internal import Curriculum
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The checks of chapter 3, on any `State` that keeps its contract.
enum ElectionsChecks<State: ElectionsChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = ElectionScenario
  private typealias Rules = HandlerChecks<ElectionRules<State>>

  /// The checks of one step, in the order in which they are made.
  ///
  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(for step: String, extraRuns runs: Int = 0) -> [Check] {
    switch step {
    case "3.1": Rules.checks(forStep: 1, calling: "observe(term)") + [restoresPersistedState]
    case "3.2": Rules.checks(forStep: 2, calling: "receive(request)")
    case "3.3": Rules.checks(forStep: 3, calling: "receive(request)")
    case "3.4": Rules.checks(forStep: 4, calling: "becomeCandidate()")
    case "3.5":
      Rules.checks(forStep: 5, calling: "receive(reply, from: peer, to: request)") + [
        quorumInLargeClusters
      ]
    case "3.6": voteRequestChecks
    case "3.7": heartbeatRoundChecks
    case "3.8": cluster + extraRuns(runs, of: [(.random, servers: 1...5)])
    default: []
    }
  }

  private static var restoresPersistedState: Check {
    Check(
      "3.1.starts-as-saved", "A server starts as a follower, in the term that was saved.",
      section: "Figure 2", calling: "init(setup)"
    ) { runs in
      for saved in [PersistentState(currentTerm: 3), .init(currentTerm: 3, votedFor: 1)] {
        try runs.withServer(State.self, servers: 3, saved: saved) { scene in
          let report = await scene.server.report
          try runs.expect(
            report.persistent == saved && report.role == .follower,
            "S1 started, with what its host had saved.", [Fact("S1 has", report.shortDescription)],
            reference: ServerReport(persistent: saved, role: .follower, votes: []).shortDescription)
        }
      }
    }
  }

  /// Kills: a majority that is right for up to five servers.
  private static var quorumInLargeClusters: Check {
    Check(
      "3.5.any-size", "More than half of all servers voted for it: of nine servers, that is five.",
      section: "§5.2", calling: "receive(reply, from: peer, to: request)"
    ) { runs in
      for servers in 6...9 {
        try runs.withServer(State.self, servers: servers) { scene in
          let request = await scene.invoke(handler: "becomeCandidate") { $0.becomeCandidate() }
          let vote = RequestVote.Reply(term: request.term, voteGranted: true)
          // As many refuse first as a candidate can do without.
          let size = Quorum(of: servers).size
          for peer in scene.peers.suffix(servers - size) {
            await scene.invoke(handler: "a refusal of \(peer)") {
              $0.receive(
                RequestVote.Reply(term: request.term, voteGranted: false), from: peer, to: request)
            }
          }
          for (place, peer) in scene.peers.prefix(size - 1).enumerated() {
            await scene.invoke(handler: "a vote of \(peer)") {
              $0.receive(vote, from: peer, to: request)
            }
            let voters = place + 2
            let role = await scene.server.report.role
            try runs.expect(
              (role == .leader) == Quorum(of: servers).isReached(by: voters),
              "S1 has \(voters) votes of \(servers) servers, and is \(role.rawValue).",
              [Fact("S1 is", role.rawValue)],
              reference: "leader once \(Quorum(of: servers).size) voted for it")
          }
        }
      }
    }
  }
}
