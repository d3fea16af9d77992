/// An SVG image in the style of the chapters' figures, which `.github/CONTRIBUTING.md` describes.
struct SVGCanvas {
  static let minWidth: Int = 720
  static let margin: Int = 24

  private var elements: [String] = []

  /// Returns an upper estimate of the width of a 13-pixel label.
  static func width(of text: String) -> Int { text.count * 15 / 2 }

  mutating func path(_ style: String, _ commands: String) {
    elements.append("<path class='\(style)' d='\(commands)'/>")
  }

  mutating func box(_ style: String, x: ClosedRange<Int>, y: Int, height: Int, radius: Int = 6) {
    let size = "width='\(x.upperBound - x.lowerBound)' height='\(height)' rx='\(radius)'"
    elements.append("<rect class='\(style)' x='\(x.lowerBound)' y='\(y)' \(size)/>")
  }

  mutating func text(_ style: String, _ text: String, x: Int, y: Int) {
    elements.append("<text class='\(style)' x='\(x)' y='\(y)'>\(Self.escape(text))</text>")
  }

  mutating func cross(x: Int, y: Int) {
    path("fault", "M\(x - 4) \(y - 4)l8 8m0 -8l-8 8")
  }

  mutating func clock(x: Int, y: Int) {
    box("badge", x: (x - 9)...(x + 9), y: y - 9, height: 18, radius: 9)
    path("line", "M\(x) \(y - 5)v5l4 2")
  }

  mutating func zigzag(x: ClosedRange<Int>, y: Int) {
    let teeth = String(repeating: "l8 10l8 -10", count: max(1, x.count / 16))
    path("fault", "M\(x.lowerBound) \(y - 5)\(teeth)")
  }

  func document(title: String, description: String, width: Int, height: Int) -> String {
    let markers = [("head", 9, "#1F2933"), ("light-head", 7, "#7B8794")].map { id, size, color in
      "<marker id='\(id)' viewBox='0 0 10 10' refX='9' refY='5' markerWidth='\(size)' "
        + "markerHeight='\(size)' markerUnits='userSpaceOnUse' orient='auto'>"
        + "<path d='M0 1L10 5L0 9z' fill='\(color)'/></marker>"
    }
    return """
      <svg xmlns='http://www.w3.org/2000/svg' width='\(width)' height='\(height)' \
      viewBox='0 0 \(width) \(height)' role='img'>
      <title>\(Self.escape(title))</title>
      <desc>\(Self.escape(description))</desc>
      <style>
      \(Self.stylesheet)
      </style>
      <defs>\(markers.joined())</defs>
      <rect class='card' x='0.5' y='0.5' width='\(width - 1)' height='\(height - 1)' rx='12'/>
      \(elements.joined(separator: "\n"))
      </svg>

      """
  }

  private static func escape(_ text: String) -> String {
    text.map { ["&": "&amp;", "<": "&lt;", ">": "&gt;"][$0] ?? String($0) }.joined()
  }

  private static let stylesheet: String = """
    text { font: 13px system-ui, -apple-system, "Segoe UI", Helvetica, Arial, sans-serif;
      fill: #1F2933; }
    .heading { font-size: 16px; font-weight: 600; } .name { font-weight: 600; }
    .note { fill: #52606D; } .on-dark { fill: #FFFFFF; } .failure { fill: #B3261E; }
    .number { font-size: 11px; font-weight: 600; text-anchor: middle; }
    .card { fill: #FBFAF7; stroke: #D9DDE1; }
    .badge { fill: #FFFFFF; stroke: #1F2933; stroke-width: 1.5; }
    .follower { fill: #EEF1F4; stroke: #66737F; stroke-width: 1.5; }
    .candidate { fill: #FFD58A; stroke: #A85A00; stroke-width: 1.5; stroke-dasharray: 5 3; }
    .leader { fill: #00704A; stroke: #00704A; stroke-width: 1.5; }
    .paused { fill: #FFFFFF; stroke: #66737F; stroke-width: 1.5; stroke-dasharray: 2 4; }
    .crashed { fill: none; stroke: #B3261E; stroke-width: 1.5; stroke-dasharray: 2 3; }
    .term0 { fill: #E3E6E9; } .term1 { fill: #CDE4FA; } .term2 { fill: #FBE3E8; }
    .term3 { fill: #BFAEE6; } .term4 { fill: #F3EE9E; }
    .line, .arrow { fill: none; stroke: #1F2933; stroke-width: 1.5; }
    .arrow { marker-end: url(#head); }
    .heartbeat { fill: none; stroke: #7B8794; marker-end: url(#light-head); }
    .reply { stroke-dasharray: 4 3; } .snapshot { stroke-width: 4; } .lost { marker-end: none; }
    .fault { fill: none; stroke: #B3261E; stroke-width: 2; stroke-linecap: round;
      stroke-linejoin: round; }
    """
}
