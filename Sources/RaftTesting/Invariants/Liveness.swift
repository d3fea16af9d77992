public import Raft
internal import Tracing

/// A time during which one leader was known to every server that it could reach, a quorum of all.
public struct LeaderAgreement: Hashable, Sendable {
  public let leader: ServerID
  public let term: Term
  public let from: Duration
  /// Nil while it lasts.
  public internal(set) var until: Duration?
}

/// What a cluster's liveness is judged by.
public struct Liveness: Hashable, Sendable {
  /// Every agreement on a leader, in order.
  public internal(set) var agreements: [LeaderAgreement] = []
  /// When a term was seen for the first time that is higher than all before.
  public internal(set) var termIncreaseTimes: [Duration] = []
  public internal(set) var highestTerm: Term = 0
  /// How many messages were sent in each virtual second, from the first on.
  public internal(set) var messagesPerSecond: [Int] = []

  /// The agreement that lasts now.
  public var agreement: LeaderAgreement? {
    agreements.last.flatMap { $0.until == nil ? $0 : nil }
  }

  /// How often the highest term has risen since `time`.
  public func termChanges(since time: Duration) -> Int {
    termIncreaseTimes.reversed().prefix { $0 >= time }.count
  }

  /// All messages sent so far.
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
    let present = agreement
    if present?.leader == agreed?.leader, present?.term == agreed?.term { return }
    if present != nil { agreements[agreements.count - 1].until = time }
    if let agreed {
      agreements.append(LeaderAgreement(leader: agreed.leader, term: agreed.term, from: time))
    }
  }
}

extension Cluster {
  /// A server is seen to be different from the last time.
  func stateDidChange(
    of life: Incarnation, from before: ServerState, to after: ServerState, recordsChange: Bool
  ) {
    if recordsChange { record(.changed(life.id, from: before.report, to: after.report)) }
    record(.role(life.id, from: before.report, to: after.report))
    liveness.recordTerm(after.currentTerm, at: now)
    life.consumer.recordSnapshot(after.persistent.snapshot, since: before.lastApplied)
    checkInvariants { $0.checkChange(life.id, from: before, to: after) }
    if before.role != after.role || before.currentTerm != after.currentTerm {
      updateAgreement()
    } else if before.commitIndex != after.commitIndex {
      wakeWaiters()
    }
  }

  /// A rule was called by the host.
  ///
  /// - Parameter told: what the events have told of the server so far; nil where that is `before`.
  func recordCall(
    _ call: HostCall, of life: Incarnation, before: ServerState, after: ServerState,
    lastRecorded: ServerState? = nil
  ) {
    record(.called(life.id, call, before: lastRecorded ?? before, after: after))
    checkInvariants { $0.checkCall(call, on: life.id, before: before) }
    guard case .deliver(let request, from: _, let reply) = call,
      request.base is AppendEntries || request.base is InstallSnapshot, reply.term == request.term
    else { return }
    life.leaseExpiration = now + options.minElectionTimeout
    guard life.lastLeaderTerm != request.term else { return }
    life.lastLeaderTerm = request.term
    updateAgreement()
  }

  /// Looks whether the servers agree on a leader, after something that bears on it.
  func updateAgreement() {
    liveness.recordAgreement(agreedLeader(), at: now)
    wakeWaiters()
  }

  private func agreedLeader() -> (leader: ServerID, term: Term)? {
    var best: (leader: ServerID, term: Term)?
    for machine in machines where machine.isRunning {
      guard let situation = machine.incarnation?.state, situation.role == .leader,
        best.map({ situation.currentTerm > $0.term }) ?? true,
        isRecognized(machine, in: situation.currentTerm)
      else { continue }
      best = (machine.id, situation.currentTerm)
    }
    return best
  }

  /// Whether every server within this leader's reach has heard of it, and they are a quorum.
  private func isRecognized(_ leader: SimulatedMachine, in term: Term) -> Bool {
    let members = invariants.logs.members(of: leader.id)
    var reached = members.contains(leader.id) ? 1 : 0
    for machine in machines
    where machine !== leader && machine.isRunning && members.contains(machine.id) {
      guard network.isOpen(from: leader.id, to: machine.id),
        network.isOpen(from: machine.id, to: leader.id)
      else { continue }
      guard let life = machine.incarnation, life.lastLeaderTerm == term,
        life.state?.currentTerm == term
      else { return false }
      reached += 1
    }
    return Quorum(of: members.count).isReached(by: reached)
  }
}
