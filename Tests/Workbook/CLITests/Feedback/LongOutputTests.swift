import Foundation
import Platform
import Testing

@testable import Feedback
@testable import Grading
@testable import Simulator

/// Gives the readers of a child's output long, unbroken and malformed text before what they look
/// for.
///
/// The inputs are long enough that a reader with quadratic cost would never finish.
@Suite(.concurrent) struct LongOutputTests {
  private static let fragments: [String] = [
    "a", "1", " ", "/", ".", ":", "é", "\u{301}", "\r", "\u{1B}[", "\u{1E}", "a/", "1 0x", ":1:",
    ".swift:", ".swift:1", " Chapters/01-a/", "CONTINUATION MISUSE: ", " [#", "| ", "error: /",
  ]
  private static let state: String = "Chapters/01-Tasks/State.swift"

  /// Returns one line of about 100 KB. The first seeds repeat a single fragment.
  private func noise(seed: Int) -> String {
    var rng = SeededGenerator(seed: UInt64(seed))
    let isMixed = seed >= Self.fragments.count
    var text = isMixed ? "1 " : ""
    while text.utf8.count < 100_000 {
      let fragment = isMixed ? rng.pick(from: Self.fragments) : Self.fragments[seed]
      text += String(repeating: fragment, count: rng.heavyTailed(upTo: 10_000))
    }
    return text
  }

  @Test(arguments: 0..<fragments.count + 4) func `a crash is found after any output`(seed: Int) {
    let text = noise(seed: seed) + " Chapter01/State.swift:7: Fatal error: on purpose\n"
    let log = CrashLog(text, signal: SIGILL, paths: [Self.state])
    #expect(log.reason == "on purpose")
    #expect(log.position?.line == 7)
    // Mixed noise can look like a stack frame, which gives its own path.
    if seed < Self.fragments.count { #expect(log.position?.file == Self.state) }
    let lines = CrashLog.printedLines(in: Data((noise(seed: seed) + " \nlast\n").utf8))
    #expect(lines.last == "last" && lines.allSatisfy { $0.count <= CrashLog.maxLineLength + 1 })
  }

  @Test(arguments: 0..<fragments.count + 4) func `a compiler's error is found among any lines`(
    seed: Int
  ) {
    let noise = noise(seed: seed)
    let lines = [noise, "  | \(noise) x", "\(Self.state):3:5: error: oops \(noise) x", noise]
    let error = BuildLog(lines: lines, root: URL(filePath: "/root")).errors.first
    #expect(error?.position == SourcePosition(file: Self.state, line: 3))
  }

  @Test(arguments: 0..<fragments.count) func `a transcript keeps every print without a newline`(
    seed: Int
  ) {
    let piece = Self.fragments[seed] + "xxxxxxxx"
    let event = TranscriptLine(time: .zero, lane: "S1", text: "done", isOutput: false)
    let prints = String(
      repeating: piece + OutputMarker.marker(printedBy: "S1", at: 0), count: 5_000)
    let text =
      OutputMarker.marker(run: 1) + prints + noise(seed: seed)
      + OutputMarker.marker(event: event)
    let lines = CapturedOutput(Data(text.utf8)).transcript(ofRun: 1).lines
    #expect(lines.last == event)
    #expect(lines.flatMap(\.text.utf8).count { $0 == UInt8(ascii: "x") } >= 40_000)
  }
}
