package import Contracts
internal import Raft
internal import RaftTesting

/// Some moves, and what they did to three model servers.
package struct PuzzleGame: Sendable {
  /// The puzzle whose flaw the servers have, or nil if they follow every rule.
  package let puzzle: Puzzle?
  package let played: [PlayedMove]

  /// Plays valid moves, until one of them loses a committed entry.
  package init(_ puzzle: Puzzle?, moves: [PuzzleMove]) async {
    func play(on variant: (some ModelVariant).Type) async -> [PlayedMove] {
      var cluster = variant.puzzleCluster
      return await cluster.play(moves)
    }
    self.puzzle = puzzle
    switch puzzle {
    case .anyLog: played = await play(on: SkipsUpToDateCheck.self)
    case .longerLog: played = await play(on: ComparesLengthOnly.self)
    case .oldTerm: played = await play(on: CommitsOldTerms.self)
    case nil: played = await play(on: StandardModel.self)
    }
  }

  package var moves: [PuzzleMove] { played.map(\.move) }

  package var isWon: Bool { played.last?.loss != nil }

  /// Returns whether further moves can overwrite an entry that's committed so far.
  ///
  /// At most one server lacks that entry, and hearing from a leader would give it a copy. So its
  /// best chance is to append as much as it can, win a vote, and send an entry of its own.
  func canOverwrite() async -> Bool {
    for rival in PuzzleMove.servers {
      for peer in PuzzleMove.servers where peer != rival {
        let writes: [PuzzleMove] = Array(repeating: .write(to: rival), count: played.count)
        let takeover: [PuzzleMove] = [
          .elect(rival, asking: peer), .write(to: rival), .replicate(from: rival, to: peer),
        ]
        if await PuzzleGame(puzzle, moves: moves + writes + takeover).isWon { return true }
      }
    }
    return false
  }
}
