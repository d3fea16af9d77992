internal import Contracts
package import Grading
internal import Raft

/// A won game's moves, played again on servers that are meant to follow every rule.
package struct PuzzleReplay {
  private let game: PuzzleGame
  private let played: [PlayedMove]

  package init(of game: PuzzleGame, played: [PlayedMove]) {
    self.game = game
    self.played = played
  }

  /// Returns how the servers fared.
  ///
  /// - Parameter servers: What to call them at the start of a sentence.
  package func verdict(on servers: String) -> PuzzleReport.OwnServers {
    if let last = played.last, last.loss != nil {
      return .faulty("\(servers) lose a committed entry too, at move \(last.number).")
    }
    // Servers that can't elect a leader, or replicate, lose nothing either.
    for move in played {
      guard let fault = move.fault else { continue }
      return .faulty("\(servers) go wrong at move \(move.number): \(fault).")
    }
    return .safe("\(servers) \(whatSavesThem).")
  }

  /// The first move at which one of Raft's rules makes the difference.
  package var decisiveMove: PlayedMove? { withheldCommit ?? lostElection }

  private var lostElection: PlayedMove? {
    zip(played, game.played).first { $0.outcome == .rejected && $1.outcome == .won }?.0
  }

  private var whatSavesThem: String {
    if let move = withheldCommit {
      return "overwrite that entry too, but they didn't commit it at move \(move.number), so its "
        + "client was never told “done”"
    }
    guard let move = lostElection else { return "take another course, and lose no committed entry" }
    let hasNoOp: Bool = played.prefix(move.number).contains(where: \.appendsNoOp)
    let cause: String = hasNoOp ? ", counting the leaders' no-ops" : ""
    return "stop this at move \(move.number): \(move.rejection())\(cause)"
  }

  /// The move that committed the lost entry, if these servers lose it too, without committing it.
  private var withheldCommit: PlayedMove? {
    guard let commit = game.played.last?.loss?.commit,
      played.last?.overwritten.contains(commit.entry) == true
    else { return nil }
    return played.first { $0.number == commit.move && $0.withholdsOldEntry }
  }
}

extension PlayedMove {
  fileprivate var appendsNoOp: Bool { outcome == .won && log(of: server) != before[server]?.log }

  /// What the move did that no correct server would, given the logs that it started with.
  fileprivate var fault: String? {
    switch outcome {
    case .won:
      return candidateShortfall.map { "\(peer) votes for \(server), whose log \($0)" }
    case .rejected:
      return candidateShortfall == nil ? "\(server) doesn't win, though its log is up to date" : nil
    case .appended(let write):
      let isAppended: Bool = log(of: server).entries.last?.command == write.command
      return isAppended ? nil : "\(server) doesn't append the write"
    case .replicated: return faultInReplication
    case .steppedDown:
      let isDeposed: Bool = (before[peer]?.currentTerm ?? 0) > (before[server]?.currentTerm ?? 0)
      return isDeposed ? nil : "\(server) steps down without seeing a higher term"
    case .alreadyLeader, .notLeader: return nil
    }
  }

  private var faultInReplication: String? {
    guard let leader = after[server] else { return nil }
    guard leader.log.lastCommonIndex(with: log(of: peer)) == leader.log.lastIndex else {
      return "\(peer) doesn't get \(server)'s entries"
    }
    if let last = newCommits.last, last.entry.term < leader.currentTerm {
      return "\(server) commits an old term's entry by counting its copies"
    }
    let canCommit: Bool = leader.log.lastTerm == leader.currentTerm
    guard canCommit, leader.commitIndex < leader.log.lastIndex else { return nil }
    return "\(server) doesn't commit its own entry, though a quorum has it"
  }
}
