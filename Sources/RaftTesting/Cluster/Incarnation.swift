internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// One life of a server: from a start to a crash. What belongs to a life ends with it.
final class Incarnation: @unchecked Sendable {
  let machine: SimulatedMachine
  /// Holds the server. Set to nil when the life ends, since server and life refer to each other.
  var host: (any AnySimulatedHost)?
  private(set) var electionTimer: SimulatedTimer!
  private(set) var heartbeatTimer: SimulatedTimer!
  /// The server's files in this life; nil where its host saves for it.
  var folder: SimulatedFolder?
  /// Whether the server knows what it knew before: until then nothing is delivered.
  var isOpen = false
  /// The reader of the server's commits.
  let consumer = CommitConsumer()
  /// The clients that wait here, by the numbers of their commands.
  var clients: [Int: WaitingClient] = [:]
  private let crashedTasks: CrashedTasks
  /// The server as last seen.
  var state: ServerState?
  /// The latest term in which the server took an AppendEntries for its leader's.
  var lastLeaderTerm: Term?
  /// Until when the server votes for no other one, where there are leases.
  var leaseExpiration: Duration
  private(set) var hasEnded = false
  private var isObservationScheduled = false
  private var pending: [Int: PendingReply] = [:]

  struct WaitingClient {
    let command: Command
    let continuation: UnsafeContinuation<SubmitResult, Never>
  }

  private struct PendingReply {
    let peer: ServerID
    let continuation: UnsafeContinuation<AnyMessage, any Error>
  }

  init(_ machine: SimulatedMachine) {
    self.machine = machine
    crashedTasks = machine.cluster.crashedTasks
    // It may have heard its leader just before it crashed.
    leaseExpiration = machine.cluster.now + machine.cluster.options.minElectionTimeout
    electionTimer = SimulatedTimer(.election, of: self)
    heartbeatTimer = SimulatedTimer(.heartbeat, of: self)
  }

  var cluster: Cluster { machine.cluster }
  var id: ServerID { machine.id }

  /// What the server may rely on as a leader.
  var lease: Lease? {
    guard cluster.options.usesLeases else { return nil }
    return Lease(duration: cluster.options.minElectionTimeout) {
      [simulation = cluster.simulation] in
      simulation.now
    }
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: cluster.options.minElectionTimeout) {
      [simulation = cluster.simulation] in simulation.now
    }
  }

  func timer(_ kind: TimerKind) -> SimulatedTimer {
    kind == .election ? electionTimer : heartbeatTimer
  }

  func end() {
    hasEnded = true
    if let folder { crashedTasks.adopt(folder) }
    host = nil
    electionTimer = nil
    heartbeatTimer = nil
    crashedTasks.adopt(pending.sorted { $0.key < $1.key }.map(\.value.continuation))
    pending = [:]
    consumer.stop()
    let unheard = clients.sorted { $0.key < $1.key }
    clients = [:]
    for (number, client) in unheard { respond(.crashed, to: client, number) }
  }

  /// Has the host look at the server once all jobs that are ready now have run: a conversation has
  /// just been given a reply, and will have called a rule with it by then.
  func observeSoon() {
    guard !isObservationScheduled, !hasEnded else { return }
    isObservationScheduled = true
    cluster.after(1) { [self] in
      isObservationScheduled = false
      host?.scheduleObservation()
    }
  }

  /// Starts the conversation of a timer that has elapsed.
  func fireTimer(_ kind: TimerKind, generation: Int) {
    guard !hasEnded, machine.checkFloodLimit() else { return }
    if machine.isPaused {
      machine.deferUntilResumed { [self] in fireTimer(kind, generation: generation) }
    } else {
      host?.fireTimer(kind, generation: generation)
    }
  }
}

// MARK: - Conversations that wait for a reply

extension Incarnation {
  /// Waits for the reply to a request that has just left.
  func reply(to request: Int, from peer: ServerID) async throws -> AnyMessage {
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation { continuation in
        if hasEnded { return crashedTasks.adopt([continuation]) }
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        pending[request] = PendingReply(peer: peer, continuation: continuation)
        cluster.after(cluster.options.rpcTimeout.nanoseconds) { [self] in timeOut(request) }
      }
    } onCancel: {
      pending.removeValue(forKey: request)?.continuation.resume(throwing: CancellationError())
    }
  }

  /// Waits until the cluster ends: a server that has crashed gets no replies.
  func waitForShutdown() async throws -> AnyMessage {
    try await withUnsafeThrowingContinuation { crashedTasks.adopt([$0]) }
  }

  /// Hands a reply to the conversation that waits for it.
  func deliverReply(_ envelope: Envelope) {
    guard !hasEnded else { return machine.drop(envelope) }
    if machine.isPaused { return machine.deferUntilResumed { [self] in deliverReply(envelope) } }
    guard let number = envelope.requestNumber, let waiting = pending.removeValue(forKey: number)
    else {
      return cluster.record(.lost(envelope, .unawaited))
    }
    cluster.record(.delivered(envelope))
    waiting.continuation.resume(returning: envelope.message)
    observeSoon()
  }

  private func timeOut(_ request: Int) {
    guard !hasEnded, pending[request] != nil else { return }
    if machine.isPaused { return machine.deferUntilResumed { [self] in timeOut(request) } }
    guard let waiting = pending.removeValue(forKey: request) else { return }
    cluster.record(Trace.Event(.unreachable, id, peer: waiting.peer, number: request))
    waiting.continuation.resume(throwing: Unreachable(waiting.peer))
    observeSoon()
  }
}

/// Holds the conversations of servers that have crashed. They get no reply, and end with the
/// cluster.
final class CrashedTasks: @unchecked Sendable {
  private var waiting: [UnsafeContinuation<AnyMessage, any Error>] = []
  private var folders: [SimulatedFolder] = []
  private var hasEnded = false

  /// After the end, a conversation that still asks for more is never resumed.
  func adopt(_ continuations: [UnsafeContinuation<AnyMessage, any Error>]) {
    if !hasEnded { waiting.append(contentsOf: continuations) }
  }

  func adopt(_ folder: SimulatedFolder) {
    folder.halt()
    folders.append(folder)
  }

  func end() {
    hasEnded = true
    for folder in folders { folder.release() }
    folders = []
    for continuation in waiting { continuation.resume(throwing: CancellationError()) }
    waiting = []
  }
}

/// A timer of a server's life.
///
/// Each restart, stop and expiry begins a new generation; an expiry counts only if its generation
/// is still the present one when the server is visited to deliver it.
final class SimulatedTimer: RestartableTimer, @unchecked Sendable {
  private let kind: TimerKind
  private let incarnation: Incarnation
  private(set) var generation = 0
  private var due: Int64?
  /// When this timer next looks whether it is due. One such look serves many restarts.
  private var nextWakeUp = Int64.max

  init(_ kind: TimerKind, of life: Incarnation) {
    self.kind = kind
    self.incarnation = life
  }

  func restart() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    let due = incarnation.cluster.simulation.nanoseconds + incarnation.cluster.period(of: kind)
    self.due = due
    incarnation.cluster.record(.timer(.timerSet, kind, of: incarnation.id, due: due))
    if due < nextWakeUp { scheduleWakeUp(at: due) }
  }

  func stop() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    due = nil
    incarnation.cluster.record(.timer(.timerStopped, kind, of: incarnation.id))
  }

  func fire() {
    guard !incarnation.hasEnded else { return }
    generation += 1
    due = nil
    incarnation.cluster.record(.timer(.timerFired, kind, of: incarnation.id))
    incarnation.fireTimer(kind, generation: generation)
  }

  /// Lets it elapse now, if it runs.
  func fireIfRunning() {
    if due != nil { fire() }
  }

  private func scheduleWakeUp(at time: Int64) {
    nextWakeUp = time
    incarnation.cluster.after(time - incarnation.cluster.simulation.nanoseconds) {
      [self, incarnation] in
      // A later restart may have asked for an earlier look: then this one is of no more use.
      guard !incarnation.hasEnded, nextWakeUp == time else { return }
      nextWakeUp = .max
      guard let due else { return }
      if due > incarnation.cluster.simulation.nanoseconds { return scheduleWakeUp(at: due) }
      self.due = nil
      incarnation.fireTimer(kind, generation: generation)
    }
  }
}

extension Cluster {
  /// How long a timer runs that is restarted now, in nanoseconds.
  fileprivate func period(of kind: TimerKind) -> Int64 {
    switch kind {
    case .heartbeat:
      return options.heartbeatInterval.nanoseconds
    case .election:
      let range = options.electionTimeout
      return Int64(range.lowerBound + timeoutRNG.pick(from: range.count)) * 1_000_000
    }
  }
}
