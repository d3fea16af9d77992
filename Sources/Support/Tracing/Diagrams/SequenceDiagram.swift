internal import Contracts
internal import Raft

/// A sequence diagram of a run, with time flowing down and one lane per server.
///
/// To fit in a terminal, each message takes one row, at the time it's delivered or lost. Heartbeats
/// that change nothing are omitted, as are repeated losses of a snapshot. A long series of omitted
/// messages is replaced by a count, and so are the repetitive stretches of a long diagram.
public struct SequenceDiagram: Hashable, Codable, Sendable {
  /// The number of rows, including earlier rows that were dropped from `rows`.
  public private(set) var total: Int
  public private(set) var rows: [Row]
  /// Whether each message is shown with the number that `simulate --drop` accepts.
  private(set) var showsMessageNumbers: Bool

  public struct Row: Hashable, Codable, Sendable {
    let time: Int64
    /// The state of each server, starting with S1.
    let lanes: [LaneState]
    let content: Content
    /// The message's number in the run, or nil if the row isn't a message.
    var number: Int?
    /// Whether the row changes the situation, as a fault, a new leader or a new configuration does.
    var isTurningPoint: Bool = false
  }

  package enum LaneState: String, Hashable, Codable, Sendable {
    case follower, candidate, leader, paused, down
  }

  enum Content: Hashable, Codable, Sendable {
    /// A message, with alternative labels from longest to shortest.
    case message(from: ServerID, to: ServerID, labels: [String], isLost: Bool)
    case event(ServerID, String)
    case violation(ServerID, String)
    case network(String)
    case omitted(Int)
    /// Rows that repeat earlier ones, and the range of their message numbers.
    case repeated(count: Int, messages: ClosedRange<Int>?)
  }

  /// The events that a diagram has rows for, besides faults and elections.
  package enum Subject: Sendable {
    /// The messages between servers, and their effects.
    case servers
    /// The commands that leaders append, and the responses to clients.
    case clients
    case both
  }

  public init(_ trace: Trace) { self.init(trace, showing: .servers) }

  package init(_ trace: Trace, showing subject: Subject) {
    var builder = RowBuilder(trace, subject: subject)
    for event in trace.events { builder.add(event) }
    rows = builder.rows
    total = rows.count
    showsMessageNumbers = trace.header.command != nil && trace.header.seed != nil
  }

  /// Returns the last `count` rows, after dropping any rows that follow the first violation.
  public func tail(_ count: Int) -> SequenceDiagram {
    var tail = self
    let violation = rows.firstIndex { if case .violation = $0.content { true } else { false } }
    let relevantRows = rows.prefix((violation ?? rows.count - 1) + 1)
    tail.showsMessageNumbers = false
    tail.total = relevantRows.count
    tail.rows = Array(relevantRows.suffix(count))
    return tail
  }
}

private struct RowBuilder {
  var rows: [SequenceDiagram.Row] = []
  private let subject: SequenceDiagram.Subject
  private var lanes: [SequenceDiagram.LaneState]
  private var messages: [Int: Trace.Message] = [:]
  private var requestForReply: [Int: Int] = [:]
  /// The numbers of the messages that changed their receiver's state or caused a violation.
  private let effectiveMessages: Set<Int>
  /// The heartbeats and lost snapshots already shown, by sender, receiver, term and kind.
  private var shownRepeats: Set<[Int]> = []
  private var omittedCount = 0
  /// The servers that have started or crashed, for which the next start is a restart.
  private var startedServers: Set<ServerID> = []
  private var pendingCuts: [String] = []
  private var partitionTime: Int64 = 0

  init(_ trace: Trace, subject: SequenceDiagram.Subject) {
    self.subject = subject
    lanes = Array(repeating: .follower, count: trace.header.servers)
    let effects = trace.events.lazy.filter { event in
      let didChange = event.kind == .called && (event.after != nil || event.log != nil)
      return didChange || event.kind == .invariantViolated || event.kind == .failed
    }
    effectiveMessages = Set(effects.compactMap(\.number))
  }

  mutating func add(_ event: Trace.Event) {
    if event.kind != .cut { flushPartitions() }
    switch event.kind {
    case .sent:
      guard let number = event.number else { return }
      messages[number] = event.message
      requestForReply[number] = event.inReplyTo
    case .delivered, .lost: if subject != .clients { addArrival(event) }
    case .cut:
      if let from = event.server, let to = event.peer { pendingCuts.append("\(from) → \(to)") }
      partitionTime = event.time
    case .healed: addRow(event.time, .network("the network heals"))
    case .networkChanged: addRow(event.time, .network(event.text ?? ""))
    case .misuse, .invariantViolated:
      guard let id = event.server else { return }
      addRow(
        event.time, .violation(id, event.kind == .invariantViolated ? event.detail ?? "" : "misuse")
      )
    default:
      guard let id = event.server, (1...lanes.count).contains(id.number) else { return }
      if let lane = event.laneState { lanes[id.number - 1] = lane }
      if event.kind == .crashed { startedServers.insert(id) }
      if event.kind == .started, startedServers.insert(id).inserted { return }
      guard let label = label(for: event) else { return }
      addRow(event.time, .event(id, label), isTurningPoint: event.isTurningPoint)
    }
  }

  private func label(for event: Trace.Event) -> String? {
    switch subject {
    case .servers: event.eventLabel
    case .clients where event.kind == .called || event.kind == .changed: event.clientLabel
    case .clients, .both: event.clientLabel ?? event.eventLabel
    }
  }

  /// Adds a single row for all of the links that were blocked at the same time.
  private mutating func flushPartitions() {
    guard !pendingCuts.isEmpty else { return }
    addRow(partitionTime, .network("partition: " + pendingCuts.joined(separator: ", ")))
    pendingCuts = []
  }

  private mutating func addRow(
    _ time: Int64, _ content: SequenceDiagram.Content, number: Int? = nil,
    isTurningPoint: Bool = true
  ) {
    if omittedCount >= 6 {
      rows.append(SequenceDiagram.Row(time: time, lanes: lanes, content: .omitted(omittedCount)))
    }
    omittedCount = 0
    rows.append(
      SequenceDiagram.Row(
        time: time, lanes: lanes, content: content, number: number, isTurningPoint: isTurningPoint))
  }

  private mutating func addArrival(_ event: Trace.Event) {
    guard let to = event.server, let from = event.peer, let number = event.number,
      lanes.indices.contains(to.number - 1), lanes.indices.contains(from.number - 1)
    else { return }
    let message = messages[number]
    let isLost = event.kind == .lost
    if let message, isRedundant(message, number, from, to, isLost: isLost) {
      omittedCount += 1
      return
    }
    let labels = message?.labels ?? ["a message", "?"]
    addRow(
      event.time, .message(from: from, to: to, labels: labels, isLost: isLost), number: number,
      isTurningPoint: false)
  }

  /// Returns whether a message is a routine heartbeat, its reply, or a repeatedly lost snapshot.
  private mutating func isRedundant(
    _ message: Trace.Message, _ number: Int, _ from: ServerID, _ to: ServerID, isLost: Bool
  ) -> Bool {
    if message.isHeartbeat || (isLost && message.base is InstallSnapshot) {
      let key = [from.number, to.number, message.term.number, message.isHeartbeat ? 0 : 1]
      return !shownRepeats.insert(key).inserted && !effectiveMessages.contains(number)
    }
    guard (message.base as? AppendEntries.Reply)?.success == true,
      let requestNumber = requestForReply[number], let request = messages[requestNumber]
    else { return false }
    return request.isHeartbeat && !effectiveMessages.contains(number)
  }
}

extension Trace.Event {
  /// Whether the event is a fault, a recovery, a change of leader or configuration, or log repair.
  fileprivate var isTurningPoint: Bool {
    switch kind {
    case .started, .crashed, .paused, .resumed: return true
    case .roleChanged: return detail != Role.candidate.rawValue
    default:
      guard installedSnapshotIndex == nil else { return true }
      guard let log, let before else { return false }
      return log.lastCommonIndex < before.lastIndex
        || log.appended.contains {
          $0.command.configuration != nil || $0.command.jointConfiguration != nil
        }
    }
  }

  /// The server's state after this event, or nil if the event doesn't include it.
  package var laneState: SequenceDiagram.LaneState? {
    switch kind {
    case .crashed: .down
    case .paused: .paused
    case .started, .called, .changed, .resumed:
      (after ?? before)?.role.flatMap { SequenceDiagram.LaneState(rawValue: $0.rawValue) }
    default: nil
    }
  }
}
