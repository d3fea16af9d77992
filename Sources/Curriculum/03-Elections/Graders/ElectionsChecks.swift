internal import Contracts
internal import Curriculum
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// The checks of chapter 3, on any `State` that keeps its contract.
enum ElectionsChecks<State: ElectionsChapter>: ClusterGrader {
  typealias Server = State
  typealias Scenario = ElectionScenario
  private typealias Rules = RuleChecks<ElectionRules<State>>

  /// The checks of one step, in the order in which they are made.
  ///
  /// - Parameter runs: how many more clusters the last step plays than it always does.
  static func checks(on step: String, runs: Int = 0) -> [Check] {
    switch step {
    case "3.1": Rules.rules(of: 1, calling: "observe(term)") + [startsAsSaved]
    case "3.2": Rules.rules(of: 2, calling: "receive(request)")
    case "3.3": Rules.rules(of: 3, calling: "receive(request)")
    case "3.4": Rules.rules(of: 4, calling: "becomeCandidate()")
    case "3.5": Rules.rules(of: 5, calling: "receive(reply, from: peer, to: request)") + [anySize]
    case "3.6": askingForVotes
    case "3.7": sendingHeartbeats
    case "3.8": cluster + more(runs, of: [(.random, servers: 1...5)])
    default: []
    }
  }

  private static var startsAsSaved: Check {
    Check(
      "3.1.starts-as-saved", "A server starts as a follower, in the term that was saved.",
      section: "Figure 2", calling: "init(setup)"
    ) { runs in
      for saved in [PersistentState(currentTerm: 3), .init(currentTerm: 3, votedFor: 1)] {
        try runs.play(State.self, servers: 3, saved: saved) { scene in
          let report = await scene.server.report
          try runs.expect(
            report.persistent == saved && report.role == .follower,
            "S1 started, with what its host had saved.", [Fact("S1 has", report.told)],
            reference: ServerReport(persistent: saved, role: .follower, votes: []).told)
        }
      }
    }
  }

  /// Kills: a majority that is right for up to five servers.
  private static var anySize: Check {
    Check(
      "3.5.any-size", "More than half of all servers voted for it: of nine servers, that is five.",
      section: "§5.2", calling: "receive(reply, from: peer, to: request)"
    ) { runs in
      for servers in 6...9 {
        try runs.play(State.self, servers: servers) { scene in
          let request = await scene.looking(at: "becomeCandidate") { $0.becomeCandidate() }
          let vote = RequestVote.Reply(term: request.term, voteGranted: true)
          // As many refuse first as a candidate can do without.
          let size = Quorum(of: servers).size
          for peer in scene.peers.suffix(servers - size) {
            await scene.looking(at: "a refusal of \(peer)") {
              $0.receive(
                RequestVote.Reply(term: request.term, voteGranted: false), from: peer, to: request)
            }
          }
          for (place, peer) in scene.peers.prefix(size - 1).enumerated() {
            await scene.looking(at: "a vote of \(peer)") {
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
