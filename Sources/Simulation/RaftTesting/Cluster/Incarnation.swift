internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// One run of a server, from its start to its crash. Confined to the simulation's thread.
package final class Incarnation: @unchecked Sendable {
  package let machine: SimulatedMachine
  /// The server's host. Cleared by `end()` to break the reference cycle.
  package var host: (any AnySimulatedHost)?
  private(set) var electionTimer: SimulatedTimer!
  private(set) var heartbeatTimer: SimulatedTimer!
  /// The server's files, or nil if the host persists its state.
  package var folder: SimulatedFolder?
  /// Whether the server has recovered its state. No messages are delivered before then.
  package var isOpen = false
  let consumer = CommitConsumer()
  /// The waiting clients, keyed by submission number.
  var clients: [Int: WaitingClient] = [:]
  /// The submissions that the server hasn't answered, even if their clients have timed out.
  package var unansweredRequests: Set<Int> = []
  private let crashedTasks: CrashedTasks
  package var state: ServerState?
  /// The latest term in which the server accepted a request from a leader.
  var lastLeaderTerm: Term?
  /// The time until which the server withholds its vote, if leases are enabled.
  var leaseExpiration: Duration
  package private(set) var hasEnded = false
  private var isObservationScheduled = false
  private var pendingReplies: [Int: PendingReply] = [:]

  struct WaitingClient {
    let command: Command
    let continuation: UnsafeContinuation<SubmitResult, Never>
    /// The task that's running the server's `submit`.
    var task: Task<Void, Never>?
  }

  private struct PendingReply {
    let peer: ServerID
    let continuation: UnsafeContinuation<AnyMessage, any Error>
  }

  init(_ machine: SimulatedMachine) {
    self.machine = machine
    crashedTasks = machine.cluster.crashedTasks
    // Start with a full lease, in case the server heard from a leader just before it crashed.
    leaseExpiration = machine.cluster.now + machine.cluster.options.minElectionTimeout
    electionTimer = SimulatedTimer(.election, incarnation: self)
    heartbeatTimer = SimulatedTimer(.heartbeat, incarnation: self)
  }

  var cluster: Cluster { machine.cluster }
  var id: ServerID { machine.id }

  /// The lease that the server can rely on as leader.
  var lease: Lease? {
    guard cluster.options.usesLeases else { return nil }
    let simulation = cluster.simulation
    return Lease(duration: cluster.options.minElectionTimeout) { simulation.now }
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: cluster.options.minElectionTimeout) {
      [simulation = cluster.simulation] in simulation.now
    }
  }

  func timer(_ kind: TimerKind) -> SimulatedTimer {
    kind == .election ? electionTimer : heartbeatTimer
  }

  /// Starts a task on the server's behalf.
  @discardableResult
  func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
    RunLog.withLabel("\(id)") { cluster.simulation.spawn(body) }
  }

  func end() {
    hasEnded = true
    if let folder { crashedTasks.adopt(folder) }
    if let host { cluster.simulation.abandonPollers(on: host.anyServer) }
    host = nil
    electionTimer = nil
    heartbeatTimer = nil
    crashedTasks.adopt(pendingReplies.sorted { $0.key < $1.key }.map(\.value.continuation))
    pendingReplies = [:]
    consumer.stop()
    let waitingClients = clients.sorted { $0.key < $1.key }
    clients = [:]
    for (number, client) in waitingClients { respond(.crashed, to: client, requestID: number) }
  }

  /// Observes the server after all ready jobs have run, so that any reply has been handled.
  package func observeSoon() {
    guard !isObservationScheduled, !hasEnded else { return }
    isObservationScheduled = true
    cluster.after(1) { [self] in
      isObservationScheduled = false
      host?.scheduleObservation()
    }
  }

  /// Calls the server's method for a timer that has fired.
  func fireTimer(_ kind: TimerKind, generation: Int) {
    guard !hasEnded, machine.checkFloodLimit() else { return }
    if machine.isPaused {
      machine.deferUntilResumed { [self] in fireTimer(kind, generation: generation) }
    } else {
      host?.fireTimer(kind, generation: generation)
    }
  }
}

// MARK: - Outgoing RPCs

extension Incarnation {
  func waitForReply(to request: Int, from peer: ServerID) async throws -> AnyMessage {
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation { continuation in
        if hasEnded { return crashedTasks.adopt([continuation]) }
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        pendingReplies[request] = PendingReply(peer: peer, continuation: continuation)
        cluster.after(cluster.options.rpcTimeout.nanoseconds) { [self] in timeOut(request) }
      }
    } onCancel: {
      pendingReplies.removeValue(forKey: request)?.continuation.resume(
        throwing: CancellationError())
    }
  }

  /// Suspends until the cluster shuts down, since a crashed server gets no replies.
  func waitForShutdown() async throws -> AnyMessage {
    try await withUnsafeThrowingContinuation { crashedTasks.adopt([$0]) }
  }

  func deliverReply(_ envelope: Envelope) {
    guard !hasEnded else { return machine.drop(envelope) }
    if machine.isPaused { return machine.deferUntilResumed { [self] in deliverReply(envelope) } }
    guard let number = envelope.requestNumber,
      let waiting = pendingReplies.removeValue(forKey: number)
    else { return cluster.record(.lost(envelope, .unawaited)) }
    cluster.record(.delivered(envelope))
    waiting.continuation.resume(returning: envelope.message)
    observeSoon()
  }

  private func timeOut(_ request: Int) {
    guard !hasEnded, pendingReplies[request] != nil else { return }
    if machine.isPaused { return machine.deferUntilResumed { [self] in timeOut(request) } }
    guard let waiting = pendingReplies.removeValue(forKey: request) else { return }
    cluster.record(Trace.Event(.unreachable, id, peer: waiting.peer, number: request))
    waiting.continuation.resume(throwing: RPCTimeout(waiting.peer))
    observeSoon()
  }
}

/// Holds the suspended RPCs and disk operations of crashed servers until the cluster shuts down.
///
/// Confined to the simulation's thread.
final class CrashedTasks: @unchecked Sendable {
  private var suspendedRPCs: [UnsafeContinuation<AnyMessage, any Error>] = []
  private var folders: [SimulatedFolder] = []
  private var hasEnded = false

  /// Takes ownership of suspended RPCs. RPCs that start after shutdown are never resumed.
  func adopt(_ continuations: [UnsafeContinuation<AnyMessage, any Error>]) {
    if !hasEnded { suspendedRPCs.append(contentsOf: continuations) }
  }

  func adopt(_ folder: SimulatedFolder) {
    folder.halt()
    folders.append(folder)
  }

  func end() {
    hasEnded = true
    for folder in folders { folder.release() }
    folders = []
    for continuation in suspendedRPCs { continuation.resume(throwing: CancellationError()) }
    suspendedRPCs = []
  }
}

/// A timer that belongs to one incarnation. Confined to the simulation's thread.
///
/// Restarting, stopping or firing the timer starts a new generation. A timeout is delivered only if
/// its generation is still current when it reaches the server's actor.
final class SimulatedTimer: RestartableTimer, @unchecked Sendable {
  private let kind: TimerKind
  private let incarnation: Incarnation
  private(set) var generation = 0
  private var due: Int64?
  /// When the timer next checks its deadline. Most `restart()` calls reuse this wake-up.
  private var nextWakeUp = Int64.max

  private var cluster: Cluster { incarnation.cluster }

  init(_ kind: TimerKind, incarnation: Incarnation) {
    self.kind = kind
    self.incarnation = incarnation
  }

  func restart() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    let due = cluster.simulation.nanoseconds + cluster.nextTimeout(for: kind)
    self.due = due
    cluster.record(.timer(.timerSet, kind, server: incarnation.id, due: due))
    if due < nextWakeUp { scheduleWakeUp(at: due) }
  }

  func stop() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    due = nil
    cluster.record(.timer(.timerStopped, kind, server: incarnation.id))
  }

  func fire() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    due = nil
    cluster.record(.timer(.timerFiredManually, kind, server: incarnation.id))
    incarnation.fireTimer(kind, generation: generation)
  }

  func fireIfRunning() {
    if due != nil { fire() }
  }

  private func scheduleWakeUp(at time: Int64) {
    nextWakeUp = time
    cluster.after(time - cluster.simulation.nanoseconds) { [self] in
      // Ignore this wake-up if `restart()` has since replaced it with an earlier one.
      guard !incarnation.hasEnded, nextWakeUp == time else { return }
      nextWakeUp = .max
      guard let due else { return }
      if due > cluster.simulation.nanoseconds { return scheduleWakeUp(at: due) }
      self.due = nil
      incarnation.fireTimer(kind, generation: generation)
    }
  }
}

extension Cluster {
  /// Returns the duration for a timer that's being restarted, in nanoseconds.
  fileprivate func nextTimeout(for kind: TimerKind) -> Int64 {
    switch kind {
    case .heartbeat: options.heartbeatInterval.nanoseconds
    case .election: Int64(timeoutRNG.int(in: options.electionTimeout)) * 1_000_000
    }
  }
}
