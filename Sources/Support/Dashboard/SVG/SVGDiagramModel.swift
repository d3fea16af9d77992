internal import Contracts
internal import Raft
internal import Tracing

/// The arrows, lanes and notes of an SVG diagram, before layout.
struct SVGDiagramModel {
  struct Arrow {
    let from, to: Int
    let start, end: Int64
    /// The arrow's CSS classes.
    let style: String
    let isLost: Bool
  }

  /// A server's state from `time` until its next segment.
  struct Segment {
    let time: Int64
    let lane: SequenceDiagram.LaneState
    let term: Int

    /// The label and CSS class of the segment's bar.
    var label: String { lane == .down ? "crashed" : lane.rawValue }
  }

  /// Everything that one server, or the network, does at one moment.
  struct Note {
    let server: Int?
    let time: Int64
    var actions: [String]

    var text: String { (server.map { "S\($0) " } ?? "") + actions.joined(separator: ", then ") }
    var isTimeout: Bool { actions.contains("times out") }
  }

  /// A period in which a link between the lanes of `server` and the next server is blocked.
  struct Partition {
    let server: Int
    let start: Int64
    var end: Int64 = .max
  }

  let span: ClosedRange<Int64>
  private(set) var arrows: [Arrow] = []
  private(set) var segments: [[Segment]]
  private(set) var notes: [Note] = []
  private(set) var partitions: [Partition] = []
  private var sentMessages: [Int: (event: Trace.Event, isHeartbeat: Bool)] = [:]

  init(trace: Trace, span: ClosedRange<Int64>) {
    self.span = span
    segments = Array(
      repeating: [Segment(time: 0, lane: .down, term: 0)], count: trace.header.servers)
    for event in trace.events { add(event) }
  }

  /// The times of everything that's drawn, in ascending order.
  var eventTimes: [Int64] {
    let changes = segments.joined().map(\.time).filter(span.contains)
    let ends = arrows.flatMap { [$0.start, $0.end] }
    return Set(changes + ends + notes.map(\.time)).sorted()
  }

  private mutating func add(_ event: Trace.Event) {
    switch event.kind {
    case .sent: addSentMessage(event)
    case .delivered, .lost: addArrow(event)
    case .cut:
      addNote("the network partitions", server: nil, time: event.time)
      guard let from = event.server?.number, let to = event.peer?.number, abs(from - to) == 1,
        !partitions.contains(where: { $0.server == min(from, to) && $0.end == .max })
      else { return }
      partitions.append(Partition(server: min(from, to), start: event.time))
    case .healed:
      addNote("the network heals", server: nil, time: event.time)
      for index in partitions.indices where partitions[index].end == .max {
        partitions[index].end = event.time
      }
    default:
      guard let server = event.server?.number, segments.indices.contains(server - 1) else { return }
      addSegment(for: event, server: server)
      let isTimeout = event.kind == .timerExpired && event.timer == .election
      guard let action = isTimeout ? "times out" : event.eventLabel else { return }
      // A label such as "appends 24" has room here to say that the number is an index.
      let expanded = action.replacing(/(?:^|, )(?:appends|commits|discards) (?=\d+(–)?)/) {
        $0.0 + ($0.1 == nil ? "entry " : "entries ")
      }
      addNote(expanded, server: server, time: event.time)
    }
  }

  private mutating func addNote(_ action: String, server: Int?, time: Int64) {
    guard span.contains(time) else { return }
    let simultaneous = notes.indices.reversed().prefix { notes[$0].time == time }
    guard let index = simultaneous.first(where: { notes[$0].server == server }) else {
      return notes.append(Note(server: server, time: time, actions: [action]))
    }
    if notes[index].actions.last != action { notes[index].actions.append(action) }
  }

  private mutating func addSegment(for event: Trace.Event, server: Int) {
    guard let lane = event.laneState, let last = segments[server - 1].last else { return }
    let term = (event.after ?? event.before)?.term.number ?? last.term
    guard lane != last.lane || term != last.term else { return }
    segments[server - 1].append(Segment(time: event.time, lane: lane, term: term))
  }

  private mutating func addSentMessage(_ event: Trace.Event) {
    guard let number = event.number, let message = event.message else { return }
    let request = event.inReplyTo.flatMap { sentMessages[$0] }
    sentMessages[number] = (event, message.isHeartbeat || request?.isHeartbeat == true)
    guard event.isRejection, let server = event.server?.number, let peer = event.peer else {
      return
    }
    addNote("rejects \(peer)’s \(message.kind.request)", server: server, time: event.time)
  }

  private mutating func addArrow(_ event: Trace.Event) {
    guard let number = event.number, let (start, isHeartbeat) = sentMessages[number],
      let from = start.server?.number, let to = start.peer?.number,
      span.contains(start.time), span.contains(event.time)
    else { return }
    let isReply = start.inReplyTo != nil
    if isHeartbeat && isReply && !start.isRejection { return }
    var style = isReply ? "arrow reply" : isHeartbeat ? "heartbeat" : "arrow"
    if start.message?.base is InstallSnapshot { style += " snapshot" }
    arrows.append(
      Arrow(
        from: from, to: to, start: start.time, end: event.time, style: style,
        isLost: event.kind == .lost))
  }
}

extension Trace.Event {
  fileprivate var isRejection: Bool {
    (message?.base as? AppendEntries.Reply)?.success == false
      || (message?.base as? RequestVote.Reply)?.voteGranted == false
  }
}
