internal import Contracts
package import Grading
internal import Raft

/// The sentences about a game, which the page and the terminal share.
extension PuzzleGame {
  /// The rows of the terminal's table.
  package var rows: [PuzzleReport.Row] {
    played.map { move in
      PuzzleReport.Row(
        move: move.move.label, servers: move.after.cells, remark: remark(on: move),
        hasEffect: move.hasEffect)
    }
  }

  /// Returns a sentence about how close the moves came to losing a committed entry.
  ///
  /// - Parameter namingWrites: Whether to name entries by their writes, and not by their indexes.
  package func progress(namingWrites: Bool = false) async -> String {
    guard let last = played.last else { return "This puzzle has no moves yet." }
    if let loss = last.loss {
      return "Move \(last.number) overwrote \(loss.server)'s entry \(loss.commit.index), which "
        + "move \(loss.commit.move) had committed."
    }
    let count: Int = last.commits.count
    guard count > 0 else { return "Nothing is committed yet, so there's nothing to lose." }
    var subject: String = count == 1 ? "Entry 1" : "The first \(count) entries"
    if namingWrites { subject = "W" + last.commits.map(\.entry).writeNames.dropFirst() }
    let fact: String = "\(subject) \(count == 1 ? "is" : "are") committed"
    if await canOverwrite() {
      return "\(fact), but you can still get \(count == 1 ? "it" : "one") overwritten."
    }
    guard puzzle != nil else { return "\(fact) and safe, whatever you do next." }
    // This is no dead end, since the moves that lose a first entry can also lose a later one.
    return "\(fact) and safe. Aim for a later one, or undo some moves."
  }

  /// Returns a sentence that says what a move did, or why it did nothing.
  package func narration(of move: PlayedMove) -> String {
    let server: ServerID = move.server
    let peer: ServerID = move.peer
    switch move.outcome {
    case .won:
      let excuse: String =
        move.candidateShortfall.map { ", even though \(server)'s log \($0)" } ?? ""
      return "\(move.candidacy) and wins \(peer)'s vote\(excuse)\(move.otherLeaders)."
    case .rejected: return "\(move.candidacy), but \(rejection(in: move))\(move.otherLeaders)."
    case .alreadyLeader:
      return "\(server) is already a leader, and runs again only if it meets a higher term, which "
        + "\(peer) doesn't have."
    case .appended(let write):
      return "\(server) appends \(write) to its own log, and the client waits for a quorum."
    case .replicated where move.hasEffect: return move.narrationOfReplication
    case .replicated, .notLeader, .steppedDown: return remark(on: move) ?? ""
    }
  }

  private func rejection(in move: PlayedMove) -> String {
    move.rejection(because: puzzle == .longerLog ? "is shorter" : nil)
  }

  /// Returns why a move did less than the learner probably hoped, or nil if it did it all.
  private func remark(on move: PlayedMove) -> String? {
    switch move.outcome {
    case .won, .appended: return nil
    case .alreadyLeader: return "\(move.server) is already the leader."
    case .notLeader: return "\(move.server) isn't a leader, so nothing happens."
    case .steppedDown: return "\(move.peer) is in a higher term, so \(move.server) steps down."
    case .replicated: return move.loss == nil ? move.remarkOnReplication : nil
    case .rejected: return rejection(in: move) + "."
    }
  }
}

extension PlayedMove {
  /// Returns a clause about an election that the candidate lost.
  ///
  /// - Parameter shortfall: What's wrong with its log, for voters that don't compare as Raft does.
  func rejection(because shortfall: String? = nil) -> String {
    "\(peer) rejects \(server), whose log \(shortfall ?? candidateShortfall ?? "is up to date")"
  }

  fileprivate var remarkOnReplication: String? {
    let oldLog: Log = before[peer]?.log ?? Log()
    if !overwritten.isEmpty { return "What \(peer) lost wasn't committed." }
    if oldLog.lastIndex > log(of: server).lastIndex {
      return "\(server) has no entry that conflicts with \(peer)'s."
    }
    if withholdsOldEntry { return "\(server) doesn't count copies of old terms' entries." }
    let hasCommitted: Bool = after[peer]?.commitIndex != before[peer]?.commitIndex
    guard log(of: peer) == oldLog, !hasCommitted else { return nil }
    return "\(server) has no entry that \(peer) lacks."
  }

  private var term: Term { after[server]?.currentTerm ?? 0 }

  /// A clause about the start of an election, which is in a term that's new to both servers.
  fileprivate var candidacy: String {
    guard let old = before[server], let peerTerm = before[peer]?.currentTerm,
      peerTerm > old.currentTerm
    else { return "\(server) runs in term \(term)" }
    let stepsDown: String = old.role == .leader ? " steps down," : ""
    return
      "\(server) learns of term \(peerTerm) from \(peer),\(stepsDown) then runs in term \(term)"
  }

  /// A closing clause about an election's effect on another leader, or else an empty string.
  fileprivate var otherLeaders: String {
    if before[peer]?.role == .leader { return "; the higher term makes \(peer) step down" }
    let rival: ServerID? = PuzzleMove.servers.first { $0 != server && after[$0]?.role == .leader }
    return rival.map { "; \($0) hasn't heard, and still acts as a leader" } ?? ""
  }

  fileprivate var narrationOfReplication: String {
    if let loss {
      let write = PuzzleWrite(in: loss.commit.entry)
      return "\(server) overwrites \(write) on \(peer), although its client was told “done”."
    }
    guard let last = newCommits.last?.entry else {
      let reason: String =
        ", but commits nothing, because no entry from its current term (\(term)) is on a quorum"
      return "\(server) \(whatPeerReceived)\(withholdsOldEntry ? reason : "")."
    }
    let entries: [LogEntry] = newCommits.map(\.entry)
    let pronoun: String = entries.count == 1 ? "it" : "them"
    let object: String = entries == copied && overwritten.isEmpty ? pronoun : entries.writeNames
    let age: String = last.term < term ? " even though term \(last.term) is over" : ""
    let clients: String = entries.count == 1 ? "client" : "clients"
    return
      "\(server) \(whatPeerReceived), commits \(object)\(age), and tells the \(clients) “done”."
  }

  private var whatPeerReceived: String {
    if !overwritten.isEmpty {
      return "replaces \(peer)'s uncommitted \(overwritten.writeNames) with \(copied.writeNames)"
    }
    if !copied.isEmpty { return "copies \(copied.writeNames) to \(peer)" }
    guard log(of: peer).lastIndex > log(of: server).lastIndex else {
      return "sends only a heartbeat, since \(peer) lacks none of its entries"
    }
    return "sends only a heartbeat, since it has no entry to put in place of \(peer)'s"
  }
}
