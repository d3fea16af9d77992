internal import Grading
internal import Raft
internal import RaftTesting

extension CheckContext {
  func expect(
    _ call: String, returned actual: Bool, expected: Bool, _ facts: [Fact] = [],
    history: String? = nil
  ) throws {
    try expect(
      actual == expected, "\(call) returned \(actual).",
      facts + (history.map { [Fact("history", $0)] } ?? []), expected: "\(expected)",
      actual: "\(actual)")
  }

  func expect(
    _ report: ServerReport, role: Role, term: Term, _ summary: String, history: String
  ) throws {
    try expect(
      summary, [Fact("history", history)],
      equal: ComparedValue("role", expected: role, actual: report.role),
      ComparedValue("currentTerm", expected: term, actual: report.currentTerm))
  }

  func expectUnchanged(
    _ before: ServerReport, _ after: ServerReport, _ summary: String, _ facts: [Fact]
  ) throws {
    if before == after { return }
    try expect(
      summary, facts, equal: ComparedValue("role", expected: before.role, actual: after.role),
      ComparedValue("currentTerm", expected: before.currentTerm, actual: after.currentTerm),
      ComparedValue("votedFor", expected: before.votedFor, server: after.votedFor),
      ComparedValue("leader", expected: before.leader, server: after.leader),
      ComparedValue("votes from", expected: before.votes, actual: after.votes) { $0.listed },
      ComparedValue("lastIndex", expected: before.log.lastIndex, actual: after.log.lastIndex),
      ComparedValue("commitIndex", expected: before.commitIndex, actual: after.commitIndex))
    throw violation(summary, facts, expected: "no change", actual: "new entries or indexes")
  }
}

extension ComparedValue {
  init(_ name: String, expected: ServerID?, server actual: ServerID?) {
    self.init(name, expected: expected, actual: actual) { $0.shortDescription }
  }

  static func electionTimer(wasRestarted: Bool) -> Self {
    Self("election timer", expected: "restarted", actual: wasRestarted ? "restarted" : "unchanged")
  }
}
