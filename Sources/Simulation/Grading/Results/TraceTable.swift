internal import Platform
public import Simulator

/// A table of events in time order, with one column per task or server.
public struct TraceTable: Sendable {
  private enum Row {
    case event(TaskEvent)
    /// A summary of a cycle: its length, how many more times it repeated, and when it ended.
    case repeated(events: Int, times: Int, last: Duration)

    var time: Duration {
      switch self {
      case .event(let event): event.time
      case .repeated(_, _, let last): last
      }
    }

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

  /// Creates a table of the last `maxRows` events.
  ///
  /// If there are more events than that, repeating cycles are collapsed first, so that heartbeats
  /// don't crowd out the events that led to the failure.
  ///
  /// - Parameter droppedCount: The number of events that came before these.
  public init(_ events: [TaskEvent], width: Int, maxRows: Int = 24, droppedCount: Int = 0) {
    let lanes = Self.lanes(of: events)
    let rows = events.count > maxRows ? Self.collapsed(events) : events.map(Row.event)
    let shown = rows.suffix(maxRows)
    let timeLabels = shown.map { ResultFormatter.describeRounded($0.time) }
    let timeWidth = max(4, timeLabels.map(\.count).max() ?? 0)
    let laneWidths = lanes.map { lane in
      max(lane.count, shown.compactMap { $0.text(in: lane)?.count }.max() ?? 0)
    }
    let fitsInColumns = timeWidth + laneWidths.reduce(0, { $0 + $1 + 3 }) <= width
    var lines: [String] = []
    let omittedCount = droppedCount + events.count - shown.reduce(0) { $0 + $1.count }
    if omittedCount > 0 {
      lines.append("… \(omittedCount) earlier \(omittedCount == 1 ? "event" : "events")")
    }
    if fitsInColumns { lines.append(Self.row("time", timeWidth, Array(zip(lanes, laneWidths)))) }
    // If the columns don't fit, each line names its task or server instead.
    let laneWidth = lanes.map(\.count).max() ?? 0
    for (row, time) in zip(shown, timeLabels) {
      switch row {
      case .event where fitsInColumns:
        let cells = lanes.map { row.text(in: $0) ?? "" }
        lines.append(Self.row(time, timeWidth, Array(zip(cells, laneWidths))))
      case .event(let event):
        lines.append(Self.row(time, timeWidth, [(event.lane, laneWidth), (event.text, 0)]))
      case .repeated(let events, let times, _):
        let cycle = events == 1 ? "event" : "\(events) events"
        lines.append("… previous \(cycle) repeated \(times) more times, until \(time)")
      }
    }
    self.lines = lines
  }

  /// Returns the rows with each repeating cycle shown once.
  private static func collapsed(_ events: [TaskEvent]) -> [Row] {
    var rows: [Row] = []
    var index = 0
    while index < events.count {
      let found = (1...maxCycleLength).lazy
        .map { (cycle: $0, times: repeatCount(cycleLength: $0, at: index, in: events)) }
        .first { $0.times > 1 && $0.cycle * $0.times >= minCollapsedEvents }
      guard let (cycle, times) = found else {
        rows.append(.event(events[index]))
        index += 1
        continue
      }
      rows += events[index..<index + cycle].map(Row.event)
      index += (times + 1) * cycle
      rows.append(.repeated(events: cycle, times: times, last: events[index - 1].time))
    }
    return rows
  }

  /// Returns how many more times the cycle that starts at `index` repeats.
  private static func repeatCount(cycleLength cycle: Int, at index: Int, in events: [TaskEvent])
    -> Int
  {
    var end = index + cycle
    while end < events.count, events[end].lane == events[end - cycle].lane,
      events[end].text == events[end - cycle].text
    {
      end += 1
    }
    return (end - index) / cycle - 1
  }

  /// The minimum number of events that a summary line must replace.
  private static let minCollapsedEvents = 6

  /// The longest cycle to look for. Twelve events cover a leader's round trip to four peers.
  private static let maxCycleLength = 12

  /// Returns the lanes, grouped by name in order of appearance. Each group is sorted by number.
  private static func lanes(of events: [TaskEvent]) -> [String] {
    let lanes = events.map(\.lane).unique
    func name(_ lane: String) -> String { String(lane.reversed().drop(while: \.isNumber)) }
    func number(_ lane: String) -> Int { Int(lane.dropFirst(name(lane).count)) ?? 0 }
    let names = lanes.map(name)
    return lanes.sorted { left, right in
      let ranks = (names.firstIndex(of: name(left)) ?? 0, names.firstIndex(of: name(right)) ?? 0)
      return ranks.0 == ranks.1 ? number(left) < number(right) : ranks.0 < ranks.1
    }
  }

  private static func row(_ time: String, _ width: Int, _ cells: [(String, Int)]) -> String {
    ([time.rightAligned(to: width)] + cells.map { $0.padded(to: $1) })
      .joined(separator: "   ").trimmingTrailingWhitespace
  }
}
