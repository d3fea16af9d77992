import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The status panel at the top of the terminal.
@Suite(.concurrent) struct PanelTests {
  private let output = OutputRecorder()

  private func makeConsole(height: Int?, isInteractive: Bool = true) -> Console {
    Console(
      style: .plain, isInteractive: isInteractive, height: { height },
      output: { [output] in output.add($0) }, errors: { _ in })
  }

  @Test func `updating the panel doesn't move the cursor`() {
    let console = makeConsole(height: 12)
    #expect(console.showPanel(["one", "two"]))
    let firstOutput = output.text
    // The old text scrolls away, the last ten rows become the scroll region, and the cursor is
    // restored.
    #expect(
      firstOutput == String(repeating: "\n", count: 12) + "\u{1B}[3;12r\u{1B}[12;1H"
        + "\u{1B}7\u{1B}[H\u{1B}[2Kone\r\n\u{1B}[2Ktwo\r\n\u{1B}8")
    console.showPanel(["one", "three"])
    #expect(output.text == firstOutput + "\u{1B}7\u{1B}[H\u{1B}[2Kone\r\n\u{1B}[2Kthree\r\n\u{1B}8")
    console.endPanel()
    #expect(output.text.hasSuffix("\u{1B}8\u{1B}[r\u{1B}[12;1H\n"))
    let finalOutput = output.text
    console.endPanel()
    #expect(output.text == finalOutput)
  }

  @Test(arguments: [(9, true), (nil, true), (40, false)])
  func `nothing is drawn without a terminal or without enough room`(
    _ height: Int?, _ isInteractive: Bool
  ) {
    let console = makeConsole(height: height, isInteractive: isInteractive)
    #expect(!console.showPanel(["one", "two"]))
    console.endPanel()
    #expect(output.text == "")
  }
}
