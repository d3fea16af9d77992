import Contracts
import Raft

/// The reference solution to chapter 4. Run `carry 5` to replace it with your own.
extension State {
  /// Whether the candidate's log is at least as up to date as this server's (§5.4.1).
  public func isUpToDate(_ request: RequestVote) -> Bool {
    (request.lastLogTerm, request.lastLogIndex) >= (log.lastTerm, log.lastIndex)
  }

  /// Returns a candidate's request, which includes the index and term of its last entry.
  func requestForVotes() -> RequestVote {
    RequestVote(
      term: currentTerm, candidateID: id, lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm)
  }

  // MARK: - The leader

  /// Appends a client's command to the log if this server is the leader (§5.3).
  public func propose(_ command: Command) -> Proposal {
    guard role == .leader else { return .refused(leader: leader) }
    // Optional (4.11): `isFirst` starts a round early. If an entry from this term is still
    // uncommitted, its commit will trigger the next round instead.
    let isFirst = commitIndex == log.lastIndex || log.lastTerm != currentTerm
    log.append(LogEntry(term: currentTerm, command: command))
    advanceCommitIndex()
    if isFirst, commitIndex < log.lastIndex { heartbeatTimer.fire() }
    return .accepted(index: log.lastIndex, term: currentTerm)
  }

  /// Resets `nextIndex` and `matchIndex`, because a new leader knows nothing about its peers' logs.
  func leadershipWon() {
    for peer in peers {
      nextIndex[peer] = log.lastIndex.next
      matchIndex[peer] = 0
    }
  }

  /// Returns a request with the entries `peer` is missing and the position just before them (§5.3).
  public func entries(for peer: ServerID) -> AppendEntries {
    let next = nextIndex[peer] ?? log.lastIndex.next
    return AppendEntries(
      term: currentTerm, leaderID: id, prevLogIndex: next.previous,
      prevLogTerm: log.term(at: next.previous) ?? 0, entries: log.batch(from: next),
      leaderCommit: commitIndex)
  }

  /// Runs the consistency check and, if it passes, merges the leader's entries into the log (§5.3).
  func takeEntries(of request: AppendEntries) -> AppendEntries.Reply {
    leader = request.leaderID
    guard log.term(at: request.prevLogIndex) == request.prevLogTerm else {
      // Optional (4.11): the `conflict` hint.
      return AppendEntries.Reply(
        term: currentTerm, success: false, conflict: conflict(at: request.prevLogIndex))
    }
    var last = request.prevLogIndex
    for entry in request.entries {
      last = last.next
      if log.term(at: last) == entry.term { continue }
      log.truncate(after: last.previous)
      log.append(entry)
    }
    commitIndex = max(commitIndex, min(request.leaderCommit, last))
    applyCommitted()
    return AppendEntries.Reply(term: currentTerm, success: true)
  }

  /// Updates `nextIndex` and `matchIndex` from `peer`'s reply to `request` (§5.3).
  public func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries
  ) {
    observe(reply.term)
    guard role == .leader, request.term == currentTerm else { return }
    if reply.success {
      let match = LogIndex(request.prevLogIndex.number + request.entries.count)
      matchIndex[peer] = max(matchIndex[peer] ?? 0, match)
      nextIndex[peer] = max(nextIndex[peer] ?? 1, match.next)
      advanceCommitIndex()
    } else if nextIndex[peer] == request.prevLogIndex.next {
      // Optional (4.11): without `backingUp`, go back one entry, to `request.prevLogIndex`.
      nextIndex[peer] = backingUp(from: request.prevLogIndex, to: reply.conflict)
    }
  }

  /// Applies newly committed entries in order and yields them to `commits` (Figure 2, All Servers).
  func applyCommitted() {
    while lastApplied < commitIndex, let entry = log[lastApplied.next] {
      lastApplied = lastApplied.next
      committed.yield(Commit(index: lastApplied, term: entry.term, command: entry.command))
      let answer = store.apply(entry.command)
      waiting.removeValue(forKey: lastApplied)?.resume(returning: .applied(answer))
    }
  }

  /// Responds `.unknown` to every waiting client, because its command may or may not be committed.
  func leadershipLost() {
    let clients = waiting.sorted { $0.key < $1.key }
    waiting = [:]
    for (_, client) in clients { client.resume(returning: .unknown) }
  }

  // MARK: - Extra: fewer round trips

  /// Returns the hint for a leader whose consistency check failed at `index` (end of §5.3).
  func conflict(at index: LogIndex) -> AppendEntries.Conflict {
    guard let term = log.term(at: index) else {
      return AppendEntries.Conflict(term: nil, firstIndex: log.lastIndex.next)
    }
    var first = index
    while first > 1, log.term(at: first.previous) == term { first = first.previous }
    return AppendEntries.Conflict(term: term, firstIndex: first)
  }

  /// Returns the new `nextIndex` for a follower that failed the consistency check at `index`.
  func backingUp(from index: LogIndex, to conflict: AppendEntries.Conflict?) -> LogIndex {
    guard let conflict else { return max(1, index) }
    var last = index
    while last > conflict.firstIndex, log.term(at: last.previous) != conflict.term {
      last = last.previous
    }
    return max(1, min(last, index))
  }
}
