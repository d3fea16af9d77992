internal import Raft

/// A stretch of a run as a still picture, for a text: a space-time diagram in SVG.
///
/// Time from left to right, a lane for each server, messages as arrows. Where nothing happens for a
/// while, the while is cut short and its length told. It is drawn in whole pixels, so that the same
/// trace gives the same text.
public struct SVGDiagram {
  private static let leftMargin = 92
  private static let topMargin = 46
  private static let laneSpacing = 96
  private static let pixelsPerMillisecond = 14.0
  /// A while without anything to see is drawn no longer than this, in milliseconds.
  private static let maxIdleTime = 10.0

  private let model: SVGDiagramModel
  private var xPositions: [Int64: Int] = [:]
  private var elements: [String] = []
  private var labelBoxes: [Box] = []
  private var right = leftMargin

  public private(set) var svg = ""

  /// Where words stand already.
  private struct Box {
    let x: ClosedRange<Int>
    let y: Int

    /// Words take about so much room.
    init(_ words: String, from x: Int, y: Int) {
      self.x = x...(x + words.count * 13 / 2 + 6)
      self.y = y
    }

    func overlaps(_ other: Box) -> Bool { abs(y - other.y) < 13 && x.overlaps(other.x) }
  }

  /// - Parameter span: the stretch, in nanoseconds since the run began.
  public init(of trace: Trace, between span: ClosedRange<Int64>) {
    model = SVGDiagramModel(of: trace, span: span)
    layOutTimeAxis()
    for server in 1...model.segments.count { drawLane(server) }
    drawNetworkEvents()
    for arrow in model.arrows { draw(arrow) }
    drawNotes()
    for arrow in model.arrows where !arrow.isHeartbeat { drawLabel(arrow) }
    svg = document(trace.header)
  }

  private func y(_ server: Int) -> Int { Self.topMargin + 30 + (server - 1) * Self.laneSpacing }

  private var bottom: Int { y(model.segments.count) + 52 }

  private func x(_ time: Int64) -> Int { xPositions[time] ?? Self.leftMargin }

  // MARK: Time

  private mutating func layOutTimeAxis() {
    var x = Double(Self.leftMargin) + 14
    var last: Int64?
    var ticked = 0
    for moment in model.eventTimes {
      let pause = Double(moment - (last ?? moment)) / 1e6
      let shown = min(pause, Self.maxIdleTime)
      if shown < pause {
        let middle = Int(x + shown * Self.pixelsPerMillisecond / 2)
        add("line", "break", "x1='\(middle)' y1='22' x2='\(middle)' y2='\(bottom)'")
        drawText("\(Int(pause.rounded())) ms later", middle, bottom + 14, "quiet middle")
      }
      x += shown * Self.pixelsPerMillisecond
      xPositions[moment] = Int(x.rounded())
      if Int(x) >= ticked {
        let place = Int(x.rounded())
        add("line", "tick", "x1='\(place)' y1='22' x2='\(place)' y2='\(bottom)'")
        drawText(Trace.formatTime(moment), place, 16, "quiet middle")
        ticked = place + 58
      }
      last = moment
    }
    let ends = model.notes.map { Box($0.text, from: self.x($0.time), y: 0).x.upperBound + 8 }
    right = max(Int(x) + 90, ends.max() ?? 0)
  }

  // MARK: Lanes

  private mutating func drawLane(_ server: Int) {
    let looks = model.segments[server - 1]
    let y = y(server)
    let first = looks.lastIndex { $0.time <= model.span.lowerBound } ?? 0
    drawText("S\(server)", 8, y + 5, "name")
    for place in first..<looks.count where looks[place].time <= model.span.upperBound {
      let look = looks[place]
      let start = place == first ? Self.leftMargin : x(look.time)
      let next = place + 1 < looks.count ? looks[place + 1].time : .max
      let end = next <= model.span.upperBound ? x(next) : right - 24
      guard end > start else { continue }
      if look.lane != .down {
        add(
          "rect", "t\(look.term % 4)",
          "x='\(start)' y='\(y - 9)' width='\(end - start)' height='18'")
      }
      add("line", look.lane.rawValue, "x1='\(start)' y1='\(y)' x2='\(end)' y2='\(y)'")
      if place == first {
        drawText(look.lane.rawValue, 34, y - 1, "quiet")
        drawText("term \(look.term)", 34, y + 13, "quiet")
      }
    }
  }

  private mutating func drawNetworkEvents() {
    for (time, words) in model.networkEvents {
      add("line", "cut", "x1='\(x(time))' y1='22' x2='\(x(time))' y2='\(bottom)'")
      drawText(words, x(time) + 4, 32, "strong")
      labelBoxes.append(Box(words, from: x(time) + 4, y: 32))
    }
  }

  private mutating func drawNotes() {
    for note in model.notes {
      let start = x(note.time)
      if note.text == "crashes" { drawCross(start, y(note.server)) }
      // Under the lane, in as many rows as it takes.
      for row in 0..<3 {
        let box = Box(note.text, from: start, y: y(note.server) + 23 + row * 13)
        guard !labelBoxes.contains(where: box.overlaps) else { continue }
        labelBoxes.append(box)
        drawText(note.text, start, box.y, note.text == "crashes" ? "strong" : "note")
        break
      }
    }
  }

  // MARK: Messages

  private func line(of arrow: SVGDiagramModel.Arrow) -> (x1: Int, y1: Int, x2: Int, y2: Int) {
    let (x1, y1, x2, y2) = (x(arrow.start), y(arrow.from), x(arrow.end), y(arrow.to))
    // What is lost does not arrive; what is lost at once leaves its lane all the same.
    guard arrow.isLost else { return (x1, y1, x2, y2) }
    if x1 == x2 { return (x1, y1, x1 + 8, y1 + (y2 - y1) * 2 / 5) }
    return (x1, y1, x1 + (x2 - x1) * 4 / 5, y1 + (y2 - y1) * 4 / 5)
  }

  private func style(of arrow: SVGDiagramModel.Arrow) -> String {
    if arrow.isHeartbeat { return "beat" }
    return arrow.message.kind.request == "RequestVote" ? "vote" : "append"
  }

  private mutating func draw(_ arrow: SVGDiagramModel.Arrow) {
    let (x1, y1, x2, y2) = line(of: arrow)
    let style = style(of: arrow)
    add(
      "line", style + (arrow.isReply ? " reply" : ""),
      "x1='\(x1)' y1='\(y1)' x2='\(x2)' y2='\(y2)'"
        + (arrow.isLost ? "" : " marker-end='url(#\(style))'")
        + (arrow.message.base is InstallSnapshot ? " style='stroke-width: 5px'" : ""))
    if arrow.isLost { drawCross(x2, y2) }
  }

  /// On the arrow, wherever no other words are in the way.
  private mutating func drawLabel(_ arrow: SVGDiagramModel.Arrow) {
    let labels = arrow.message.labels
    let words = labels.count > 3 ? labels[2] : labels[1]
    let (x1, y1, x2, y2) = line(of: arrow)
    for share in [50, 35, 65, 25, 75] {
      let middle = x1 + (x2 - x1) * share / 100
      let place = y1 + (y2 - y1) * share / 100 + 4
      let box = Box(words, from: middle - words.count * 3, y: place)
      let isOnLane = (1...model.segments.count).contains { abs(y($0) + 4 - place) < 16 }
      guard !isOnLane, !labelBoxes.contains(where: box.overlaps) else { continue }
      labelBoxes.append(box)
      return drawText(words, middle, place, style(of: arrow) + " middle")
    }
  }

  // MARK: Elements

  private mutating func drawCross(_ x: Int, _ y: Int) {
    add("path", "cross", "d='M\(x - 5) \(y - 5)l10 10m0 -10l-10 10'")
  }

  private mutating func add(_ tag: String, _ style: String, _ attributes: String) {
    elements.append("<\(tag) class='\(style)' \(attributes)/>")
  }

  private mutating func drawText(_ words: String, _ x: Int, _ y: Int, _ style: String) {
    elements.append("<text class='\(style)' x='\(x)' y='\(y)'>\(Self.escape(words))</text>")
  }

  private static func escape(_ words: String) -> String {
    words.map { ["&": "&amp;", "<": "&lt;", ">": "&gt;"][$0] ?? String($0) }.joined()
  }

  private func document(_ header: Trace.Header) -> String {
    let title =
      "Chapter \(header.chapter), \(header.servers) servers, faults: \(header.scenario)"
      + (header.seed.map { ", seed \($0)" } ?? "")
    let height = bottom + 44
    let markers = ["vote", "append", "beat"].map {
      "<marker id='\($0)' viewBox='0 0 10 10' refX='9' refY='5' markerWidth='8' markerHeight='8' "
        + "markerUnits='userSpaceOnUse' orient='auto'>"
        + "<path class='\($0) head' d='M0 1L10 5L0 9z'/></marker>"
    }
    let legend =
      "Thin: a follower. Dashed: a candidate. Thick: a leader. Dashed arrows are replies, grey "
      + "ones heartbeats; ✗ is lost."
      + (model.arrows.contains { $0.message.base is InstallSnapshot }
        ? " Thick arrows bring a snapshot." : "")
    return
      (["<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 \(right) \(height)' role='img'>"]
      + ["<title>\(Self.escape(title))</title>", "<style>\(Self.stylesheet)</style>", "<defs>"]
      + markers
      + ["</defs>", "<rect class='ground' width='\(right)' height='\(height)' rx='6'/>"]
      + elements
      + ["<text class='quiet' x='8' y='\(height - 8)'>\(legend)</text>", "</svg>", ""])
      .joined(separator: "\n")
  }
}
