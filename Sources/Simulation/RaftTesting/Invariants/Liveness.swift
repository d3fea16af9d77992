public import Raft
internal import Tracing

/// A period during which a quorum, including every reachable server, recognized the same leader.
public struct LeaderAgreement: Hashable, Sendable {
  public let leader: ServerID
  public let term: Term
  public let startTime: Duration
  /// Nil if the period hasn't ended.
  public internal(set) var endTime: Duration?
}

/// The measurements used to grade a cluster's liveness.
public struct Liveness: Hashable, Sendable {
  public internal(set) var agreements: [LeaderAgreement] = []
  public internal(set) var termIncreaseTimes: [Duration] = []
  public internal(set) var highestTerm: Term = 0
  /// The number of messages sent in each second of virtual time.
  public internal(set) var messagesPerSecond: [Int] = []

  public var agreement: LeaderAgreement? {
    agreements.last.flatMap { $0.endTime == nil ? $0 : nil }
  }

  /// Returns how many times the highest term has increased since `time`.
  public func termChangeCount(since time: Duration) -> Int {
    termIncreaseTimes.reversed().prefix { $0 >= time }.count
  }

  public var messageCount: Int { messagesPerSecond.reduce(0, +) }

  mutating func recordMessage(at nanoseconds: Int64) {
    let second = Int(nanoseconds / 1_000_000_000)
    while messagesPerSecond.count <= second { messagesPerSecond.append(0) }
    messagesPerSecond[second] += 1
  }

  mutating func recordTerm(_ term: Term, at time: Duration) {
    guard term > highestTerm else { return }
    highestTerm = term
    termIncreaseTimes.append(time)
  }

  mutating func recordAgreement(_ agreed: (leader: ServerID, term: Term)?, at time: Duration) {
    let current = agreement
    if current?.leader == agreed?.leader, current?.term == agreed?.term { return }
    if current != nil { agreements[agreements.count - 1].endTime = time }
    if let agreed {
      agreements.append(LeaderAgreement(leader: agreed.leader, term: agreed.term, startTime: time))
    }
  }
}

extension Cluster {
  /// Records an observed change in a server's state, and checks invariants.
  func stateDidChange(
    of incarnation: Incarnation, from before: ServerState, to after: ServerState,
    recordsChange: Bool
  ) {
    if recordsChange { record(.changed(incarnation.id, from: before.report, to: after.report)) }
    record(.roleChange(incarnation.id, from: before.report, to: after.report))
    cost?.recordChange(from: before, to: after)
    liveness.recordTerm(after.currentTerm, at: now)
    incarnation.consumer.recordSnapshot(after.persistent.snapshot, lastApplied: before.lastApplied)
    checkInvariants { $0.checkChange(incarnation.id, from: before, to: after) }
    if before.role != after.role { onRoleChange?(incarnation.id) }
    if before.role != after.role || before.currentTerm != after.currentTerm {
      updateAgreement()
    } else if before.commitIndex != after.commitIndex {
      wakeWaiters()
    }
  }

  /// Records a handler call that the host made, and checks invariants.
  ///
  /// - Parameter lastRecorded: The server's latest state in the trace, if that isn't `before`.
  func recordCall(
    _ call: HostCall, incarnation: Incarnation, before: ServerState, after: ServerState,
    lastRecorded: ServerState? = nil
  ) {
    record(.called(incarnation.id, call, before: lastRecorded ?? before, after: after))
    checkInvariants { $0.checkCall(call, server: incarnation.id, stateBefore: before) }
    guard case .deliver(let request, from: _, let reply) = call,
      request.base is AppendEntries || request.base is InstallSnapshot, reply.term == request.term
    else { return }
    incarnation.leaseExpiration = now + options.minElectionTimeout
    guard incarnation.lastLeaderTerm != request.term else { return }
    incarnation.lastLeaderTerm = request.term
    updateAgreement()
  }

  func updateAgreement() {
    liveness.recordAgreement(agreedLeader(), at: now)
    wakeWaiters()
  }

  private func agreedLeader() -> (leader: ServerID, term: Term)? {
    var best: (leader: ServerID, term: Term)?
    for machine in machines where machine.isRunning {
      guard let state = machine.incarnation?.state, state.role == .leader,
        best.map({ state.currentTerm > $0.term }) ?? true,
        isRecognized(machine, term: state.currentTerm)
      else { continue }
      best = (machine.id, state.currentTerm)
    }
    return best
  }

  /// Returns whether the servers that the leader can reach form a quorum and all recognize it.
  private func isRecognized(_ leader: SimulatedMachine, term: Term) -> Bool {
    let members = invariants.logs.members(of: leader.id)
    var supporterCount = members.contains(leader.id) ? 1 : 0
    for machine in machines
    where machine !== leader && machine.isRunning && members.contains(machine.id) {
      guard network.isOpen(from: leader.id, to: machine.id),
        network.isOpen(from: machine.id, to: leader.id)
      else { continue }
      guard let incarnation = machine.incarnation, incarnation.lastLeaderTerm == term,
        incarnation.state?.currentTerm == term
      else { return false }
      supporterCount += 1
    }
    return Quorum(of: members.count).isReached(by: supporterCount)
  }
}
