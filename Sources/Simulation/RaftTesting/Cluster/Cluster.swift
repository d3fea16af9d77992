public import Contracts
public import Raft
public import Simulator
public import Tracing

/// A simulated cluster of one to five servers on a faulty network, in virtual time.
///
/// All randomness comes from `seed` and the simulation's schedule, so reusing both reproduces a
/// run. Confined to the simulation's thread.
///
/// For an incoming request, the host calls the handler, persists the state and sends the reply in
/// one hop to the server's actor. An outgoing RPC takes an extra hop inside `send`, to persist the
/// state first. Other tasks can therefore run between the decision to send and the send itself, as
/// they could with a real disk. Handlers are never interrupted, and the only extra suspension
/// points are inside `send`.
public final class Cluster: @unchecked Sendable {
  public let options: ClusterOptions
  package let seed: UInt64
  public let servers: [ServerID]
  let initialMembers: [ServerID]
  public let quorum: Quorum

  package let simulation: Simulation
  package var machines: [SimulatedMachine] = []
  var network: NetworkModel
  var timeoutRNG: SeededGenerator
  package var invariants: InvariantChecker
  private let recorder: ClusterRecorder?
  private let narrator: EventNarrator? = RunLog.isNarrating ? EventNarrator() : nil
  private var waiters: [Waiter] = []
  private var waitCount = 0
  package var submissionCount = 0
  let crashedTasks = CrashedTasks()
  var powerFailureCount = 0
  /// The resources used so far, or nil unless a cost comparison is counting them.
  package var cost: Cost?
  package var onRoleChange: ((ServerID) -> Void)?
  package var onSyncStart: ((ServerID) -> Void)?
  /// Sees each message as it's sent, and returns whether to drop it.
  package var dropsMessage: ((Envelope) -> Bool)?

  public internal(set) var misuses: [HostMisuse] = []
  /// The clients' operations, available once the clients have stopped.
  public internal(set) var clientHistory = ClientHistory()
  public internal(set) var liveness = Liveness()

  /// Starts every server as a follower. The servers may have different types.
  public init(
    _ members: [any ServerContract.Type], simulation: Simulation, seed: UInt64,
    options: ClusterOptions = ClusterOptions()
  ) {
    self.simulation = simulation
    self.options = options
    self.seed = seed
    servers = members.indices.map { ServerID($0 + 1) }
    initialMembers = Array(servers.prefix(options.initialMemberCount ?? members.count))
    quorum = Quorum(of: initialMembers.count)
    network = NetworkModel(servers: members.count, seed: seed, conditions: options.conditions)
    timeoutRNG = SeededGenerator(seed: seed ^ 0x7E4A_11ED)
    invariants = InvariantChecker(servers: members.count, initialMembers: initialMembers)
    recorder = options.isTraced ? ClusterRecorder() : nil
    simulation.onPrint = recorder?.addOutput
    simulation.countAppliedEntriesAsProgress()
    let disks = options.disks.prefix(members.count)
    let empty = Array(repeating: PersistentState(), count: members.count - disks.count)
    machines = zip(zip(servers, members), disks + empty).map {
      SimulatedMachine(id: $0.0, serverType: $0.1, disk: $1, cluster: self)
    }
    if empty.isEmpty { invariants.commits.recordCommonPrefix(of: disks.map(\.log)) }
    for machine in machines { machine.start() }
  }

  public var now: Duration { simulation.now }
  /// The recorded events. Empty unless the run is traced.
  public var events: [Trace.Event] { recorder?.events ?? [] }
  package var printedLines: PrintedLines { recorder?.printedLines ?? [:] }
  public var violations: [InvariantViolation] { invariants.violations }
  public var hasFailures: Bool { !invariants.violations.isEmpty || !misuses.isEmpty }

  /// Returns a server's last observed state, or nil if it's down.
  public func state(of id: ServerID) -> ServerState? { machine(id)?.incarnation?.state }

  /// Returns the leader with the highest term, among the servers that aren't ignored.
  package func leader(ignoring ignored: [ServerID]) -> (id: ServerID, state: ServerState)? {
    servers.filter { !ignored.contains($0) }
      .compactMap { id in state(of: id).map { (id: id, state: $0) } }
      .filter { $0.state.role == .leader }.max { $0.state.currentTerm < $1.state.currentTerm }
  }

  public func durableState(of id: ServerID) -> PersistentState? { machine(id)?.disk }

  /// Returns the last index that a server has applied since it started, or nil if it's down.
  public func lastApplied(by id: ServerID) -> LogIndex? {
    machine(id)?.incarnation?.consumer.lastApplied
  }

  /// The highest index that's actually committed, whether or not any server knows that yet. Only
  /// tracked when invariants are checked.
  public var commitIndex: LogIndex { invariants.commits.index }

  /// Returns whether the entry is committed, even if it has since been compacted.
  public func hasCommitted(_ index: LogIndex, term: Term) -> Bool {
    invariants.commits.contains(index, term: term)
  }

  /// Returns a server's current instance, or nil if it's down.
  public func server(_ id: ServerID) -> (any ServerContract)? {
    machine(id)?.incarnation?.host?.anyServer
  }

  package func machine(_ id: ServerID) -> SimulatedMachine? {
    id.number >= 1 && id.number <= machines.count ? machines[id.number - 1] : nil
  }

  func record(_ event: @autoclosure () -> Trace.Event?) {
    guard recorder != nil || narrator != nil, let event = event() else { return }
    narrator?.narrate(event)
    recorder?.time = simulation.nanoseconds
    recorder?.add(event)
  }

  /// Adds a line about the network to the timeline.
  package func narrate(_ text: String) { record(Trace.Event(.networkChanged) { $0.text = text }) }

  /// Calls `body` after `delay` virtual nanoseconds, unless the simulation ends first.
  package func after(_ delay: Int64, _ body: @escaping () -> Void) {
    simulation.wake(at: simulation.nanoseconds + delay) { isCanceled in if !isCanceled { body() } }
  }

  @discardableResult
  package func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    simulation.spawn(body)
  }
}

// MARK: - Running

extension Cluster {
  struct Waiter {
    let number: Int
    let condition: @Sendable (Cluster) -> Bool
    let continuation: UnsafeContinuation<Bool, Never>
  }

  /// Advances virtual time, stopping early at a failure if `stopsAtFirstFailure` is set.
  public func run(for duration: Duration) async { await wait(atMost: duration) { _ in false } }

  /// Advances virtual time until `condition` is true. Returns false if `limit` elapses first.
  ///
  /// The condition is reevaluated after every fault and applied entry, and whenever the agreed
  /// leader or a server's term, role or commit index changes.
  @discardableResult
  public func wait(
    atMost limit: Duration, until condition: @escaping @Sendable (Cluster) -> Bool
  ) async -> Bool {
    if condition(self) { return true }
    if shouldStop { return false }
    return await withUnsafeContinuation { continuation in
      waitCount += 1
      let number = waitCount
      waiters.append(Waiter(number: number, condition: condition, continuation: continuation))
      simulation.wake(at: simulation.nanoseconds + limit.nanoseconds) { _ in
        self.resumeWaiters { $0.number == number ? false : nil }
      }
    }
  }

  /// Like `wait`, for a condition that any event can change. It's checked every millisecond.
  @discardableResult
  package func poll(atMost limit: Duration, until condition: () -> Bool) async -> Bool {
    let deadline = now + limit
    while !condition() {
      guard now < deadline, !shouldStop else { return false }
      await run(for: .milliseconds(1))
    }
    return true
  }

  var shouldStop: Bool { options.stopsAtFirstFailure && hasFailures }

  /// Resumes the callers of `wait(atMost:until:)` whose condition is true.
  func wakeWaiters() {
    guard !waiters.isEmpty else { return }
    let shouldStop = shouldStop
    resumeWaiters { $0.condition(self) ? true : (shouldStop ? false : nil) }
  }

  private func resumeWaiters(_ result: (Waiter) -> Bool?) {
    waiters = waiters.filter { waiter in
      guard let result = result(waiter) else { return true }
      waiter.continuation.resume(returning: result)
      return false
    }
  }

  /// Stops every server, and cancels the RPCs that crashed servers were still waiting on.
  ///
  /// Call this before the simulation's body returns, because nothing can run after that.
  public func shutDown() {
    for machine in machines { machine.shutDown() }
    crashedTasks.end()
  }

  /// Records a violation of the host contract, at most once per server and kind.
  func recordMisuse(_ kind: HostMisuse.Kind, by server: ServerID) {
    guard !misuses.contains(where: { $0.server == server && $0.kind == kind }) else { return }
    let misuse = HostMisuse(server: server, kind: kind, time: now)
    misuses.append(misuse)
    record(Trace.Event(.misuse, server) { $0.text = misuse.summary })
    wakeWaiters()
  }

  /// Runs an invariant check, and adds any new violations to the trace.
  func checkInvariants(_ body: (inout InvariantChecker) -> Void) {
    guard options.checksInvariants else { return }
    let previousCount = invariants.violations.count
    invariants.time = now
    body(&invariants)
    guard invariants.violations.count > previousCount else { return }
    for (index, violation) in violations.enumerated().dropFirst(previousCount) {
      // The other invariants assume a run that has been safe so far, and would mislead.
      let isNews =
        violation.isSafetyProperty && !violations[..<index].contains { $0.name == violation.name }
      guard isNews || violation.time == violations[0].time else { continue }
      record(
        recorder?.event(for: violation)
          ?? Trace.Event(.invariantViolated, violation.servers.first) {
            $0.text = violation.summary
          })
    }
    wakeWaiters()
  }
}
