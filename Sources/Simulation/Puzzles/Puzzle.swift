package import Contracts
package import Grading
internal import Raft

/// One of step 4.12's clusters, whose servers lack a safety rule.
package enum Puzzle: CaseIterable, Sendable {
  case anyLog, longerLog, oldTerm

  package static let maxMoves: Int = 20

  package static let validMovesRule = Rule(
    "4.12.valid-moves",
    "A puzzle takes at most \(maxMoves) moves. Its servers are 1, 2 and 3, and none of them sends "
      + "messages to itself.", section: "chapter 4, Breaking Raft")

  package var rule: Rule {
    switch self {
    case .anyLog:
      Rule(
        "4.12.any-log", "Your moves overwrite a committed entry if servers vote for any log.",
        section: "§5.4.1")
    case .longerLog:
      Rule(
        "4.12.longer-log",
        "Your moves overwrite a committed entry if voters compare only the logs' lengths.",
        section: "§5.4.1")
    case .oldTerm:
      Rule(
        "4.12.old-term",
        "Your moves overwrite a committed entry if leaders count copies of old terms' entries.",
        section: "§5.4.2, Figure 8")
    }
  }

  /// The call that returns the learner's moves.
  package var call: String {
    switch self {
    case .anyLog: "anyLogPuzzle()"
    case .longerLog: "longerLogPuzzle()"
    case .oldTerm: "oldTermPuzzle()"
    }
  }

  package func moves(of state: any ReplicationContract.Type) -> [PuzzleMove] {
    switch self {
    case .anyLog: state.anyLogPuzzle()
    case .longerLog: state.longerLogPuzzle()
    case .oldTerm: state.oldTermPuzzle()
    }
  }

  /// Throws a violation if the moves can't be played.
  package func validate(_ moves: [PuzzleMove]) throws(RuleViolation) {
    func violation(_ summary: String, expected: String, actual: String) -> RuleViolation {
      var violation = Self.validMovesRule.violation(summary, expected: expected, actual: actual)
      violation.functions = [call]
      return violation
    }
    guard moves.count <= Self.maxMoves else {
      throw violation(
        "\(call) returned too many moves. Eight are enough for any of the puzzles.",
        expected: "at most \(Self.maxMoves) moves", actual: "\(moves.count) moves")
    }
    for (number, move) in zip(1..., moves) {
      for id in [move.server, move.peer ?? move.server] where !PuzzleMove.servers.contains(id) {
        throw violation(
          "Move \(number) of \(call) names a server that doesn't exist.",
          expected: "server 1, 2 or 3", actual: "server \(id.number)")
      }
      if move.server == move.peer {
        throw violation(
          "Move \(number) of \(call) names the same server twice.",
          expected: "two different servers", actual: move.label)
      }
    }
  }
}
