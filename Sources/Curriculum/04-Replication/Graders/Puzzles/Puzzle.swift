internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// One of step 4.12's clusters, whose servers lack a safety rule.
enum Puzzle: CaseIterable, Sendable {
  case anyLog, longerLog, oldTerm

  static let maxMoves: Int = 20

  static let validMovesRule = Rule(
    "4.12.valid-moves",
    "A puzzle takes at most \(maxMoves) moves. Its servers are 1, 2 and 3, and none of them sends "
      + "messages to itself.", section: "chapter 4, Breaking Raft")

  var rule: Rule {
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

  /// What's wrong with the servers, in few enough words to share a line with the puzzle's number.
  var flaw: String {
    switch self {
    case .anyLog: "Servers vote for any candidate, whatever its log."
    case .longerLog: "Voters compare the logs' lengths, but not their terms."
    case .oldTerm: "Leaders commit by counting copies, even from old terms."
    }
  }

  /// The call that returns the learner's moves.
  var call: String {
    switch self {
    case .anyLog: "anyLogPuzzle()"
    case .longerLog: "longerLogPuzzle()"
    case .oldTerm: "oldTermPuzzle()"
    }
  }

  func moves(of state: any ReplicationContract.Type) -> [PuzzleMove] {
    switch self {
    case .anyLog: state.anyLogPuzzle()
    case .longerLog: state.longerLogPuzzle()
    case .oldTerm: state.oldTermPuzzle()
    }
  }

  /// Plays valid moves on the flawed servers, until one of them loses a committed entry.
  func play(_ moves: [PuzzleMove]) async -> [PlayedMove] {
    func play(on variant: (some ModelVariant).Type) async -> [PlayedMove] {
      var cluster = variant.puzzleCluster
      return await cluster.play(moves)
    }
    switch self {
    case .anyLog: return await play(on: SkipsUpToDateCheck.self)
    case .longerLog: return await play(on: ComparesLengthOnly.self)
    case .oldTerm: return await play(on: CommitsOldTerms.self)
    }
  }

  /// Returns whether further moves can overwrite an entry that these have committed.
  ///
  /// At most one server lacks that entry, and hearing from a leader would give it a copy. So its
  /// best chance is to append as much as it can, win a vote, and send an entry of its own.
  func canOverwrite(after moves: [PuzzleMove]) async -> Bool {
    for rival in PuzzleMove.servers {
      for peer in PuzzleMove.servers where peer != rival {
        let writes: [PuzzleMove] = Array(repeating: .write(to: rival), count: moves.count)
        let takeover: [PuzzleMove] = [
          .elect(rival, asking: peer), .write(to: rival), .replicate(from: rival, to: peer),
        ]
        if await play(moves + writes + takeover).last?.loss != nil { return true }
      }
    }
    return false
  }

  /// Throws a violation if the moves can't be played.
  func validate(_ moves: [PuzzleMove]) throws(RuleViolation) {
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
