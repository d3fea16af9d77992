import Foundation
import Grading
import Platform
import Testing

@testable import CLI

/// What `doctor` says of machines that are not at hand.
@Suite(.concurrent) struct DoctorTests {
  private let home = URL(fileURLWithPath: "/Users/ada")

  private func facts(_ change: (inout SystemInfo) -> Void = { _ in }) -> SystemInfo {
    var facts = SystemInfo(
      machine: MachineInfo(processor: "Abacus 7", cores: 2, memory: 8 << 30, system: "macOS 26.2"),
      isMac: true, swift: "Apple Swift version 6.3 (swiftlang-6.3.0.1 clang-1700)", needed: "6.3",
      developerFolder: "/Library/Developer/CommandLineTools", git: "git version 2.50.1",
      freeDisk: 100_000_000_000, root: home.appendingPathComponent("raft"), home: home,
      isWritable: true)
    change(&facts)
    return facts
  }

  private func report(_ facts: SystemInfo) -> DoctorReport {
    DoctorReport(home: home, diagnoses: facts.diagnoses)
  }

  @Test func `a machine that is ready`() {
    let report = report(facts())
    #expect(report.isReady && report.isAllOK)
    #expect(
      report.text == """
          ✓ machine           Abacus 7, 2 cores, 9 GB, macOS 26.2
          ✓ Swift             6.3, with the tools in /Library/Developer/CommandLineTools
          ✓ git               2.50.1
          ✓ disk              100 GB are free.
          ✓ folder            ~/raft
          ✓ network           Programs reach each other at 127.0.0.1.

        """)
  }

  @Test func `what the workbook cannot do without`() {
    let changes: [(String, (inout SystemInfo) -> Void)] = [
      ("6.2.3 is too old: the workbook needs 6.3.", { $0.swift = "Swift version 6.2.3 (x)" }),
      ("`swift --version` does not work here.", { $0.swift = nil }),
      ("Type `xcode-select --install`.", { $0.developerFolder = nil }),
      ("~/raft cannot be written", { $0.isWritable = false }),
      ("700 MB are free.", { $0.freeDiskBytes = 700_000_000 }),
    ]
    for (sentence, change) in changes {
      let report = report(facts(change))
      #expect(!report.isReady)
      let bad = report.diagnoses.filter { $0.status == .error }
      #expect(bad.count == 1 && bad[0].remedy != nil)
      #expect(report.text.contains(sentence), "\(report.text)")
    }
    // 6.10 is later than 6.3.
    #expect(report(facts { $0.swift = "Swift version 6.10" }).isReady)
  }

  @Test func `what is worth knowing stops nobody`() {
    let changes: [(String, (inout SystemInfo) -> Void)] = [
      ("may be kept in iCloud", { $0.root = $0.home.appendingPathComponent("Desktop/raft") }),
      ("is missing", { $0.git = nil }),
      (
        "little memory",
        { $0.machine = MachineInfo(processor: "", cores: 1, memory: 1, system: "") }
      ),
      ("It is not allowed", { $0.networkProblem = "It is not allowed (listening)." }),
    ]
    for (sentence, change) in changes {
      let report = report(facts(change))
      #expect(report.isReady && !report.isAllOK)
      #expect(report.text.contains(sentence), "\(report.text)")
    }
    let linux = facts {
      $0.isMac = false
      $0.developerFolder = nil
      $0.root = $0.home.appendingPathComponent("Desktop/raft")
    }
    #expect(report(linux).isAllOK)
  }

  @Test func `the report names no person, and has the end of what a program printed`() {
    var report = report(facts())
    let printed = (1...500).map { "/Users/ada/raft/x.swift:\($0)" }
    report.diagnoses = [Diagnosis("tests", .error, "fail in /Users/ada.", details: printed)]
    #expect(report.text.hasPrefix("  ✗ tests             fail in ~.\n"))
    #expect(!report.text.contains("ada"))
    #expect(report.text.hasSuffix("      | ~/raft/x.swift:500\n"))
    #expect(report.text.split(separator: "\n").count == 201)
    #expect(report.lines(for: report.diagnoses[0], style: .plain).count == 1)
  }

  @Test func `a mistake is told at its line, elsewhere, or as something else`() {
    let place = SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 32)
    func state(_ status: StepResult.Status, _ line: Int?) -> Diagnosis.Status {
      let found = line.map { SourcePosition(file: place.file, line: $0) }
      let verdict = StepResult(step: Step("1.1", "In turn", []), status: status, position: found)
      return SelfTest.diagnose("a crash", verdict, expecting: .crashed, at: place).status
    }
    #expect(state(.crashed, 32) == .ok)
    #expect(state(.crashed, 30) == .warning)
    #expect(state(.crashed, nil) == .warning)
    #expect(state(.timeout, 32) == .error)
  }
}
