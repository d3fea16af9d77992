public import Contracts
public import Raft
public import Simulator
public import Tracing

/// One to five servers, each with its host, on a network that misbehaves as asked, in virtual time.
///
/// Everything that chance decides is drawn from `seed` here and from the simulation's schedule, so
/// that the two numbers replay a run. Confined to the simulation's thread, like the simulation.
///
/// A host visits its server, and in that one visit calls the rule, saves, and puts the reply on the
/// wire. A request leaves a conversation through `send`, which visits the server once more to save
/// before the message is on the wire. So other tasks may run between the decision to send and the
/// sending, as on a machine whose disk takes its time. Between two statements of a rule no other
/// task runs, and no interleaving is added where `send` does not wait anyway.
public final class Cluster: @unchecked Sendable {
  public let options: ClusterOptions
  let seed: UInt64
  /// S1, S2, … in order.
  public let servers: [ServerID]
  /// Those of them with which the cluster began.
  let initialMembers: [ServerID]
  public let quorum: Quorum

  let simulation: Simulation
  var machines: [SimulatedMachine] = []
  var network: NetworkModel
  var timeoutRNG: SeededGenerator
  var invariants: InvariantChecker
  private let recorder: ClusterRecorder?
  private var waiters: [Waiter] = []
  private var waitCount = 0
  var submissionCount = 0
  let crashedTasks = CrashedTasks()
  /// How often a server has lost its power.
  var powerFailureCount = 0

  /// What servers did to their hosts that they must not do.
  public internal(set) var misuses: [HostMisuse] = []
  /// What its clients asked and were answered, once they have stopped.
  public internal(set) var clientHistory = ClientHistory()
  /// What the cluster's liveness is judged by.
  public internal(set) var liveness = Liveness()

  /// Starts the servers, all of them as followers. They may be of different types.
  public init(
    _ members: [any RaftServer.Type], in simulation: Simulation, seed: UInt64,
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
    let disks = options.disks.prefix(members.count)
    let empty = Array(repeating: PersistentState(), count: members.count - disks.count)
    machines = zip(zip(servers, members), disks + empty).map {
      SimulatedMachine($0.0, $0.1, $1, in: self)
    }
    for machine in machines { machine.start() }
  }

  public var now: Duration { simulation.now }
  /// The events kept, in order.
  public var events: [Trace.Event] { recorder?.events ?? [] }
  /// The invariants found broken, in order.
  public var violations: [InvariantViolation] { invariants.violations }
  public var hasFailures: Bool { !invariants.violations.isEmpty || !misuses.isEmpty }

  /// A server as last seen; nil while it is down.
  public func state(of id: ServerID) -> ServerState? { machine(id)?.incarnation?.state }

  /// What the server's host has saved.
  public func disk(of id: ServerID) -> PersistentState? { machine(id)?.disk }

  /// How far the consumer of a server's commits has come in this life; nil while it is down.
  public func lastApplied(by id: ServerID) -> LogIndex? {
    machine(id)?.incarnation?.consumer.lastApplied
  }

  /// How far entries are committed, whether or not a server knows it yet: on a majority of disks.
  /// Known while invariants are checked.
  public var commitIndex: LogIndex { invariants.commits.index }

  /// Whether the entry of this index and term is committed, be it in a log or in a snapshot.
  public func hasCommitted(_ index: LogIndex, of term: Term) -> Bool {
    invariants.commits.contains(index, term: term)
  }

  /// The server itself in its present life; nil while it is down.
  public func server(_ id: ServerID) -> (any RaftServer)? {
    machine(id)?.incarnation?.host?.anyServer
  }

  func machine(_ id: ServerID) -> SimulatedMachine? {
    id.number >= 1 && id.number <= machines.count ? machines[id.number - 1] : nil
  }

  func record(_ event: @autoclosure () -> Trace.Event?) {
    recorder?.time = simulation.nanoseconds
    recorder?.add(event())
  }

  /// Calls `body` in virtual time; not at all when the simulation ends before.
  func after(_ delay: Int64, _ body: @escaping () -> Void) {
    simulation.wake(at: simulation.nanoseconds + delay) { isCancelled in
      if !isCancelled { body() }
    }
  }

  @discardableResult
  func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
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

  /// Lets virtual time pass; less where the options say to stop at the first finding.
  public func run(for duration: Duration) async {
    await wait(atMost: duration) { _ in false }
  }

  /// Lets time pass until `condition` holds, and says whether it came to hold within the limit.
  ///
  /// The condition is tested whenever a server's term, role or commitIndex, the agreement, or a
  /// fault has changed something, and when a commit has been read.
  @discardableResult
  public func wait(
    atMost limit: Duration, until condition: @escaping @Sendable (Cluster) -> Bool
  ) async -> Bool {
    if condition(self) { return true }
    if shouldStop { return false }
    return await withUnsafeContinuation { continuation in
      waitCount += 1
      let number = waitCount
      waiters.append(
        Waiter(number: number, condition: condition, continuation: continuation))
      simulation.wake(at: simulation.nanoseconds + limit.nanoseconds) { _ in
        self.resumeWaiters { $0.number == number ? false : nil }
      }
    }
  }

  var shouldStop: Bool { options.stopsAtFirstFailure && hasFailures }

  /// Resumes the callers of `wait(atMost:until:)` whose condition holds by now.
  func wakeWaiters() {
    guard !waiters.isEmpty else { return }
    let mustStop = shouldStop
    resumeWaiters { $0.condition(self) ? true : (mustStop ? false : nil) }
  }

  private func resumeWaiters(_ verdict: (Waiter) -> Bool?) {
    var left: [Waiter] = []
    for waiter in waiters {
      if let verdict = verdict(waiter) {
        waiter.continuation.resume(returning: verdict)
      } else {
        left.append(waiter)
      }
    }
    waiters = left
  }

  /// Puts every server down for good, and lets conversations end that a crash left hanging.
  ///
  /// To be called before the simulation's body returns: afterwards nothing runs here any more.
  public func shutDown() {
    for machine in machines { machine.shutDown() }
    crashedTasks.end()
  }

  /// Notes a misuse once per server and kind.
  func recordMisuse(_ kind: HostMisuse.Kind, by server: ServerID) {
    guard !misuses.contains(where: { $0.server == server && $0.kind == kind }) else { return }
    let misuse = HostMisuse(server: server, kind: kind, time: now)
    misuses.append(misuse)
    record(Trace.Event(.misuse, server) { $0.sentence = misuse.summary })
    wakeWaiters()
  }

  /// Has the invariants look at something, and notes what they found.
  func checkInvariants(_ look: (inout InvariantChecker) -> Void) {
    guard options.checksInvariants else { return }
    let known = invariants.violations.count
    invariants.time = now
    look(&invariants)
    guard invariants.violations.count > known else { return }
    for broken in invariants.violations[known...] { record(recorder?.event(of: broken)) }
    wakeWaiters()
  }
}
