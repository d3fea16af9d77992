internal import Tracing

/// The positions of the lanes, events and arrows of an SVG diagram.
struct SVGLayout {
  struct Line {
    let x1, y1, x2, y2: Int

    /// Returns where the line enters and leaves a horizontal strip, if it reaches the strip.
    func crossing(from upper: Int, to lower: Int) -> ClosedRange<Int>? {
      guard min(y1, y2) < lower, max(y1, y2) > upper else { return nil }
      return min(x(at: upper), x(at: lower))...max(x(at: upper), x(at: lower))
    }

    /// Returns whether two lines, or their arrowheads, are too close together to tell apart.
    func crowds(_ other: Line) -> Bool {
      if y2 == other.y2, abs(x2 - other.x2) < 40 { return true }
      let upper = max(min(y1, y2), min(other.y1, other.y2))
      let lower = min(max(y1, y2), max(other.y1, other.y2))
      return upper < lower && [upper, lower].allSatisfy { abs(x(at: $0) - other.x(at: $0)) < 14 }
    }

    private func x(at y: Int) -> Int { x1 + (x2 - x1) * (y - y1) / (y2 - y1) }
  }

  static let laneHeight: Int = 56
  static let laneSpacing: Int = 104
  private static let leftEdge: Int = 56
  /// The room before the first event and after the last, for the labels of the lanes.
  private static let padding: Int = 84
  private static let minEventSpacing: Int = 14
  /// The longest idle period that's drawn to scale, in nanoseconds.
  private static let maxIdleTime: Int64 = 12_000_000

  private let model: SVGDiagramModel
  private var xPositions: [Int64: Int] = [:]
  private(set) var rightEdge: Int = SVGCanvas.minWidth - SVGCanvas.margin
  let badgeRadius: Int

  /// Uses the largest scale that fits. If even the smallest doesn't, the image becomes wider.
  init(model: SVGDiagramModel) {
    self.model = model
    badgeRadius = 6 + 3 * String(model.notes.count).count
    let maxX = rightEdge - Self.padding
    for scale in (1...Int64(24)).reversed()
    where placeEvents(pixelsPerMillisecond: scale, maxX: maxX) { return }
    _ = placeEvents(pixelsPerMillisecond: 1, maxX: .max)
    rightEdge = max(rightEdge, (xPositions.values.max() ?? 0) + Self.padding)
  }

  func top(_ server: Int) -> Int { 56 + (server - 1) * Self.laneSpacing }

  /// Returns the position of an event. Times outside the span are at the edges.
  func x(_ time: Int64) -> Int {
    if time < model.span.lowerBound { return Self.leftEdge }
    return xPositions[time] ?? rightEdge
  }

  func line(of arrow: SVGDiagramModel.Arrow) -> Line {
    func edge(of server: Int, facing other: Int) -> Int {
      top(server) + (other > server ? Self.laneHeight + 2 : -2)
    }
    let (y1, y2) = (edge(of: arrow.from, facing: arrow.to), edge(of: arrow.to, facing: arrow.from))
    // A lost message ends just short of its destination's lane.
    let shortfall = arrow.isLost ? 12 * (y2 - y1).signum() : 0
    return Line(x1: x(arrow.start), y1: y1, x2: x(arrow.end), y2: y2 - shortfall)
  }

  /// Places the events from left to right, and returns whether they all fit.
  private mutating func placeEvents(pixelsPerMillisecond: Int64, maxX: Int) -> Bool {
    let times = model.eventTimes
    xPositions = [:]
    for (index, time) in times.enumerated() {
      var position = Self.leftEdge + Self.padding
      if index > 0 {
        let idleTime = min(time - times[index - 1], Self.maxIdleTime)
        let gap = Int(idleTime * pixelsPerMillisecond / 1_000_000)
        position = x(times[index - 1]) + max(gap, Self.minEventSpacing)
      }
      for note in model.notes where note.time == time {
        let previous = model.notes.last { $0.server == note.server && $0.time < time }
        if let previous { position = max(position, x(previous.time) + 2 * badgeRadius + 3) }
      }
      xPositions[time] = max(position, endOfLabels(ofBarsEndingAt: time))
      spreadOut(times[...index].suffix(3))
      if x(time) > maxX { return false }
    }
    return true
  }

  /// Returns the position that leaves room to label a leadership or a crash that ends at `time`.
  private func endOfLabels(ofBarsEndingAt time: Int64) -> Int {
    var end = 0
    for segments in model.segments.map({ $0.dropFirst() }) {
      for (old, new) in zip(segments, segments.dropFirst())
      where new.time == time && old.time < time && [.leader, .down].contains(old.lane) {
        end = max(end, x(old.time) + SVGCanvas.width(of: old.label) + 16)
      }
    }
    return end
  }

  /// Widens the gap before one of the latest events by as little as clears the most collisions.
  private mutating func spreadOut(_ times: ArraySlice<Int64>) {
    guard let first = times.first, let last = times.last else { return }
    let arrows = model.arrows.filter { (first...last).contains($0.end) }
    guard let start = arrows.map(\.start).min() else { return }
    let neighbors = model.arrows.filter { start <= $0.end && $0.end < first }
    let markers = markers(until: last)
    var best = (layout: self, collisions: collisions(of: arrows, with: neighbors, markers))
    for distance in stride(from: 4, through: 128, by: 4) {
      for index in times.indices where best.collisions > 0 {
        var layout = self
        for time in times[index...] { layout.xPositions[time] = x(time) + distance }
        let collisions = layout.collisions(of: arrows, with: neighbors, markers)
        if collisions < best.collisions { best = (layout, collisions) }
      }
    }
    self = best.layout
  }

  /// A badge or a term's label, which extends `width` pixels to the right of its event.
  private typealias Marker = (server: Int, time: Int64, width: Int)

  private func markers(until end: Int64) -> [Marker] {
    var markers: [Marker] = model.notes.compactMap { note in
      note.server.map { ($0, note.time, badgeRadius) }
    }
    for (server, segments) in zip(1..., model.segments) {
      for (old, new) in zip(segments, segments.dropFirst()) where old.term != new.term {
        markers.append((server, new.time, badgeRadius + SVGCanvas.width(of: "term \(new.term)")))
      }
    }
    return markers.filter { model.span.contains($0.time) && $0.time <= end }
  }

  private func collisions(
    of arrows: [SVGDiagramModel.Arrow], with neighbors: [SVGDiagramModel.Arrow], _ markers: [Marker]
  ) -> Int {
    var lines = neighbors.map(line(of:))
    var count = 0
    for line in arrows.map(line(of:)) {
      count += lines.count(where: line.crowds)
      count += markers.count { server, time, width in
        line.crossing(from: top(server) + 4, to: top(server) + 22)?
          .overlaps((x(time) - badgeRadius - 4)...(x(time) + width + 4)) == true
      }
      lines.append(line)
    }
    return count
  }
}
