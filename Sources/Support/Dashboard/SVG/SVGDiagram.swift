public import Tracing

/// A timeline of part of a run, as an SVG image for a chapter.
///
/// Time runs from left to right, each server has a lane, and messages are arrows. Events are
/// numbered in the lanes and described in a list below them, so their text never collides.
/// Replies to heartbeats would crowd the picture, so they're drawn only if they're rejections.
/// Coordinates are whole pixels, so the same trace always produces the same SVG.
public struct SVGDiagram {
  private let model: SVGDiagramModel
  private let layout: SVGLayout
  private var canvas: SVGCanvas = SVGCanvas()
  /// The arrow styles, roles and faults that have been drawn, for the legend.
  private var symbols: Set<String> = []

  public private(set) var svg: String = ""

  /// Draws the events within `span`, which is in nanoseconds since the start of the run.
  public init(trace: Trace, span: ClosedRange<Int64>) {
    model = SVGDiagramModel(trace: trace, span: span)
    layout = SVGLayout(model: model)
    let header = trace.header
    let title =
      "A simulated run of chapter \(header.chapter): \(header.scenario)"
      + (header.seed.map { ", seed \($0)" } ?? "")
    canvas.text("heading", title, x: SVGCanvas.margin, y: 36)
    for server in 1...model.segments.count { drawLane(server) }
    for partition in model.partitions { draw(partition) }
    for arrow in model.arrows { draw(arrow) }
    for (index, note) in model.notes.enumerated() { mark(note, number: index + 1) }
    let legendBottom = drawLegend()
    let size = drawNoteList(below: legendBottom)
    svg = canvas.document(
      title: title, description: model.notes.map(\.text).joined(separator: ". "),
      width: size.width, height: size.height)
  }

  private var axisY: Int { layout.top(model.segments.count) + SVGLayout.laneHeight + 30 }

  private var badgeRadius: Int { layout.badgeRadius }

  private func x(_ time: Int64) -> Int { layout.x(time) }

  // MARK: Lanes

  private mutating func drawLane(_ server: Int) {
    let y = layout.top(server)
    canvas.text("name", "S\(server)", x: SVGCanvas.margin, y: y + 33)
    let obstacles = obstacles(inLane: server)
    for case (let term?, let range) in periods(of: server, by: { $0.lane == .down ? nil : $0.term })
    {
      canvas.box(
        "term\(term == 0 ? 0 : (term - 1) % 4 + 1)", x: range, y: y, height: SVGLayout.laneHeight)
      drawLabel("name", "term \(term)", in: range, y: y + 18, avoiding: obstacles.terms)
    }
    for (role, range) in periods(of: server, by: \.label) {
      canvas.box(role, x: range, y: y + 26, height: 24)
      symbols.insert(role)
      let style = ["leader": "on-dark", "crashed": "failure"][role] ?? "label"
      drawLabel(style, role, in: range, y: y + 43, avoiding: obstacles.roles)
    }
  }

  /// Returns the visible periods in which `value` stays the same, from a server's first start on.
  private func periods<Value: Equatable>(
    of server: Int, by value: (SVGDiagramModel.Segment) -> Value
  ) -> [(value: Value, x: ClosedRange<Int>)] {
    let segments = model.segments[server - 1].dropFirst()
    var periods: [(value: Value, x: ClosedRange<Int>)] = []
    for (segment, end) in zip(segments, segments.dropFirst().map(\.time) + [.max]) {
      var start = x(segment.time)
      guard start < x(end) else { continue }
      if let last = periods.last, last.value == value(segment), last.x.upperBound == start {
        start = periods.removeLast().x.lowerBound
      }
      periods.append((value(segment), start...x(end)))
    }
    return periods
  }

  /// Returns the parts of a lane's two rows that are taken by badges, icons or passing arrows.
  private func obstacles(inLane server: Int) -> (
    terms: [ClosedRange<Int>], roles: [ClosedRange<Int>]
  ) {
    func crossings(from upper: Int, to lower: Int) -> [ClosedRange<Int>] {
      model.arrows.compactMap { layout.line(of: $0).crossing(from: upper, to: lower) }
    }
    let notes = model.notes.filter { $0.server == server }
    let badges = notes.map { (x($0.time) - badgeRadius)...(x($0.time) + badgeRadius) }
    let icons = notes.filter(\.isTimeout).map { (x($0.time) - 9)...(x($0.time) + 9) }
    let y = layout.top(server)
    return (
      badges + crossings(from: y + 4, to: y + 22), icons + crossings(from: y + 29, to: y + 47)
    )
  }

  /// Draws a label at the first free position in `range`, if there is one.
  private mutating func drawLabel(
    _ style: String, _ text: String, in range: ClosedRange<Int>, y: Int,
    avoiding obstacles: [ClosedRange<Int>]
  ) {
    let width = SVGCanvas.width(of: text)
    var x = range.lowerBound + 8
    for obstacle in obstacles.filter(range.overlaps).sorted(by: { $0.lowerBound < $1.lowerBound })
    where obstacle.overlaps((x - 3)...(x + width)) {
      x = obstacle.upperBound + 6
    }
    if x + width <= range.upperBound { canvas.text(style, text, x: x, y: y) }
  }

  private mutating func draw(_ partition: SVGDiagramModel.Partition) {
    guard x(partition.start) < x(partition.end) else { return }
    canvas.zigzag(x: x(partition.start)...x(partition.end), y: y(of: partition))
    symbols.insert("partition")
  }

  private func y(of partition: SVGDiagramModel.Partition) -> Int {
    layout.top(partition.server) + (SVGLayout.laneHeight + SVGLayout.laneSpacing) / 2
  }

  // MARK: Messages

  private mutating func draw(_ arrow: SVGDiagramModel.Arrow) {
    let line = layout.line(of: arrow)
    let style = arrow.style + (arrow.isLost ? " lost" : "")
    canvas.path(style, "M\(line.x1) \(line.y1)L\(line.x2) \(line.y2)")
    symbols.insert(arrow.style)
    guard arrow.isLost else { return }
    canvas.cross(x: line.x2, y: line.y2)
    symbols.insert("lost")
  }

  // MARK: Notes

  private mutating func mark(_ note: SVGDiagramModel.Note, number: Int) {
    let x = x(note.time)
    guard let server = note.server else {
      let partition = model.partitions.first { [$0.start, $0.end].contains(note.time) }
      return drawBadge(number, x: x, y: partition.map(y(of:)) ?? axisY - 16)
    }
    drawBadge(number, x: x, y: layout.top(server) + 13)
    if note.isTimeout { canvas.clock(x: x, y: layout.top(server) + 38) }
  }

  private mutating func drawBadge(_ number: Int, x: Int, y: Int) {
    canvas.box("badge", x: (x - badgeRadius)...(x + badgeRadius), y: y - 9, height: 18, radius: 9)
    canvas.text("number", "\(number)", x: x, y: y + 4)
  }

  /// Explains the symbols that the diagram uses, and returns the position of the last row.
  private mutating func drawLegend() -> Int {
    canvas.text("note", "time (not to scale)", x: SVGCanvas.margin, y: axisY + 4)
    canvas.path("heartbeat", "M160 \(axisY)H\(layout.rightEdge)")
    var (x, y) = (SVGCanvas.margin, axisY + 24)
    func add(_ text: String, width: Int, symbol: (inout SVGCanvas) -> Void) {
      let fullWidth = width + 8 + SVGCanvas.width(of: text)
      if x + fullWidth > layout.rightEdge { (x, y) = (SVGCanvas.margin, y + 24) }
      symbol(&canvas)
      canvas.text("note", text, x: x + width + 8, y: y + 4)
      x += fullWidth + 12
    }
    let arrows = [
      ("arrow", "request"), ("arrow reply", "reply"), ("heartbeat", "heartbeat"),
      ("arrow snapshot", "snapshot"),
    ]
    for (style, text) in arrows where symbols.contains(style) {
      add(text, width: 28) { $0.path(style, "M\(x) \(y)h28") }
    }
    if symbols.contains("lost") {
      add("lost message", width: 8) { $0.cross(x: x + 4, y: y) }
    }
    if x > SVGCanvas.margin { (x, y) = (SVGCanvas.margin, y + 24) }
    for role in ["follower", "candidate", "leader", "paused", "crashed"]
    where symbols.contains(role) {
      add(role, width: 28) { $0.box(role, x: x...(x + 28), y: y - 8, height: 16, radius: 4) }
    }
    if model.notes.contains(where: \.isTimeout) {
      add("timeout", width: 18) { $0.clock(x: x + 9, y: y) }
    }
    if symbols.contains("partition") {
      add("network partition", width: 32) { $0.zigzag(x: x...(x + 32), y: y) }
    }
    return y
  }

  /// Lists the notes, and returns the size that the image needs.
  private mutating func drawNoteList(below legendBottom: Int) -> (width: Int, height: Int) {
    var (right, y) = (layout.rightEdge, legendBottom + 14)
    let timeX = SVGCanvas.margin + 2 * badgeRadius + 10
    let textX = timeX + 12 + SVGCanvas.width(of: Trace.formatTime(model.notes.last?.time ?? 0))
    for (index, note) in model.notes.enumerated() {
      y += 22
      drawBadge(index + 1, x: SVGCanvas.margin + badgeRadius, y: y - 4)
      canvas.text("note", Trace.formatTime(note.time), x: timeX, y: y)
      canvas.text("label", note.text, x: textX, y: y)
      right = max(right, textX + SVGCanvas.width(of: note.text))
    }
    return (right + SVGCanvas.margin, y + SVGCanvas.margin)
  }
}
