package import Contracts
package import Raft

/// A puzzle's move, and what it did to the cluster.
package struct PlayedMove: Sendable {
  package enum Outcome: Sendable {
    case won, rejected, alreadyLeader
    case appended, replicated
    /// The move needs a leader, and the server isn't one.
    case notLeader
    /// The peer's reply had a higher term.
    case steppedDown
  }

  /// An entry that some server has marked as committed.
  package struct Commit: Hashable, Sendable {
    package let index: LogIndex
    package let entry: LogEntry
    /// The number of the move that first committed it.
    package let move: Int
  }

  /// A committed entry that a server had, and no longer has.
  package struct Loss: Sendable {
    package let commit: Commit
    package let server: ServerID
  }

  /// The move's position in the list, starting at 1.
  package let number: Int
  package let move: PuzzleMove
  package let outcome: Outcome
  package let before: [ServerID: ServerReport]
  package let after: [ServerID: ServerReport]
  /// Every entry that's been committed by the end of this move.
  package let commits: [Commit]
  package let loss: Loss?
}

extension PuzzleMove {
  /// The three servers of every puzzle.
  package static let servers: [ServerID] = [1, 2, 3]

  /// The server that acts.
  package var server: ServerID {
    switch self {
    case .elect(let server, _), .write(let server), .replicate(let server, _): server
    }
  }

  /// The server that receives its messages, if there's one.
  package var peer: ServerID? {
    switch self {
    case .elect(_, let peer), .replicate(_, let peer): peer
    case .write: nil
    }
  }
}
