import Dashboard
import Foundation
import Grading
import GradingSupport
import Platform
import Raft
import Testing
import Tracing

/// Tests the SVG diagrams that appear in the chapters.
@Suite(.concurrent) struct SVGDiagramTests {
  /// If this test fails, the failure message shows the command that regenerates the diagram.
  @Test(arguments: [
    ("03-Elections/figures/leader-killed", "simulate 3 --faults leader-killed --from 155 --to 375"),
    (
      "04-Replication/figures/isolated-leader",
      "simulate 4 --faults isolated-leader --from 575 --to 632"
    ),
  ])
  func `the committed diagrams are up to date`(_ name: String, _ command: String) async throws {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-diagram-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = folder.appendingPathComponent("diagram.svg")
    let child = ChildProcess(
      executable: BuildProducts.runner(ofChapter: command.split(separator: " ")[1]),
      arguments: command.split(separator: " ").map(String.init)
        + ["--subject", "solution", "--svg", file.path],
      environment: ["SWIFT_DETERMINISTIC_HASHING": "1"])
    let status = try await child.run { _ in }
    #expect(status == .exited(0))
    let path = "Chapters/\(name).svg"
    let committedSVG = try String(
      contentsOf: StepLauncher.root.appendingPathComponent(path), encoding: .utf8)
    let svg = try String(contentsOf: file, encoding: .utf8)
    // `ScenarioTests` checks on every toolchain that the run shows what its scenario promises.
    #expect(
      RecordingToolchain.isCurrent ? svg == committedSVG : svg.contains("class='leader'"),
      "swift run workbook \(command) --solution --svg \(path)")
  }

  @Test func `a brief leader and its crash are both labeled`() throws {
    let file = StepLauncher.root
      .appendingPathComponent("Chapters/03-Elections/figures/leader-killed.svg")
    let svg = try String(contentsOf: file, encoding: .utf8)
    #expect(svg.ranges(of: "<text class='on-dark'").count == 2)
    #expect(svg.contains(/<text class='failure'[^>]*>crashed</))
  }

  @Test func `a diagram loads no resources and runs no scripts`() throws {
    var trace = try trace()
    var event = Trace.Event(time: 1, .called, 1)
    (event.detail, event.command) = ("propose", "</text><script>alert(1)</script>&")
    trace.events.insert(event, at: 3)
    let svg = SVGDiagram(trace: trace, span: 0...1_000_000_000).svg
    #expect(svg.hasPrefix("<svg ") && svg.hasSuffix("</svg>\n"))
    #expect(svg.contains("rejects “&lt;/text&gt;&lt;script&gt;alert(1)&lt;/script&gt;&amp;”"))
    for word in ["<script", "href", "url(h", "@import", "<image", "https:"] {
      #expect(!svg.contains(word), "\(word)")
    }
  }

  @Test func `a lost message ends in a cross`() throws {
    let trace = try trace()
    // Not every reply is drawn, so look for a lost request.
    let requests = trace.events.filter { $0.kind == .sent && $0.inReplyTo == nil }
    let numbers = Set(requests.map(\.number))
    let lost = try #require(trace.events.first { $0.kind == .lost && numbers.contains($0.number) })
    let sent = try #require(requests.first { $0.number == lost.number })
    let svg = SVGDiagram(trace: trace, span: sent.time...lost.time).svg
    #expect(svg.contains(#/lost' d='[^']*'/>\n<path class='fault'/#))
    #expect(SVGDiagram(trace: trace, span: 0...0).svg.contains(">S3</text>"))
  }

  @Test(arguments: [0, 200_000_000, 2_000_000_000] as [Int64])
  func `the legend lists exactly the arrows and roles that are drawn`(_ end: Int64) throws {
    let svg = SVGDiagram(trace: try trace(), span: 0...end).svg
    let axis = try #require(svg.firstRange(of: "time (not to scale)"))
    let (lanes, legend) = (svg[..<axis.lowerBound], svg[axis.upperBound...])
    let names = [
      "arrow": "request", "arrow reply": "reply", "heartbeat": "heartbeat",
      "candidate": "candidate", "leader": "leader", "crashed": "crashed",
    ]
    for (style, name) in names {
      let isDrawn = lanes.contains("class='\(style)'") || lanes.contains("class='\(style) lost'")
      #expect(legend.contains(">\(name)</text>") == isDrawn, "\(name)")
    }
    #expect(legend.contains(">lost message<") == lanes.contains(" lost'"))
  }

  @Test(arguments: [2, 3, 5], 1...UInt64(4))
  func `labels stay inside the image and don't overlap`(_ servers: Int, _ seed: UInt64) throws {
    let trace = try trace(servers: servers, seed: seed)
    let svg = SVGDiagram(trace: trace, span: 0...2_000_000_000).svg
    let width = try #require(svg.firstMatch(of: /width='(\d+)'/).flatMap { Int($0.1) })
    let pattern = /<text class='(\S+)' x='(\d+)' y='(\d+)'>([^<]*)</
    let labels: [(x: ClosedRange<Int>, y: Int)] = try svg.matches(of: pattern).map { match in
      let (x, y) = (try #require(Int(match.2)), try #require(Int(match.3)))
      let size = match.4.count * 7
      return (match.1 == "number" ? (x - size / 2)...(x + size / 2) : x...(x + size), y)
    }
    #expect(labels.count > 20)
    for (index, label) in labels.enumerated() {
      #expect(label.x.upperBound < width)
      #expect(!labels[..<index].contains { $0.x.overlaps(label.x) && abs($0.y - label.y) < 13 })
    }
  }
}
