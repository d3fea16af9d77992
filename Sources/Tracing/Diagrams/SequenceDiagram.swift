internal import Raft

/// A run as a space-time diagram: time down, one lane for each server, and messages across.
///
/// Compact enough for a terminal: a message is one row, at the moment at which it arrives or is
/// lost. Heartbeats that change nothing are left out, and so are snapshots that are lost again and
/// again; where there are many, a row says how many.
public struct SequenceDiagram: Hashable, Codable, Sendable {
  /// How many rows there are in all, and those of them that are shown.
  public private(set) var total: Int
  public private(set) var rows: [Row]

  public struct Row: Hashable, Codable, Sendable {
    let time: Int64
    /// What each server is, from S1 on.
    let lanes: [LaneState]
    let content: Content
  }

  enum LaneState: String, Hashable, Codable, Sendable {
    case follower, candidate, leader, paused, down
  }

  enum Content: Hashable, Codable, Sendable {
    /// A message, with what there is to say of it, in more words and in fewer.
    case message(from: ServerID, to: ServerID, labels: [String], isLost: Bool)
    case deed(ServerID, String)
    case breach(ServerID, String)
    case network(String)
    case leftOut(Int)
  }

  public init(_ trace: Trace) {
    var drawing = RowBuilder(trace)
    for event in trace.events { drawing.add(event) }
    rows = drawing.rows
    total = rows.count
  }

  /// The last rows: those that lead to the first breach, if there is one.
  public func tail(_ count: Int) -> SequenceDiagram {
    var end = self
    let breach = rows.firstIndex { if case .breach = $0.content { true } else { false } }
    end.rows = Array(rows.prefix((breach ?? rows.count - 1) + 1))
    end.total = end.rows.count
    end.rows = end.rows.suffix(count)
    return end
  }
}

/// Goes through a trace and notes the rows.
private struct RowBuilder {
  var rows: [SequenceDiagram.Row] = []
  private var lanes: [SequenceDiagram.LaneState]
  private var messages: [Int: Trace.Message] = [:]
  /// Which request each reply answers.
  private var requestForReply: [Int: Int] = [:]
  /// The numbers of the messages that changed something where they arrived.
  private let effectiveMessages: Set<Int>
  /// Which followers have been shown a heartbeat of which leader, and in which term; so for
  /// snapshots that were lost.
  private var shownRepeats: Set<[Int]> = []
  private var omittedCount = 0
  private var pendingPartitions: [String] = []
  private var partitionTime: Int64 = 0

  init(_ trace: Trace) {
    lanes = Array(repeating: .follower, count: trace.header.servers)
    effectiveMessages = Set(
      trace.events.lazy.filter { $0.kind == .called && ($0.after != nil || $0.log != nil) }
        .compactMap(\.number)
        + trace.events.lazy.filter { $0.kind == .broken || $0.kind == .failed }
        .compactMap(\.number))
  }

  mutating func add(_ event: Trace.Event) {
    if event.kind != .cut { flushPartitions() }
    switch event.kind {
    case .sent:
      guard let number = event.number else { return }
      messages[number] = event.message
      requestForReply[number] = event.answers
    case .delivered, .lost: addArrival(event)
    case .cut:
      if let from = event.server, let to = event.peer {
        pendingPartitions.append("\(from) → \(to)")
      }
      partitionTime = event.time
    case .healed: addRow(event.time, .network("every way is open"))
    case .conditions: addRow(event.time, .network(event.sentence ?? ""))
    case .misuse, .broken:
      guard let id = event.server else { return }
      addRow(event.time, .breach(id, event.kind == .broken ? event.word ?? "" : "misuse"))
    default:
      guard let id = event.server, (1...lanes.count).contains(id.number) else { return }
      if let lane = event.laneState { lanes[id.number - 1] = lane }
      if let deed = event.eventLabel { addRow(event.time, .deed(id, deed)) }
    }
  }

  /// Writes cuts that happen at the same moment as one row.
  private mutating func flushPartitions() {
    guard !pendingPartitions.isEmpty else { return }
    let text = "cut: " + pendingPartitions.joined(separator: ", ")
    pendingPartitions = []
    addRow(partitionTime, .network(text))
  }

  private mutating func addRow(_ time: Int64, _ content: SequenceDiagram.Content) {
    if omittedCount >= 6 {
      rows.append(SequenceDiagram.Row(time: time, lanes: lanes, content: .leftOut(omittedCount)))
    }
    omittedCount = 0
    rows.append(SequenceDiagram.Row(time: time, lanes: lanes, content: content))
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
    addRow(
      event.time,
      .message(
        from: from, to: to, labels: message?.labels ?? ["a message", "?"], isLost: isLost))
  }

  /// Whether a message is a heartbeat, or the reply to one, that says nothing new.
  private mutating func isRedundant(
    _ message: Trace.Message, _ number: Int, _ from: ServerID, _ to: ServerID, isLost: Bool
  ) -> Bool {
    if message.isHeartbeat || (isLost && message.base is InstallSnapshot) {
      let meeting = [from.number, to.number, message.term.number, message.isHeartbeat ? 0 : 1]
      return !shownRepeats.insert(meeting).inserted && !effectiveMessages.contains(number)
    }
    guard (message.base as? AppendEntries.Reply)?.success == true,
      let request = requestForReply[number], let asked = messages[request]
    else { return false }
    return asked.isHeartbeat && !effectiveMessages.contains(number)
  }
}

extension Trace.Event {
  /// What its server is after it; nil where it does not say.
  var laneState: SequenceDiagram.LaneState? {
    switch kind {
    case .crashed: .down
    case .paused: .paused
    case .started, .called, .changed, .resumed:
      (after ?? before)?.role.map { role in
        switch role {
        case .follower: .follower
        case .candidate: .candidate
        case .leader: .leader
        }
      }
    default: nil
    }
  }
}
