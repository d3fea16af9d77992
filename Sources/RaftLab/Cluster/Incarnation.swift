internal import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// One life of a server: from a start to a crash. What belongs to a life ends with it.
final class Incarnation: @unchecked Sendable {
  let machine: SimulatedMachine
  /// Holds the server. Set to nil when the life ends, since server and life refer to each other.
  var host: (any AnyHost)?
  private(set) var electionTimer: SimulatedTimer!
  private(set) var heartbeatTimer: SimulatedTimer!
  /// The server's files in this life; nil where its host saves for it.
  var folder: SimulatedFolder?
  /// Whether the server knows what it knew before: until then nothing is delivered.
  var isOpen = false
  /// The reader of the server's commits.
  let consumer = Consumer()
  /// The clients that wait here, by the numbers of their commands.
  var clients: [Int: Client] = [:]
  private let crashedTasks: CrashedTasks
  /// The server as last seen.
  var situation: Situation?
  /// The latest term in which the server took an AppendEntries for its leader's.
  var heard: Term?
  /// Until when the server votes for no other one, where there are leases.
  var promised: Duration
  private(set) var isOver = false
  private var isLookDue = false
  private var pending: [Int: Pending] = [:]

  struct Client {
    let command: Command
    let continuation: UnsafeContinuation<Submission, Never>
  }

  private struct Pending {
    let peer: ServerID
    let continuation: UnsafeContinuation<AnyMessage, any Error>
  }

  init(_ machine: SimulatedMachine) {
    self.machine = machine
    crashedTasks = machine.cluster.crashedTasks
    // It may have heard its leader just before it crashed.
    promised = machine.cluster.now + machine.cluster.options.promise
    electionTimer = SimulatedTimer(.election, of: self)
    heartbeatTimer = SimulatedTimer(.heartbeat, of: self)
  }

  var cluster: Cluster { machine.cluster }
  var id: ServerID { machine.id }

  /// What the server may rely on as a leader.
  var lease: Lease? {
    guard cluster.options.leases else { return nil }
    return Lease(duration: cluster.options.promise) { [simulation = cluster.simulation] in
      simulation.now
    }
  }

  var clock: ServerClock {
    ServerClock(minimumElectionTimeout: cluster.options.promise) {
      [simulation = cluster.simulation] in simulation.now
    }
  }

  func timer(_ kind: TimerKind) -> SimulatedTimer {
    kind == .election ? electionTimer : heartbeatTimer
  }

  func end() {
    isOver = true
    if let folder { crashedTasks.take(folder) }
    host = nil
    electionTimer = nil
    heartbeatTimer = nil
    crashedTasks.take(pending.sorted { $0.key < $1.key }.map(\.value.continuation))
    pending = [:]
    consumer.end()
    let unheard = clients.sorted { $0.key < $1.key }
    clients = [:]
    for (number, client) in unheard { tell(.crashed, to: client, number) }
  }

  /// Has the host look at the server once all jobs that are ready now have run: a conversation has
  /// just been given a reply, and will have called a rule with it by then.
  func lookSoon() {
    guard !isLookDue, !isOver else { return }
    isLookDue = true
    cluster.after(1) { [self] in
      isLookDue = false
      host?.look()
    }
  }

  /// Starts the conversation of a timer that has elapsed.
  func elapse(_ kind: TimerKind, generation: Int) {
    guard !isOver, machine.mayGoOn() else { return }
    if machine.isPaused {
      machine.hold { [self] in elapse(kind, generation: generation) }
    } else {
      host?.elapse(kind, generation: generation)
    }
  }
}

// MARK: - Conversations that wait for a reply

extension Incarnation {
  /// Waits for the reply to a request that has just left.
  func reply(to request: Int, from peer: ServerID) async throws -> AnyMessage {
    try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation { continuation in
        if isOver { return crashedTasks.take([continuation]) }
        if Task.isCancelled { return continuation.resume(throwing: CancellationError()) }
        pending[request] = Pending(peer: peer, continuation: continuation)
        cluster.after(cluster.options.replyDeadline.nanoseconds) { [self] in giveUp(request) }
      }
    } onCancel: {
      pending.removeValue(forKey: request)?.continuation.resume(throwing: CancellationError())
    }
  }

  /// Waits until the cluster ends: a server that has crashed gets no replies.
  func waitForTheEnd() async throws -> AnyMessage {
    try await withUnsafeThrowingContinuation { crashedTasks.take([$0]) }
  }

  /// Hands a reply to the conversation that waits for it.
  func answer(_ envelope: Envelope) {
    guard !isOver else { return machine.lose(envelope) }
    if machine.isPaused { return machine.hold { [self] in answer(envelope) } }
    guard let number = envelope.answers, let waiting = pending.removeValue(forKey: number) else {
      return cluster.record(.lost(envelope, .unawaited))
    }
    cluster.record(.delivered(envelope))
    waiting.continuation.resume(returning: envelope.message)
    lookSoon()
  }

  private func giveUp(_ request: Int) {
    guard !isOver, pending[request] != nil else { return }
    if machine.isPaused { return machine.hold { [self] in giveUp(request) } }
    guard let waiting = pending.removeValue(forKey: request) else { return }
    cluster.record(Trace.Event(.unreachable, id, peer: waiting.peer, number: request))
    waiting.continuation.resume(throwing: Unreachable(waiting.peer))
    lookSoon()
  }
}

/// Holds the conversations of servers that have crashed. They get no reply, and end with the
/// cluster.
final class CrashedTasks: @unchecked Sendable {
  private var waiting: [UnsafeContinuation<AnyMessage, any Error>] = []
  private var folders: [SimulatedFolder] = []
  private var hasEnded = false

  /// After the end, a conversation that still asks for more is never resumed.
  func take(_ continuations: [UnsafeContinuation<AnyMessage, any Error>]) {
    if !hasEnded { waiting.append(contentsOf: continuations) }
  }

  func take(_ folder: SimulatedFolder) {
    folder.end()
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
  private let life: Incarnation
  private(set) var generation = 0
  private var due: Int64?
  /// When this timer next looks whether it is due. One such look serves many restarts.
  private var lookAt = Int64.max

  init(_ kind: TimerKind, of life: Incarnation) {
    self.kind = kind
    self.life = life
  }

  func restart() {
    guard !life.isOver else { return }
    generation += 1
    let due = life.cluster.simulation.nanoseconds + life.cluster.period(of: kind)
    self.due = due
    life.cluster.record(.timer(.timerSet, kind, of: life.id, due: due))
    if due < lookAt { lookLater(at: due) }
  }

  func stop() {
    guard !life.isOver else { return }
    generation += 1
    due = nil
    life.cluster.record(.timer(.timerStopped, kind, of: life.id))
  }

  func fire() {
    guard !life.isOver else { return }
    generation += 1
    due = nil
    life.cluster.record(.timer(.timerFired, kind, of: life.id))
    life.elapse(kind, generation: generation)
  }

  /// Lets it elapse now, if it runs.
  func elapse() {
    if due != nil { fire() }
  }

  private func lookLater(at time: Int64) {
    lookAt = time
    life.cluster.after(time - life.cluster.simulation.nanoseconds) { [self, life] in
      // A later restart may have asked for an earlier look: then this one is of no more use.
      guard !life.isOver, lookAt == time else { return }
      lookAt = .max
      guard let due else { return }
      if due > life.cluster.simulation.nanoseconds { return lookLater(at: due) }
      self.due = nil
      life.elapse(kind, generation: generation)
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
      return Int64(range.lowerBound + timeouts.pick(from: range.count)) * 1_000_000
    }
  }
}
