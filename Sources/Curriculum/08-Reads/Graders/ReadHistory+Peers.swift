internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The other servers.
extension ReadHistory {
  /// Delivers S1's request to a peer, and returns its reply, or nil if the peer drops the request.
  func reply(to message: AnyMessage, from peer: ServerID) -> AnyMessage? {
    guard var model = models[peer] else { return nil }
    defer { models[peer] = model }
    if message.base is AppendEntries || message.base is InstallSnapshot, message.term >= model.term
    {
      promises[peer] = now + (lease ?? .zero)
    }
    switch message.base {
    case let request as AppendEntries: return AnyMessage(model.receive(request))
    case let request as InstallSnapshot:
      // Give the model the entries instead, so that it never has to send a snapshot itself.
      let entries = Array(log.entries.prefix(request.snapshot.lastIncludedIndex.number))
      _ = model.receive(AppendEntries(term: request.term, leaderID: 1, entries: entries))
      return AnyMessage(InstallSnapshot.Reply(term: model.term))
    case let request as RequestVote where now >= promises[peer] ?? .zero:
      return AnyMessage(model.receive(request))
    case let request as ReadIndex:
      model.observe(request.term)
      let isConfirmed = model.report.role == .leader && model.term == latestLeader.term
      let index = max(model.report.commitIndex, latestLeader.noOpIndex)
      return AnyMessage(ReadIndex.Reply(term: model.term, index: isConfirmed ? index : nil))
    default: return nil
    }
  }

  /// Advances the clock until all of `servers` are free to vote.
  func awaitPromises(of servers: [ServerID]) {
    advance(by: (servers.compactMap { promises[$0] }.max() ?? now) - now)
  }

  /// Makes a peer start an election, which reaches S1 only if `includesS1` is true.
  func electRival(_ server: isolated State, candidate: ServerID? = nil, includesS1: Bool) {
    guard !peers.isEmpty else { return }
    let id = candidate ?? rng.pick(from: peers)
    // A candidate that reaches no other peer can disrupt S1 while a quorum is still bound to it.
    let isAlone = rng.oneIn(4)
    let voters = peers.filter { $0 != id && !isAlone && !rng.oneIn(6) } + (includesS1 ? [1] : [])
    awaitPromises(of: voters + [id])
    guard var rival = models[id] else { return }
    let request = rival.becomeCandidate()
    for voter in voters {
      let reply = voter == 1 ? server.receive(request) : models[voter]?.receive(request)
      if let reply { rival.receive(reply, from: voter, to: request) }
    }
    let hasWon = rival.report.role == .leader
    if hasWon {
      _ = rival.propose("no-op")
      if rival.term > latestLeader.term { latestLeader = (rival.term, rival.log.lastIndex) }
    }
    models[id] = rival
    if includesS1 { highestTerm = max(highestTerm, request.term) }
    record(
      "\(id) \(hasWon ? "wins" : "starts") an election in term \(request.term). "
        + (includesS1 ? "S1 receives its RequestVote." : "S1 doesn't hear about it."))
    observe(server)
  }

  /// The peer that most recently became a leader and hasn't stepped down, if any.
  var rival: ServerID? {
    models.values.filter { $0.report.role == .leader }.max { $0.term < $1.term }?.id
  }

  /// Makes the rival append a write, and perhaps replicate its log to the other models.
  ///
  /// - Parameter replicates: Whether it does, or nil to leave that to chance.
  func writeThroughRival(replicates: Bool? = nil) {
    guard let id = rival, var leader = models[id] else { return }
    let command = makeWrite()
    _ = leader.propose(command)
    let index = leader.log.lastIndex
    for peer in replicates ?? !rng.oneIn(4) ? peers : []
    where peer != id && leader.report.role == .leader {
      let request = entries(from: leader, for: models[peer]?.log ?? Log(), maxCount: 100)
      guard let reply = models[peer]?.receive(request) else { continue }
      if reply.term == request.term { promises[peer] = now + (lease ?? .zero) }
      leader.receive(reply, from: peer, to: request)
    }
    models[id] = leader
    commit(leader.log, through: leader.report.commitIndex)
    record(
      "\(id) \(leader.report.commitIndex == index ? "commits" : "appends") “\(command.text)” "
        + "at index \(index).")
  }

  /// Delivers up to `maxCount` of the rival's entries to S1. If it's 0, S1 may reject the request.
  ///
  /// - Parameter isDelayed: Whether the rival sent the request before it committed the last entry.
  func hearFromRival(_ server: isolated State, maxCount: Int, isDelayed: Bool = false) {
    guard let id = rival, var leader = models[id] else { return }
    let request = entries(
      from: leader, for: maxCount == 0 ? leader.log : log, maxCount: maxCount, isDelayed: isDelayed)
    let reply = server.receive(request)
    if reply.success { log.merge(request.entries, after: request.prevLogIndex) }
    if reply.term == request.term { promises[1] = now + (lease ?? .zero) }
    highestTerm = max(highestTerm, request.term)
    leader.receive(reply, from: 1, to: request)
    models[id] = leader
    commit(leader.log, through: leader.report.commitIndex)
    record(
      "S1 \(reply.success ? "accepts" : "rejects") \(id)'s AppendEntries for term \(request.term) "
        + "(through index \(request.lastIndex), leaderCommit \(request.leaderCommit)).")
    observe(server)
  }

  private func entries(
    from leader: ModelServer, for log: Log, maxCount: Int, isDelayed: Bool = false
  ) -> AppendEntries {
    let previous = leader.log.lastCommonIndex(with: log)
    return AppendEntries(
      term: leader.term, leaderID: leader.id, prevLogIndex: previous,
      prevLogTerm: leader.log.term(at: previous) ?? 0,
      entries: Array(leader.log.batch(from: previous.next).prefix(maxCount)),
      leaderCommit: min(
        leader.report.commitIndex, isDelayed ? leader.log.lastIndex.previous : leader.log.lastIndex)
    )
  }
}
