internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

extension Puzzle {
  /// Describes each move, and how far the moves got.
  func report(of played: [PlayedMove]) async -> PuzzleReport.Puzzle {
    let rows: [PuzzleReport.Row] = played.map { move in
      PuzzleReport.Row(
        move: move.move.label, servers: move.after.cells, remark: remark(on: move),
        hasEffect: move.after.cells != move.before.cells)
    }
    return PuzzleReport.Puzzle(
      ruleID: rule.id, call: call, flaw: flaw, rows: rows, progress: await progress(after: played),
      isSolved: played.last?.loss != nil)
  }

  /// Returns a sentence about how close the moves came to losing a committed entry.
  func progress(after played: [PlayedMove]) async -> String {
    guard let last = played.last else { return "This puzzle has no moves yet." }
    if let loss = last.loss {
      return "Move \(last.number) overwrote \(loss.server)'s entry \(loss.commit.index), which "
        + "move \(loss.commit.move) had committed."
    }
    guard let index = last.commits.map(\.index).max() else {
      return "Nothing is committed yet, so there's nothing to lose."
    }
    let subject: String = index == 1 ? "Entry 1 is" : "Entries 1 to \(index) are"
    guard await canOverwrite(after: played.map(\.move)) else {
      return "\(subject) committed and safe for good. Change an earlier move."
    }
    return "\(subject) committed, but not safe yet. Keep going."
  }

  /// Returns why a move did less than the learner probably hoped, or nil if it did it all.
  private func remark(on played: PlayedMove) -> String? {
    let server: ServerID = played.move.server
    let peer: ServerID = played.move.peer ?? server
    switch played.outcome {
    case .won, .appended: return nil
    case .alreadyLeader: return "\(server) is already the leader."
    case .notLeader: return "\(server) isn't a leader, so nothing happens."
    case .steppedDown: return "\(peer) is in a higher term, so \(server) steps down."
    case .replicated: return played.loss == nil ? played.remarkOnReplication(to: peer) : nil
    case .rejected:
      let isDecidedByTerm: Bool =
        self != .longerLog && played.log(of: peer).lastTerm > played.log(of: server).lastTerm
      let flaw: String = isDecidedByTerm ? "ends in a lower term" : "is shorter"
      return "\(peer) rejects \(server), whose log \(flaw)."
    }
  }
}

extension PlayedMove {
  fileprivate func log(of id: ServerID) -> Log { after[id]?.log ?? Log() }

  /// Whether the move's leader has copied its log, but can't commit the old entries at its end.
  fileprivate var withholdsOldEntry: Bool {
    guard outcome == .replicated, let leader = after[move.server] else { return false }
    return leader.commitIndex < leader.log.lastIndex && leader.log.lastTerm < leader.currentTerm
  }

  fileprivate func remarkOnReplication(to peer: ServerID) -> String? {
    let leader: ServerID = move.server
    let oldLog: Log = before[peer]?.log ?? Log()
    if log(of: peer).lastCommonIndex(with: oldLog) < oldLog.lastIndex {
      return "What \(peer) lost wasn't committed."
    }
    if oldLog.lastIndex > log(of: leader).lastIndex {
      return "\(leader) has no entry that conflicts with \(peer)'s."
    }
    if withholdsOldEntry { return "\(leader) doesn't count copies of old terms' entries." }
    let hasCommitted: Bool = after[peer]?.commitIndex != before[peer]?.commitIndex
    guard log(of: peer) == oldLog, !hasCommitted else { return nil }
    return "\(leader) has no entry that \(peer) lacks."
  }
}

extension [PlayedMove] {
  /// Compares these moves, on the learner's servers, with the same ones on the flawed servers.
  func comparison(with flawed: [PlayedMove]) -> PuzzleReport.OwnServers {
    if let last, last.loss != nil { return .lostEntry(move: last.number) }
    for (own, other) in zip(self, flawed) {
      let server: ServerID = own.move.server
      if own.outcome == .rejected, other.outcome == .won, let voter = own.move.peer {
        let candidateLog: Log = own.log(of: server)
        let voterLog: Log = own.log(of: voter)
        let isBehind: Bool =
          (candidateLog.lastTerm, candidateLog.lastIndex) < (voterLog.lastTerm, voterLog.lastIndex)
        let reason: String =
          isBehind ? "\(voter) rejects \(server), whose log is behind" : "\(server) doesn't win"
        return .refused(move: own.number, reason: reason)
      }
      if own.withholdsOldEntry, other.commits.last?.move == other.number {
        return .refused(move: own.number, reason: "\(server) doesn't commit an old term's entry")
      }
    }
    return .lostNothing
  }
}

extension PuzzleMove {
  var label: String {
    switch self {
    case .elect(let candidate, let voter): "elect \(candidate) asking \(voter)"
    case .write(let leader): "write to \(leader)"
    case .replicate(let leader, let peer): "replicate \(leader) to \(peer)"
    }
  }
}

extension [ServerID: ServerReport] {
  fileprivate var cells: [PuzzleReport.Server] {
    PuzzleMove.servers.compactMap { self[$0] }.map { report in
      PuzzleReport.Server(
        role: report.role.rawValue, term: report.currentTerm.number,
        entryTerms: report.log.entries.map(\.term.number), commitIndex: report.commitIndex.number)
    }
  }
}
