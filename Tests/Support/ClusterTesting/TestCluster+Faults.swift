import Contracts
import Platform
public import Raft
import RaftTesting
import SimulatedTesting
import Simulator
public import Testing

extension TestCluster {
  /// Splits the network, replacing any earlier partition. The unlisted servers form one more group.
  ///
  /// Groups may overlap. Links that `blockLink` blocked are restored.
  public func partition(_ groups: [ServerID]..., sourceLocation: SourceLocation = #_sourceLocation)
  {
    let listed = Array(groups.joined())
    validate(listed, at: sourceLocation)
    cluster.apply(.partition(groups + [servers.filter { !listed.contains($0) }]))
  }

  /// Drops the messages from one server to another, but not those in the other direction.
  public func blockLink(
    from sender: ServerID, to receiver: ServerID, sourceLocation: SourceLocation = #_sourceLocation
  ) {
    validate([sender, receiver], at: sourceLocation)
    cluster.apply(.blockLink(from: sender, to: receiver))
  }

  /// Drops the next message of one type that meets a condition.
  public func dropNext<Message: RaftMessage>(
    _ type: Message.Type, from sender: ServerID? = nil, to receiver: ServerID? = nil,
    sourceLocation: SourceLocation = #_sourceLocation,
    where condition: @escaping @Sendable (Message) -> Bool = { _ in true }
  ) {
    validate([sender, receiver].compactMap(\.self), at: sourceLocation)
    tap.addRule(repeats: false) {
      $0.message(type, from: sender, to: receiver).map(condition) ?? false
    }
  }

  /// Drops every message of one type that meets a condition, until the network heals.
  public func dropAll<Message: RaftMessage>(
    _ type: Message.Type, from sender: ServerID? = nil, to receiver: ServerID? = nil,
    sourceLocation: SourceLocation = #_sourceLocation,
    where condition: @escaping @Sendable (Message) -> Bool = { _ in true }
  ) {
    validate([sender, receiver].compactMap(\.self), at: sourceLocation)
    tap.addRule(repeats: true) {
      $0.message(type, from: sender, to: receiver).map(condition) ?? false
    }
  }

  /// Adds a delay to every message that a server sends, until the network heals.
  public func slow(
    _ id: ServerID, by delay: Duration, sourceLocation: SourceLocation = #_sourceLocation
  ) {
    validate([id], at: sourceLocation)
    guard (Duration.zero ... .seconds(3_600)).contains(delay) else {
      Issue.record("A delay must be between zero and an hour.", sourceLocation: sourceLocation)
      return
    }
    cluster.apply(.slow(id, by: delay))
  }

  /// Ends every partition, delay and loss of messages. Servers stay crashed or paused.
  public func heal() {
    tap.removeRules()
    cluster.apply(.heal)
  }

  /// Freezes a server. Its messages and timeouts wait until it resumes.
  public func pause(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) {
    validate([id], at: sourceLocation)
    cluster.apply(.pause(id))
  }

  public func resume(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) {
    validate([id], at: sourceLocation)
    cluster.apply(.resume(id))
  }

  /// Fires a server's election timer now, if it's running.
  public func startElection(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) {
    validate([id], at: sourceLocation)
    cluster.apply(.forceElection(id))
  }

  /// Has a server start elections until it wins one, and throws if it loses ten.
  public func elect(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) async throws
  {
    for _ in 1...10 {
      startElection(id, sourceLocation: sourceLocation)
      let hasWon = await cluster.poll(atMost: .milliseconds(100)) {
        report(of: id)?.role == .leader
      }
      try checkInvariants(at: sourceLocation)
      if hasWon { return }
    }
    throw RunFailure("\(id) didn't win any of ten elections.", at: sourceLocation)
  }

  /// Stops a server, which loses everything that it hasn't made durable.
  public func crash(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) {
    validate([id], at: sourceLocation)
    cluster.apply(serverType is any DisksContract.Type ? .powerFailure(id) : .crash(id))
  }

  /// Starts a crashed server again from its persistent state.
  public func restart(_ id: ServerID, sourceLocation: SourceLocation = #_sourceLocation) {
    validate([id], at: sourceLocation)
    cluster.apply(.restart(id))
  }

  /// Schedules crashes, pauses, partitions and message loss, all repaired once `duration` is over.
  ///
  /// This returns immediately, so that the test can act as a client while the faults happen.
  public func injectRandomFaults(for duration: Duration) {
    let seed = seed &+ UInt64(cluster.now.nanoseconds)
    let plan = FaultPlan.seeded(seed, servers: servers.count, until: duration)
    let lastFault = plan.faults.map(\.time).filter { $0 < plan.endTime }.max() ?? .zero
    lastFaultTime.withLock { $0 = max($0, cluster.now + lastFault) }
    cluster.schedule(plan)
  }
}
