import Foundation
import Testing

@testable import CLI

@Suite(.concurrent) struct DiagnosticLabelTests {
  @Test(arguments: ["SendingRisksDataRace", "RegionIsolation::SendingRisksDataRace"])
  func `the name of a diagnostic group isn't part of the message`(_ group: String) {
    let line = "/w/Chapters/01-Tasks/State.swift:3:5: error: sending 'x' is risky [#\(group)]"
    let log = BuildLog(lines: [line], root: URL(fileURLWithPath: "/w"))
    #expect(log.errors.map(\.message) == ["sending 'x' is risky"])
  }
}
