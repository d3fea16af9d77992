package import Contracts
package import Grading
package import Raft
package import RaftTesting

extension CheckContext {
  /// Runs `body` with a harness whose peers all give the same reply to every request.
  package func withServer<State: ServerContract>(
    _: State.Type, servers: Int = 3, id: ServerID = 1, saved: PersistentState = PersistentState(),
    reply: ScriptedPeers.Reply,
    _ body: @escaping @Sendable (ServerHarness<State>) async throws -> Void
  ) throws {
    try withServer(
      State.self, servers: servers, id: id, saved: saved, peers: { _, _ in reply }, body)
  }

  package func expect(
    _ report: ServerReport, role: Role, term: Term, _ summary: @autoclosure () -> String
  ) throws {
    try expect(
      report.role == role && report.currentTerm == term, summary(),
      expected: "\(role.rawValue) in term \(term)", actual: report.roleAndTerm)
  }
}

extension ServerHarness {
  /// Fires the election timer, and then advances virtual time to `time`.
  func runElection(until time: Duration) async {
    fireElectionTimer()
    await wait(until: time)
  }

  /// Passes `peer`'s reply to a vote request directly to the handler.
  package func deliverVote(granted: Bool, from peer: ServerID, to request: RequestVote) async {
    await invoke(handler: "a \(granted ? "vote" : "rejection") from \(peer)") {
      $0.receive(.init(term: request.term, voteGranted: granted), from: peer, to: request)
    }
  }
}

extension ServerReport {
  /// A description such as "leader in term 2".
  var roleAndTerm: String { "\(role.rawValue) in term \(currentTerm)" }
}
