internal import Contracts
internal import Raft
internal import Synchronization
internal import Tracing

/// Records a server's events in the simulator's trace format, logs its role changes, or both.
final class NodeTracer: Sendable {
  private struct State {
    /// The most recently observed report.
    var report: ServerReport
    /// The last message delivered to the server, or nil if a timer or command came after it.
    var lastMessageID: Int?
    /// The durable state.
    var saved: Trace.State
    var clientCount = 0
    var received = ReceivedSnapshots()
  }

  private let id: ServerID
  private let file: TraceFile?
  private let roleLogger: RoleChangeLogger?
  private let tracked: Mutex<State>
  /// The limit on `applied` events per observation, since a restart reapplies the whole log.
  private static let maxAppliedEvents = 1_000

  init(_ file: TraceFile?, _ roleLogger: RoleChangeLogger?, of id: ServerID) {
    self.id = id
    self.file = file
    self.roleLogger = roleLogger
    let report = ServerReport(persistent: PersistentState())
    tracked = Mutex(State(report: report, saved: Trace.State(report.persistent)))
  }

  /// Records the start of an incarnation and the state that it recovered.
  func begin(with report: ServerReport) {
    guard file != nil else { return }
    tracked.withLock { current in
      current.report = report
      current.saved = Trace.State(report.persistent)
    }
    add(.started(id, report))
  }

  private func add(_ event: @autoclosure () -> Trace.Event) { file?.add { event().at($0) } }

  private func setLastMessageID(_ number: Int?) { tracked.withLock { $0.lastMessageID = number } }

  // MARK: - State changes

  /// A request that a handler has just processed, and its reply.
  struct HandledRequest {
    let request: AnyMessage
    let reply: AnyMessage
    let peer: ServerID
    /// The request's message ID.
    let number: Int
  }

  /// Records what has changed since the last observation. Call it while isolated to the server.
  ///
  /// The changes are attributed to `call`, or else to the server's own `async` methods.
  func observe(_ now: ServerReport, after call: HandledRequest? = nil) {
    roleLogger?.observe(now)
    guard file != nil else { return }
    let before = tracked.withLock { exchange(&$0.report, with: now) }
    var event = Trace.Event.changed(id, by: call?.request.kind.request, from: before, to: now)
    tracked.withLock { current in
      event.installedSnapshotIndex = current.received.process(event)?.lastIncludedIndex
      event.number = call?.number ?? current.lastMessageID
    }
    guard call != nil || event.after != nil || event.log != nil else { return }
    (event.peer, event.message) = (call?.peer, call.map { Trace.Message($0.reply.base) })
    add(event)
    if let role = Trace.Event.role(id, from: before, to: now) { add(role) }
    traceApplied(now, since: before)
  }

  private func traceApplied(_ now: ServerReport, since before: ServerReport) {
    let (old, applied) = (before.lastApplied.number, now.lastApplied.number)
    guard applied > old else { return }
    for index in max(old, applied - Self.maxAppliedEvents) + 1...applied {
      // The entry may have been compacted, or may have arrived in a snapshot.
      let index = LogIndex(index)
      guard let entry = now.log[index] ?? before.log[index] else { continue }
      add(.applied(id, entry.command, at: index))
    }
  }

  func saved(_ state: PersistentState) {
    let now = Trace.State(state)
    if tracked.withLock({ exchange(&$0.saved, with: now) }) != now { add(.saved(id, state)) }
  }

  // MARK: - Timers and clients

  func timer(_ kind: Trace.Kind, _ timer: TimerKind, dueIn period: Int64? = nil) {
    if kind == .timerElapsed { setLastMessageID(nil) }
    file?.add { time in .timer(kind, timer, of: id, due: period.map { time + $0 }).at(time) }
  }

  /// Records a submitted command and returns a new ID for its client.
  func submitted(_ command: Command) -> Int {
    let client = tracked.withLock { current in
      current.clientCount += 1
      current.lastMessageID = nil
      return current.clientCount
    }
    add(.submitted(id, command, number: client))
    return client
  }

  func answered(_ command: Command, _ outcome: Outcome, to client: Int) {
    add(.answered(id, command, outcome, number: client))
  }

  // MARK: - Messages

  /// Records an outgoing message, and its loss if it couldn't be sent.
  func sent(
    _ message: AnyMessage, _ number: Int, to peer: ServerID, inReplyTo request: Int? = nil,
    _ loss: LossReason?
  ) {
    add(.sent(message, number, from: id, to: peer, answering: request))
    if let loss { lost(number, from: id, to: peer, loss) }
  }

  func lost(_ number: Int, from sender: ServerID, to receiver: ServerID, _ loss: LossReason) {
    add(.lost(number, from: sender, to: receiver, loss))
  }

  func timedOut(_ number: Int, to peer: ServerID) {
    add(Trace.Event(.unreachable, id, peer: peer, number: number) { _ in })
  }

  /// Records an incoming message in full, since its sender may be killed before tracing it.
  func delivered(
    _ message: AnyMessage, _ number: Int, from peer: ServerID, inReplyTo request: Int? = nil
  ) {
    guard file != nil else { return }
    setLastMessageID(number)
    let event = Trace.Event(.delivered, id, peer: peer, number: number) {
      ($0.message, $0.inReplyTo) = (Trace.Message(message.base), request)
    }
    tracked.withLock { _ = $0.received.process(event) }
    add(event)
  }
}
