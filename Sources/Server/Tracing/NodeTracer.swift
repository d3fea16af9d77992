internal import Contracts
internal import Raft
internal import Synchronization
internal import Tracing

/// Writes down what happens on a node, in the same way as the simulator does, and tells a person of
/// its server's roles: one of the two, or both. From any thread.
final class NodeTracer: Sendable {
  private struct State {
    /// The server as it was seen last.
    var report: ServerReport
    /// The number of the message that it was given last; nil for a timer or a command.
    var lastMessageID: Int?
    /// What the disk holds.
    var saved: Trace.State
    var clientCount = 0
    var received = ReceivedSnapshots()
  }

  private let id: ServerID
  private let file: TraceFile?
  private let roleLogger: RoleChangeLogger?
  private let tracked: Mutex<State>
  /// Of the entries that are applied at once, only the last ones are written: a server that starts
  /// again applies its whole log.
  private static let maxAppliedEvents = 1_000

  init(_ file: TraceFile?, _ teller: RoleChangeLogger?, of id: ServerID) {
    self.id = id
    self.file = file
    self.roleLogger = teller
    let report = ServerReport(persistent: PersistentState())
    tracked = Mutex(State(report: report, saved: Trace.State(report.persistent)))
  }

  /// Begins the trace of a life, which begins with what was saved.
  func begin(with report: ServerReport) {
    guard file != nil else { return }
    tracked.withLock { memory in
      memory.report = report
      memory.saved = Trace.State(report.persistent)
    }
    add(.started(id, report))
  }

  private func add(_ event: @autoclosure () -> Trace.Event) { file?.add { event().at($0) } }

  private func setLastMessageID(_ number: Int?) { tracked.withLock { $0.lastMessageID = number } }

  // MARK: - What the server does

  /// A rule that the host has called for a message.
  struct HandledRequest {
    let request: AnyMessage
    let reply: AnyMessage
    let peer: ServerID
    /// The message's.
    let number: Int
  }

  /// Writes what has changed since the server was seen last: by the call, if there was one, or else
  /// by its own conversations. In a visit to the server.
  func observe(_ now: ServerReport, after call: HandledRequest? = nil) {
    roleLogger?.observe(now)
    guard file != nil else { return }
    let before = tracked.withLock { exchange(&$0.report, with: now) }
    var event = Trace.Event.changed(id, by: call?.request.kind.request, from: before, to: now)
    tracked.withLock { memory in
      event.installed = memory.received.process(event)?.lastIncludedIndex
      event.number = call?.number ?? memory.lastMessageID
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
      // The entry may be in a snapshot by now, or may have come in one.
      let index = LogIndex(index)
      guard let entry = now.log[index] ?? before.log[index] else { continue }
      add(.applied(id, entry.command, at: index))
    }
  }

  func saved(_ state: PersistentState) {
    let now = Trace.State(state)
    let isNew = tracked.withLock { memory in
      defer { memory.saved = now }
      return memory.saved != now
    }
    if isNew { add(.saved(id, state)) }
  }

  // MARK: - Timers

  func timer(_ kind: Trace.Kind, _ timer: TimerKind, dueIn period: Int64? = nil) {
    if kind == .timerElapsed { setLastMessageID(nil) }
    file?.add { time in .timer(kind, timer, of: id, due: period.map { time + $0 }).at(time) }
  }

  // MARK: - Clients

  /// Writes that a client hands over a command, and gives that client a number.
  func submitted(_ command: Command) -> Int {
    let client = tracked.withLock { memory in
      memory.clientCount += 1
      memory.lastMessageID = nil
      return memory.clientCount
    }
    add(.submitted(id, command, number: client))
    return client
  }

  func answered(_ command: Command, _ outcome: Outcome, to client: Int) {
    add(.answered(id, command, outcome, number: client))
  }

  // MARK: - Messages

  /// A message leaves, or is lost at once.
  ///
  /// - Parameter question: the number of the request that it answers.
  func sent(
    _ message: AnyMessage, _ number: Int, to peer: ServerID, answers question: Int? = nil,
    _ loss: LossReason?
  ) {
    add(.sent(message, number, from: id, to: peer, answering: question))
    if let loss { lost(number, from: id, to: peer, loss) }
  }

  /// A message is lost on its way between two servers, of which this is one.
  func lost(_ number: Int, from sender: ServerID, to receiver: ServerID, _ loss: LossReason) {
    add(.lost(number, from: sender, to: receiver, loss))
  }

  /// No reply to a request came in time.
  func timedOut(_ number: Int, to peer: ServerID) {
    add(Trace.Event(.unreachable, id, peer: peer, number: number) { _ in })
  }

  /// A message arrives. The event has the whole message, since its sender may be killed before it
  /// has written that it sent it.
  func delivered(
    _ message: AnyMessage, _ number: Int, from peer: ServerID, answers question: Int? = nil
  ) {
    guard file != nil else { return }
    setLastMessageID(number)
    let event = Trace.Event(.delivered, id, peer: peer, number: number) {
      ($0.message, $0.answers) = (Trace.Message(message.base), question)
    }
    tracked.withLock { _ = $0.received.process(event) }
    add(event)
  }
}
