internal import Networking
internal import Platform
internal import Raft

extension RaftNode {
  /// Returns `report.leader`, or nil if that value might be stale.
  ///
  /// A follower keeps reporting a dead leader until the follower's election timer fires, and a
  /// leader without a quorum might not know that it has been replaced.
  func reachableLeader(in report: ServerReport) -> ServerID? {
    guard let leader = report.leader else { return nil }
    let isReachable = leader == settings.id ? !peers.hasLostQuorum : peers.isConnected(to: leader)
    return isReachable ? leader : nil
  }

  /// Holds a command that had no effect, until this server can run it or redirect its client.
  ///
  /// If there's no leader, the response is delayed until one is elected. Most clients retry only a
  /// few times in quick succession and would give up before an election finishes.
  ///
  /// - Parameter retry: Submits the command again, in case this server wins the election.
  func hold(_ call: RedisCommand.Call, retry: @escaping () -> Void) {
    let key: [UInt8] = call.arguments.count > 1 ? call.arguments[1] : []
    call.client.hold(call.sequence, key: key, retry: retry)
  }

  /// Keeps looking for a leader until the client has no more held commands.
  func awaitLeader(for client: RedisClient) {
    waitingClients[client.id] = client
    if !isPollingForLeader { pollForLeader() }
  }

  private func pollForLeader() {
    isPollingForLeader = true
    host.fetchReport { [self] report in
      let leader: ServerID? = reachableLeader(in: report) ?? blindRedirectTarget
      var hasRefused: Bool = false
      for (id, client) in waitingClients.sorted(by: { $0.key < $1.key }) {
        if resolveHeldCommands(of: client, leader: leader) { hasRefused = true }
        if !client.hasHeldCommands { waitingClients[id] = nil }
      }
      // A refusal makes room for the next part of a long pipeline, which shouldn't have to wait.
      // Otherwise, pause even if nothing is held now, because a retried command may come back.
      environment.loop.after(hasRefused ? 0 : 20_000_000) { [self] in
        isPollingForLeader = false
        if !waitingClients.isEmpty { pollForLeader() }
      }
    }
  }

  /// Retries a client's held commands, refuses them, or lets them wait.
  ///
  /// - Returns: Whether they were refused.
  private func resolveHeldCommands(of client: RedisClient, leader: ServerID?) -> Bool {
    guard let held = client.settleHeldCommands() else { return false }
    let isOverdue: Bool = MonotonicClock.nanoseconds - held.since >= limits.leaderWaitTimeout
    let refusal: Refusal
    switch leader {
    case nil:
      guard peers.hasLostQuorum || isOverdue else { return false }
      refusal = peers.hasLostQuorum ? .noQuorum : .noLeader
    case let leader? where leader != settings.id:
      refusal = redirect(to: leader)
    case _ where held.hasTimedOut:
      refusal = .timedOut
    default:
      // The commands could run here now, but they would overtake a refused one.
      if let first = client.firstRefusal {
        return client.refuseRestOfPipeline(like: first, isOverdue: isOverdue)
      }
      guard isOverdue else {
        client.retryHeldCommands()
        return false
      }
      // This server claims to be the leader, but keeps refusing the commands.
      refusal = .noLeader
    }
    if let first = client.firstRefusal, !refusal.isSameKind(as: first) {
      return client.refuseRestOfPipeline(like: first, isOverdue: isOverdue)
    }
    client.refuseHeldCommands(with: refusal)
    return true
  }

  /// Where to send clients if this server is in a minority or might have been removed.
  ///
  /// All clients follow redirects, but only some try another server on their own. The rate limit
  /// keeps clients from being redirected forever when neither side of a partition has a quorum.
  private var blindRedirectTarget: ServerID? {
    let now = MonotonicClock.nanoseconds
    let mayBeRemoved =
      host.supportsMembershipChanges && now - lastLeaderSeenTime >= limits.leaderWaitTimeout
    guard peers.hasLostQuorum || mayBeRemoved, let server = redirectCandidate else { return nil }
    if now - blindRedirects.since > 1_000_000_000 { blindRedirects = (now, 0) }
    blindRedirects.count += 1
    return blindRedirects.count > limits.maxBlindRedirectsPerSecond ? nil : server
  }

  /// A server that might know the leader. The choice rotates every second, in case one is down.
  var redirectCandidate: ServerID? {
    let candidates = peers.redirectCandidates.filter { settings.clientAddress(of: $0) != nil }
    let second = Int(MonotonicClock.nanoseconds / 1_000_000_000)
    return candidates.isEmpty ? nil : candidates[second % candidates.count]
  }

  private func redirect(to leader: ServerID) -> Refusal {
    guard let address = settings.clientAddress(of: leader) else {
      return .clusterDown(reason: "\(leader) is the leader, but its client address is unknown.")
    }
    return .moved(to: address)
  }
}
