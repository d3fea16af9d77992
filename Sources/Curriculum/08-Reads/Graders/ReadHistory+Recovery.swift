internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Conditions that last for many rounds, which the pending calls must outlast or finish under.
extension ReadHistory {
  func recover() async throws {
    // Calls begin in step 8.3, and a server that isn't the leader can reject them at once.
    // Calls that share a round have had it confirmed, and then a lease answers the last one.
    if step >= 3, stage != .nonLeader, stage != .sharing {
      Situation.isReached("a call is pending", if: !calls.isEmpty)
    }
    guard let newest = calls.last else { return }
    defer { isQuiet = false }
    try await isLeader ? recoverAsLeader(through: newest) : recoverAsFollower()
  }

  /// Runs more rounds than fit in a byte, while only a quorum replies.
  func leadForLong() async throws {
    let reachable = peers.prefix(quorum.size - 1)
    record("For 300 rounds, every request reaches \(reachable.listed).")
    isQuiet = true
    defer { isQuiet = false }
    for _ in 1...300 where isLeader {
      try await sendRound()
      try await deliverRequests(to: reachable)
    }
  }

  /// Leaves the leader one server short of a quorum for many rounds, while a call is pending.
  func loseManyRounds() async throws {
    guard isLeader, !peers.isEmpty else { return }
    if !rng.oneIn(4) {
      try await sendRound()
      record("Every request so far reaches its peer, and gets a reply.")
      try await deliverRequests(to: peers[...])
    }
    try await startCall()
    let reachable = peers.prefix(quorum.size - 2)
    record(
      "For 70 rounds, "
        + (reachable.isEmpty ? "no peer replies" : "only \(reachable.listed) can reply")
        + (lease == nil ? "." : ", and new reads keep arriving."))
    isQuiet = true
    defer { isQuiet = false }
    for _ in 1...70 where isLeader {
      try await sendRound()
      // Any of these rounds could renew the lease by mistake.
      if lease != nil { try await startCall() }
      try await deliverRequests(to: reachable)
    }
  }

  /// Starts a call while S1 is far behind its leader, and then lets S1 catch up slowly.
  func readBehindBacklog() async throws {
    guard let leader = Situation.reached("another server leads", with: rival) else { return }
    defer { isQuiet = false }
    record("\(leader) accepts 120 writes, and replicates them without reaching S1.")
    isQuiet = true
    for _ in 1...120 { writeThroughRival() }
    isQuiet = false
    try await startCall()
    guard Situation.isReached("a read waits for a backlog", if: !calls.isEmpty) else { return }
    record("S1's requests get replies, and then it receives \(leader)'s entries one at a time.")
    isQuiet = true
    try await deliverRequests(to: peers[...])
    for _ in 1...130 where !calls.isEmpty {
      await hearFromRival(server, maxCount: 1)
      try await runTasks()
    }
  }

  /// Makes a quorum reply to everything, perhaps slowly or under load.
  private func recoverAsLeader(through newest: ReadCall) async throws {
    let reachable = peers.shuffled(using: &rng).prefix(rng.pick(quorum.size - 1, peers.count))
    let (isBusy, lag) = (stage == .anything && rng.oneIn(2), rng.pick(0, 0, 0, 1, 2))
    record(
      "For many rounds, "
        + (peers.isEmpty ? "S1 keeps running" : "every request reaches \(reachable.listed)")
        + (isBusy ? ", and new reads and writes keep arriving." : ".")
        + (lag == 0 || peers.isEmpty ? "" : " Each reply arrives after newer rounds have started.")
        + (lag > 0 || network.inFlight.contains { reachable.contains($0.peer) }
          ? " Old and new replies arrive in any order." : ""))
    isQuiet = true
    var isRoundPostponed = false
    // A leader may need one round trip per entry to find where a peer's log diverges.
    let maxRounds: Int = (log.lastIndex.number + 10) * (lag + 1)
    let initialCount: Int = calls.count
    // Calls may take turns, so the limit applies to each one from when it becomes the oldest.
    var roundsWaited: Int = 0
    while isLeader, let oldest = calls.first, newest.isOrFollows(oldest), roundsWaited < maxRounds {
      if !isRoundPostponed { try await sendRound() }
      if isBusy {
        // A server that takes turns can't keep up, so let its queue grow only while it's stuck.
        isRoundPostponed = try await addLoad(withRead: calls.count <= initialCount + roundsWaited)
      }
      try await deliverRequests(to: reachable, lag: lag)
      roundsWaited = calls.first === oldest ? roundsWaited + 1 : 0
    }
    if isLeader, let call = calls.first, newest.isOrFollows(call) {
      try expectFinished(call, nil, "a quorum kept acknowledging S1's heartbeats")
    }
  }

  /// Sends the leader a write and perhaps a read, and returns whether that postpones a round.
  private func addLoad(withRead: Bool) async throws -> Bool {
    write()
    try await runTasks()
    guard withRead else { return false }
    let sentCount = network.sentCount
    try await startCall()
    // Reads arrive more often than the timer fires, so restarting it keeps it from firing.
    let isPostponed: Bool =
      heartbeatEffect == .restarted && network.sentCount == sentCount && !peers.isEmpty
    if network.sentCount > sentCount, isLeader {
      // A call's own requests replicate the last write, so it takes another to keep S1 busy.
      write()
      try await runTasks()
    }
    return isPostponed
  }

  /// Delivers the requests that are at least `lag` rounds old in any order, and drops any that are
  /// addressed to other peers.
  private func deliverRequests(to reachable: ArraySlice<ServerID>, lag: Int = 0) async throws {
    for rpc in network.inFlight where !reachable.contains(rpc.peer) { finish(rpc, with: nil) }
    let due = network.inFlight.filter { $0.round ?? 0 <= round - lag || $0.round == nil }
    // With several rounds in flight, the order matters, so let S1 react to each reply.
    for rpc in Set(due.map(\.round)).count > 1 ? due.shuffled(using: &rng) : [] {
      guard network.inFlight.contains(where: { $0 === rpc }) else { continue }
      deliver([rpc])
      try await runTasks()
    }
    deliver(network.inFlight.filter { rpc in due.contains { $0 === rpc } })
    try await runTasks()
  }

  /// Keeps S1 just behind a busy leader, or leaves it without a leader that can serve it.
  private func recoverAsFollower() async throws {
    let isBusy = isFollowing && !rng.oneIn(3)
    let isIsolated = !isBusy && (rival != nil || rng.oneIn(2))
    record(
      isBusy
        ? "For many rounds, the leader keeps committing writes, and S1 stays just behind it."
        : "For a long time, " + (isIsolated ? "S1's requests time out." : "there's no leader."))
    isQuiet = true
    // A solution may retry a few times for each call.
    for _ in 0..<10 + 4 * calls.count where !calls.isEmpty {
      if isBusy, isFollowing {
        await hearFromRival(server, maxCount: 100)
        try await runTasks()
        writeThroughRival()
      }
      try await deliverRequests(to: isIsolated ? [] : peers[...])
    }
    // Any later call may be waiting behind the oldest.
    if let call = calls.first, !isLeader, isBusy ? isFollowing : call.indexes.isEmpty {
      try expectFinished(
        call, isBusy ? .noStarvation : .followerFinishes,
        isBusy ? "S1 kept receiving the leader's entries" : "S1 can't get a read index")
    }
  }
}
