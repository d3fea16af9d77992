package import Contracts
package import Raft

extension PuzzleMove {
  /// The three servers of every puzzle.
  package static let servers: [ServerID] = [1, 2, 3]

  /// Every valid move: each server's elections, then its write, and then its replications.
  package static let all: [PuzzleMove] = servers.flatMap { server -> [PuzzleMove] in
    let peers: [ServerID] = servers.filter { $0 != server }
    return peers.map { .elect(server, asking: $0) } + [.write(to: server)]
      + peers.map { .replicate(from: server, to: $0) }
  }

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

  package var label: String {
    switch self {
    case .elect(let candidate, let voter): "elect \(candidate) asking \(voter)"
    case .write(let leader): "write to \(leader)"
    case .replicate(let leader, let peer): "replicate \(leader) to \(peer)"
    }
  }

  /// The move as it's written in step 4.12.
  package var sourceCode: String {
    switch self {
    case .elect(let candidate, let voter): ".elect(\(candidate.number), asking: \(voter.number))"
    case .write(let leader): ".write(to: \(leader.number))"
    case .replicate(let leader, let peer): ".replicate(from: \(leader.number), to: \(peer.number))"
    }
  }
}
