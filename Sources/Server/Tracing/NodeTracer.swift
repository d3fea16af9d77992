internal import Contracts
internal import Platform
internal import Raft
internal import Synchronization
internal import Tracing

/// Records a server's events in the simulator's trace format and logs its role changes.
final class NodeTracer: Sendable {
  private struct State {
    var lastReport: ServerReport
    /// The ID of the last message delivered, or nil if a timer or command has run since then.
    var lastMessageID: Int?
    var durableState: Trace.State
    var clientCount = 0
    var receivedSnapshots = ReceivedSnapshots()
  }

  private let id: ServerID
  private let file: TraceFile?
  private let roleLogger: RoleChangeLogger?
  private let initialConfiguration: [ServerID]
  private let trackedState: Mutex<State>
  /// Caps the `applied` events per `observe` call, since a restart reapplies the whole log.
  private static let maxAppliedEvents = 1_000

  /// Starts the server's trace, or returns nil if both tracing and role logging are off.
  init?(
    _ settings: NodeSettings, chapter: Int, log: @escaping @Sendable (String) -> Void
  ) throws(StorageError) {
    guard settings.trace != nil || settings.logsRoleChanges else { return nil }
    id = settings.id
    initialConfiguration = settings.initialConfiguration
    roleLogger = settings.logsRoleChanges ? RoleChangeLogger(server: settings.id, log: log) : nil
    if let trace = settings.trace {
      let header = Trace.Header(
        chapter: chapter, servers: settings.servers.count, seed: nil, scenario: "\(settings.id)")
      file = try TraceFile(
        trace.file, server: settings.id, header: header,
        startTime: trace.start ?? MonotonicClock.nanoseconds)
    } else {
      file = nil
    }
    let report = ServerReport(persistent: PersistentState())
    trackedState = Mutex(State(lastReport: report, durableState: Trace.State(report.persistent)))
  }

  /// Records that the server has started, along with the state that it recovered.
  func begin(with report: ServerReport) {
    guard file != nil else { return }
    trackedState.withLock { current in
      current.lastReport = report
      current.durableState = Trace.State(report.persistent)
    }
    add(.started(id, report, initialConfiguration: initialConfiguration))
  }

  /// Adds an event to the trace file, if there is one, with the current time.
  private func add(_ event: @autoclosure () -> Trace.Event) { file?.add { event().at($0) } }

  private func setLastMessageID(_ id: Int?) { trackedState.withLock { $0.lastMessageID = id } }

  /// A request that a handler has just processed, and its reply.
  struct HandledRequest {
    let request: AnyMessage
    let reply: AnyMessage
    let peer: ServerID
    let messageID: Int
  }

  /// Records the changes since the last observation. Call this method on the server's actor.
  ///
  /// The changes are attributed to `call`, or to the server's `async` methods if `call` is nil.
  func observe(_ report: ServerReport, after call: HandledRequest? = nil) {
    roleLogger?.observe(report)
    guard file != nil else { return }
    let previousReport = trackedState.withLock { exchange(&$0.lastReport, with: report) }
    var event = Trace.Event.changed(
      id, handler: call?.request.kind.request, from: previousReport, to: report)
    trackedState.withLock { current in
      event.installedSnapshotIndex = current.receivedSnapshots.process(event)?.lastIncludedIndex
      event.number = call?.messageID ?? current.lastMessageID
    }
    guard call != nil || event.after != nil || event.log != nil else { return }
    (event.peer, event.message) = (call?.peer, call.map { Trace.Message($0.reply.base) })
    add(event)
    if let change = Trace.Event.roleChange(id, from: previousReport, to: report) { add(change) }
    traceApplied(report, since: previousReport)
  }

  private func traceApplied(_ report: ServerReport, since previousReport: ServerReport) {
    let (oldIndex, newIndex) = (previousReport.lastApplied.number, report.lastApplied.number)
    guard newIndex > oldIndex else { return }
    for index in max(oldIndex, newIndex - Self.maxAppliedEvents) + 1...newIndex {
      // The entry may have been compacted, or may have arrived in a snapshot.
      let index = LogIndex(index)
      guard let entry = report.log[index] ?? previousReport.log[index] else { continue }
      add(.applied(id, entry.command, at: index))
    }
  }

  func recordSave(_ state: PersistentState) {
    let current = Trace.State(state)
    if trackedState.withLock({ exchange(&$0.durableState, with: current) }) != current {
      add(.saved(id, state))
    }
  }

  func recordTimer(_ kind: Trace.Kind, _ timer: TimerKind, dueIn period: Int64? = nil) {
    if kind == .timerExpired { setLastMessageID(nil) }
    file?.add { time in .timer(kind, timer, server: id, due: period.map { time + $0 }).at(time) }
  }

  /// Records a submitted command and returns a new ID for its client.
  func recordSubmission(_ command: Command) -> Int {
    let client = trackedState.withLock { current in
      current.clientCount += 1
      current.lastMessageID = nil
      return current.clientCount
    }
    add(.submitted(id, command, number: client))
    return client
  }

  func recordOutcome(_ command: Command, _ outcome: Outcome, client: Int) {
    add(.answered(id, command, outcome, number: client))
  }

  /// Records an outgoing message. If the message couldn't be sent, records the loss too.
  func recordSend(
    _ message: AnyMessage, _ messageID: Int, to peer: ServerID, inReplyTo request: Int?,
    _ loss: LossReason?
  ) {
    add(.sent(message, messageID, from: id, to: peer, inReplyTo: request))
    if let loss { recordLoss(messageID, from: id, to: peer, loss) }
  }

  func recordLoss(_ messageID: Int, from: ServerID, to: ServerID, _ loss: LossReason) {
    add(.lost(messageID, from: from, to: to, loss))
  }

  func recordTimeout(_ messageID: Int, peer: ServerID) {
    add(Trace.Event(.unreachable, id, peer: peer, number: messageID) { _ in })
  }

  /// Records an incoming message with its contents, in case the sender dies before tracing it.
  func recordDelivery(
    _ message: AnyMessage, _ messageID: Int, from peer: ServerID, inReplyTo request: Int? = nil
  ) {
    guard file != nil else { return }
    setLastMessageID(messageID)
    let event = Trace.Event(.delivered, id, peer: peer, number: messageID) {
      ($0.message, $0.inReplyTo) = (Trace.Message(message.base), request)
    }
    trackedState.withLock { _ = $0.receivedSnapshots.process(event) }
    add(event)
  }
}
