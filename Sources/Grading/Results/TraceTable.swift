internal import Platform
public import Simulator

/// Events as a table that a person can read: time down, one column for each task or server.
public struct TraceTable: Sendable {
  private enum Row {
    case event(TaskEvent)
    /// So many events before this row came again, so many times, and for the last time then.
    case repeated(events: Int, times: Int, last: Duration)

    var time: Duration {
      switch self {
      case .event(let event): event.time
      case .repeated(_, _, let last): last
      }
    }

    /// How many events this row stands for.
    var count: Int {
      switch self {
      case .event: 1
      case .repeated(let events, let times, _): events * times
      }
    }

    func text(in lane: String) -> String? {
      guard case .event(let event) = self, event.lane == lane else { return nil }
      return event.text
    }
  }

  public let lines: [String]

  /// At most `most` events are shown: the last ones, since the end is what needs explaining.
  ///
  /// Where that leaves some out, a round that comes again and again is shown once. Otherwise twenty
  /// heartbeats would take the place of the events that led to the mistake.
  public init(_ events: [TaskEvent], width: Int, maxRows: Int = 24) {
    let lanes = Self.lanes(of: events)
    let rows = events.count > maxRows ? Self.collapsed(events) : events.map(Row.event)
    let shown = rows.suffix(maxRows)
    let times = shown.map { ResultFormatter.describe($0.time) }
    let timeWidth = max(4, times.map(\.count).max() ?? 0)
    let laneWidths = lanes.map { lane in
      max(lane.count, shown.compactMap { $0.text(in: lane)?.count }.max() ?? 0)
    }
    let isInColumns = timeWidth + laneWidths.reduce(0, { $0 + $1 + 3 }) <= width
    var lines: [String] = []
    let earlier = events.count - shown.reduce(0) { $0 + $1.count }
    if earlier > 0 { lines.append("… \(earlier) earlier \(earlier == 1 ? "event" : "events")") }
    if isInColumns { lines.append(Self.row("time", timeWidth, Array(zip(lanes, laneWidths)))) }
    // Too wide for columns: one event a line, with the name of its task or server.
    let laneWidth = lanes.map(\.count).max() ?? 0
    for (row, time) in zip(shown, times) {
      switch row {
      case .event where isInColumns:
        let cells = lanes.map { row.text(in: $0) ?? "" }
        lines.append(Self.row(time, timeWidth, Array(zip(cells, laneWidths))))
      case .event(let event):
        lines.append(Self.row(time, timeWidth, [(event.lane, laneWidth), (event.text, 0)]))
      case .repeated(let events, let times, _):
        let round = events == 1 ? "event" : "\(events) events"
        lines.append("… the last \(round) \(times) times more, until \(time)")
      }
    }
    self.lines = lines
  }

  /// The events, with each round that comes again and again shown once.
  private static func collapsed(_ events: [TaskEvent]) -> [Row] {
    var rows: [Row] = []
    var index = 0
    while index < events.count {
      let found = (1...maxCycleLength).lazy
        .map { (round: $0, times: repeats(of: $0, at: index, in: events)) }
        .first { $0.times > 1 && $0.round * $0.times >= minCollapsedEvents }
      guard let (round, times) = found else {
        rows.append(.event(events[index]))
        index += 1
        continue
      }
      rows += events[index..<index + round].map(Row.event)
      index += (times + 1) * round
      rows.append(.repeated(events: round, times: times, last: events[index - 1].time))
    }
    return rows
  }

  /// How often the `round` events at `index` come once more, one round right after the other.
  private static func repeats(of round: Int, at index: Int, in events: [TaskEvent]) -> Int {
    var end = index + round
    while end < events.count, events[end].lane == events[end - round].lane,
      events[end].text == events[end - round].text
    {
      end += 1
    }
    return (end - index) / round - 1
  }

  /// Fewer events than this are shown: a line about them would be hardly shorter.
  private static let minCollapsedEvents = 6

  /// The longest round that is looked for: a leader, four peers, and what each says.
  private static let maxCycleLength = 12

  /// The tasks and servers, in the order of first appearance; but task 1 stands before task 2.
  private static func lanes(of events: [TaskEvent]) -> [String] {
    let lanes = events.map(\.lane).unique
    func word(_ lane: String) -> String { String(lane.reversed().drop(while: \.isNumber)) }
    func number(_ lane: String) -> Int {
      Int(lane.reversed().prefix(while: \.isNumber).reversed().map(String.init).joined()) ?? 0
    }
    let words = lanes.map(word)
    return lanes.sorted { left, right in
      let places = (words.firstIndex(of: word(left)) ?? 0, words.firstIndex(of: word(right)) ?? 0)
      return places.0 == places.1 ? number(left) < number(right) : places.0 < places.1
    }
  }

  private static func row(_ time: String, _ width: Int, _ cells: [(String, Int)]) -> String {
    let line = ([time.rightAligned(to: width)] + cells.map { $0.padded(to: $1) }).joined(
      separator: "   ")
    return String(line.reversed().drop { $0 == " " }.reversed())
  }
}
