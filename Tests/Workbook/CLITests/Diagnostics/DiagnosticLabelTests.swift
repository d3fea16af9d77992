import Foundation
import Testing

@testable import CLI
@testable import Feedback

@Suite(.concurrent) struct DiagnosticLabelTests {
  @Test(arguments: ["SendingRisksDataRace", "RegionIsolation::SendingRisksDataRace"])
  func `the name of a diagnostic group isn't part of the message`(_ group: String) {
    let line = "/w/Chapters/01-Tasks/State.swift:3:5: error: sending 'x' is risky [#\(group)]"
    let log = BuildLog(lines: [line], root: URL(fileURLWithPath: "/w"))
    #expect(log.errors.map(\.message) == ["sending 'x' is risky"])
  }

  @Test(arguments: ["/w", "/Zoë's Raft", "/a|b: c"])
  func `the dependency scanner's errors are parsed like the compiler's`(_ root: String) {
    let path = "Chapters/02-Counter/State.swift"
    let lines = [
      "error: \(root)/\(path):1:8 unable to resolve module dependency: 'Collections'",
      "error: \(root)/\(path):5:1 expected '}' in actor: FixIt(textToInsert: \"}\")",
      "\(root)/\(path):5:1: error: expected '}' in actor", "error: Build failed",
    ]
    #expect(
      BuildLog(lines: lines, root: URL(fileURLWithPath: root)).errors.map(\.headline) == [
        "\(path):1:8: error: unable to resolve module dependency: 'Collections'",
        "\(path):5:1: error: expected '}' in actor",
      ])
  }
}
