import Contracts
import Raft

/// Functions of earlier chapters in which something is new, solved. "New" says what.
extension State {
  // MARK: - Chapter 3

  /// Opens the next term as a candidate, whose first vote is its own (§5.2).
  public func becomeCandidate() -> RequestVote {
    currentTerm = currentTerm.next
    votedFor = id
    role = .candidate
    votes = [id]
    electionTimer.restart()
    // New: whether one vote is enough depends on the servers.
    if isMajority(votes) { becomeLeader() }
    return requestForVotes()
  }

  /// Counts the reply of `peer` to `request`, which may be of an election long over (§5.2).
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    observe(reply.term)
    guard role == .candidate, request.term == currentTerm, reply.voteGranted else { return }
    votes.insert(peer)
    // New, as above.
    if isMajority(votes) { becomeLeader() }
  }

  /// Leads from now on, with a first heartbeat at once (§5.2).
  func becomeLeader() {
    role = .leader
    // New: the timer goes on, and with it this leader looks whether a majority answers (10.8).
    answered = [id]
    electionTimer.restart()
    // New: an entry of its own, as in step 8.1. With it, all entries before it are committed.
    _ = propose("no-op")
    heartbeatTimer.fire()
  }

  /// Stands for election, and asks every peer for its vote at once.
  ///
  /// New: this was `electionTimeoutElapsed`, which asks first now (10.8).
  func stand() async {
    let request = becomeCandidate()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        group.addTask {
          guard let reply = try? await self.network.send(request, to: peer) else { return }
          await self.receive(reply, from: peer, to: request)
        }
      }
    }
  }

  // MARK: - Chapters 4 and 5

  /// Takes a client's command into the log, if this server leads (§5.3).
  ///
  /// New: a change of the cluster is refused while it may not begin.
  public func propose(_ command: Command) -> Proposal {
    guard role == .leader, command.servers.map(takes) ?? true,
      command.bothLists.map({ takes($0.new, inPlaceOf: $0.old) }) ?? true
    else {
      return .refused(leader: role == .leader ? id : leader)
    }
    return append(command)
  }

  /// Puts a command into this leader's log.
  func append(_ command: Command) -> Proposal {
    let isFirst = commitIndex == log.lastIndex || log.lastTerm != currentTerm
    let known = peers
    log.append(LogEntry(term: currentTerm, command: command))
    // New: another list may have new peers. What they had in an earlier term does not count.
    if command.servers != nil { newcomer = nil }
    for peer in peers where !known.contains(peer) {
      (nextIndex[peer], matchIndex[peer]) = (1, 0)
    }
    advanceCommitIndex()
    if isFirst, commitIndex < log.lastIndex { heartbeatTimer.fire() }
    return .accepted(index: log.lastIndex, term: currentTerm)
  }

  /// Whether a change may begin. A newcomer has to catch up first. Until then, the client asks
  /// again and again.
  private func takes(_ new: [ServerID]) -> Bool {
    guard next.isEmpty, Set(new).count == new.count, mayChange(to: new) else { return false }
    guard let newcomer = new.first(where: { !servers.contains($0) }) else { return true }
    // A leader that was removed is about to leave. Another one may take it in again.
    return newcomer != id && teach(newcomer)
  }

  /// The same for a change of several servers at once (10.10). No server has to catch up first:
  /// until the new servers have the log, nothing is committed.
  private func takes(_ new: [ServerID], inPlaceOf old: [ServerID]) -> Bool {
    // Where one more server could join, any change may begin.
    let another = ServerID((servers.map(\.number).max() ?? 0) + 1)
    return next.isEmpty && Set(old) == Set(servers) && !new.isEmpty
      && Set(new).count == new.count && mayChange(to: servers + [another])
  }

  /// Hands a client's command to the cluster, and waits for what becomes of it (§8).
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      let index = log.lastIndex.next
      waiting[index] = client
      // New: a leader may refuse a change of the cluster.
      if case .refused = propose(command) {
        waiting.removeValue(forKey: index)?.resume(returning: .refused(leader: id))
      }
      Task { try await save() }
    }
  }

  // MARK: - Chapter 9

  /// Puts everything that is applied into a snapshot, and takes these entries out of the log.
  public func takeSnapshot() {
    guard lastApplied > log.baseIndex, let term = log.term(at: lastApplied) else { return }
    // New: a snapshot has one list, so it cannot end where two of them count (10.10).
    let applied = log.entries.prefix(lastApplied.number - log.baseIndex.number).map(\.command)
    let change = applied.last { $0.servers != nil || $0.bothLists != nil }
    guard change?.bothLists == nil else { return }
    // New: the servers are those of the snapshot's last entry. The log may name others already.
    let servers = servers(upTo: lastApplied)
    snapshot = Snapshot(
      lastIncludedIndex: lastApplied, lastIncludedTerm: term, servers: servers,
      contents: store.contents)
    log = Log(log.suffix(from: lastApplied.next), after: lastApplied, of: term)
  }

  /// Tells every peer at once that this server leads, if it does, and again an interval later.
  public func heartbeatIntervalElapsed() async {
    guard role == .leader else { return }
    heartbeatTimer.restart()
    // New: for the extra step.
    if !next.isEmpty { goOnWithNewServers() }
    await withDiscardingTaskGroup { group in
      // New: the leader's own entries need its disk, too, and no client has them saved.
      if log != saved.log { group.addTask { try? await self.save() } }
      for peer in peers {
        if let request = snapshot(for: peer) {
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
            await self.note(answerOf: peer)
          }
        } else {
          let request = entries(for: peer)
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
            await self.note(answerOf: peer)
          }
        }
      }
      // New: a leader that was removed has just told the others that this is committed. Now they
      // elect another one.
      if !servers.contains(id), !isMember() { role = .follower }
    }
  }

  private func note(answerOf peer: ServerID) { answered.insert(peer) }
}
