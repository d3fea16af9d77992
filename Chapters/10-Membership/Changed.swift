import Contracts
import Raft

/// Functions from earlier chapters that this chapter changes. Each comment describes the change.
///
/// To make one of these changes in your own code, name its step: `carry 10 --adapt 3.5`.
extension State {
  // MARK: - Chapter 3

  /// Starts an election in the next term, and returns the request to send to each peer (§5.2).
  public func becomeCandidate() -> RequestVote {
    currentTerm = currentTerm.next
    votedFor = id
    role = .candidate
    votes = [id]
    electionTimer.restart()
    // A server with no peers is a quorum by itself.
    if peers.isEmpty { becomeLeader() }
    return requestForVotes()
  }

  /// Becomes the leader and sends the first heartbeat immediately (§5.2).
  ///
  /// Change: restart the election timer instead of stopping it, set `answered` to `[id]`, and call
  /// `beginTerm()` once `role` is `.leader`.
  func becomeLeader() {
    role = .leader
    answered = [id]
    electionTimer.restart()
    beginTerm()
    heartbeatTimer.fire()
  }

  /// Counts a peer's reply to `request`, which may belong to an earlier election (§5.2).
  ///
  /// Change: ask `isMajority(votes)` instead of counting the votes.
  public func receive(_ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote) {
    observe(reply.term)
    guard role == .candidate, request.term == currentTerm, reply.voteGranted else { return }
    votes.insert(peer)
    if isMajority(votes) { becomeLeader() }
  }

  /// Starts an election. This was `electionTimeoutElapsed`, which now runs a pre-vote first (10.8).
  public func stand() async {
    guard role != .leader else { return }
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

  // MARK: - Chapters 4, 5 and 8

  /// Appends a client's command to the log, if this server is the leader (§5.3).
  ///
  /// Change: after checking the role, call `proposeChange(command)`. Return its result, if any.
  public func propose(_ command: Command) -> Proposal {
    guard role == .leader else { return .refused(leader: leader) }
    if let result = proposeChange(command) { return result }
    return append(command)
  }

  /// Submits a client's command and waits for the outcome (§8).
  ///
  /// Change: `propose` can reject a command even on the leader. If it does, remove the client from
  /// `waiting` and respond with `.refused(leader: id)`.
  public func submit(_ command: Command) async -> Outcome {
    guard role == .leader else { return .refused(leader: leader) }
    return await withCheckedContinuation { client in
      let index = log.lastIndex.next
      waiting[index] = client
      if case .refused = propose(command) {
        waiting.removeValue(forKey: index)?.resume(returning: .refused(leader: id))
      }
      Task { try? await save() }
    }
  }

  /// Reads from this follower's store, once it has caught up with the leader's read index.
  ///
  /// Change: also stop waiting when `leader` becomes nil. With pre-vote, a server that's isolated
  /// or removed stays in its term forever.
  public func readAsFollower(_ key: String) async -> Outcome {
    let request = ReadIndex(term: currentTerm, readerID: id)
    guard let leader, let reply = try? await network.send(request, to: leader) else {
      return .refused(leader: leader)
    }
    observe(reply.term)
    guard let index = reply.index else { return .refused(leader: self.leader) }
    while currentTerm == reply.term, self.leader != nil, lastApplied < index { await news() }
    guard lastApplied >= index else { return .refused(leader: self.leader) }
    return .applied(store.apply(.get(key: key)))
  }

  // MARK: - Chapter 9

  /// Replaces the applied entries with a snapshot.
  ///
  /// Change: begin with `guard !hasAppliedJointConfiguration else { return }`, and take the
  /// snapshot's servers from `servers(upTo: lastApplied)`.
  public func takeSnapshot() {
    guard !hasAppliedJointConfiguration else { return }
    guard lastApplied > log.baseIndex, let term = log.term(at: lastApplied) else { return }
    let servers = servers(upTo: lastApplied)
    snapshot = Snapshot(
      lastIncludedIndex: lastApplied, lastIncludedTerm: term, servers: servers,
      contents: store.contents)
    log = Log(log.suffix(from: lastApplied.next), after: lastApplied, of: term)
  }

  /// Sends every peer its entries or a snapshot, if this server is the leader.
  ///
  /// Change: call `let round = beginRound()` before the loop, `noteReply(from: peer, in: round)`
  /// after handling each reply, and `stepDownIfRemoved()` right after the loop.
  public func heartbeatIntervalElapsed() async {
    guard role == .leader else { return }
    heartbeatTimer.restart()
    let round = beginRound()
    await withDiscardingTaskGroup { group in
      for peer in peers {
        if let request = snapshot(for: peer) {
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
            await self.noteReply(from: peer, in: round)
          }
        } else {
          let request = entries(for: peer)
          group.addTask {
            guard let reply = try? await self.network.send(request, to: peer) else { return }
            await self.receive(reply, from: peer, to: request)
            await self.noteReply(from: peer, in: round)
          }
        }
      }
      stepDownIfRemoved()
    }
  }
}

/// A network wrapper that delays each request until the current term is durable.
struct Door: Network {
  let server: State

  /// Sends a request and returns the reply.
  ///
  /// Change: always call `try await server.persistTerm()` first. A server that's the only voter
  /// wins without sending RequestVote, so a leader's term may not be on disk yet.
  func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try await server.persistTerm()
    if request is RequestVote { try await server.save() }
    return try await server.wire.send(request, to: peer)
  }
}

/// Helpers for the changed functions above.
extension State {
  /// Returns once the current term is on disk.
  func persistTerm() async throws {
    if saved.currentTerm < currentTerm { try await save() }
  }

  /// Handles a configuration change at the leader. Returns nil for any other command.
  ///
  /// The leader rejects the change until it can start, and the client keeps retrying.
  func proposeChange(_ command: Command) -> Proposal? {
    let isAllowed =
      command.servers.map(allows) ?? command.bothLists.map { allows($0.new, inPlaceOf: $0.old) }
    return isAllowed.map { $0 ? append(command) : .refused(leader: id) }
  }

  /// Appends a command to this leader's log without validating it.
  func append(_ command: Command) -> Proposal {
    let isFirst = commitIndex == log.lastIndex || log.lastTerm != currentTerm
    let known = peers
    log.append(LogEntry(term: currentTerm, command: command))
    if command.servers != nil { newcomer = nil }
    // Entries that a new peer acknowledged in an earlier term may have been overwritten since.
    for peer in peers where !known.contains(peer) {
      (nextIndex[peer], matchIndex[peer]) = (1, 0)
    }
    advanceCommitIndex()
    if isFirst, commitIndex < log.lastIndex { heartbeatTimer.fire() }
    return .accepted(index: log.lastIndex, term: currentTerm)
  }

  /// Returns whether a single-server change can start. A new server has to catch up first.
  private func allows(_ new: [ServerID]) -> Bool {
    guard next.isEmpty, Set(new).count == new.count, mayChange(to: new) else { return false }
    guard let newcomer = new.first(where: { !servers.contains($0) }) else { return true }
    // A leader that removed itself is about to step down. Only its successor can add it back.
    return newcomer != id && teach(newcomer)
  }

  /// Returns whether joint consensus can start (10.10). The new servers don't catch up first.
  private func allows(_ new: [ServerID], inPlaceOf old: [ServerID]) -> Bool {
    // No other change is in progress exactly when adding one more server would be allowed.
    let another = ServerID((servers.map(\.number).max() ?? 0) + 1)
    return next.isEmpty && Set(old) == Set(servers) && !new.isEmpty
      && Set(new).count == new.count && mayChange(to: servers + [another])
  }

  /// Whether the last applied configuration is joint. A snapshot can't record that (10.10).
  var hasAppliedJointConfiguration: Bool {
    let applied = log.entries.prefix(lastApplied.number - log.baseIndex.number).map(\.command)
    return applied.last { $0.servers != nil || $0.bothLists != nil }?.bothLists != nil
  }

  /// Prepares a round of heartbeats and returns its number. Only reads use the number (10.11).
  func beginRound() -> Int {
    if !next.isEmpty { goOnWithNewServers() }
    // No client is waiting for the leader's own entries, so nothing else would save them.
    if log != saved.log { Task { try? await save() } }
    guard Self.readsAside else { return 0 }
    round += 1
    noteAnswer(of: id, in: round)
    return round
  }

  /// Records that a peer has replied to a round of heartbeats.
  func noteReply(from peer: ServerID, in round: Int) {
    answered.insert(peer)
    if peer == newcomer { newcomerReplied() }
    if Self.readsAside { noteAnswer(of: peer, in: round) }
  }

  /// Steps down if this leader's removal is committed. The heartbeats just announced the commit.
  func stepDownIfRemoved() {
    if !servers.contains(id), !isMember() { role = .follower }
  }
}
