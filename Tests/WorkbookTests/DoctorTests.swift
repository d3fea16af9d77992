import Foundation
import Lab
import Platform
import Testing

@testable import Commands

/// What `doctor` says of machines that are not at hand.
@Suite(.concurrent) struct DoctorTests {
  private let home = URL(fileURLWithPath: "/Users/ada")

  private func facts(_ change: (inout MachineFacts) -> Void = { _ in }) -> MachineFacts {
    var facts = MachineFacts(
      machine: Machine(processor: "Abacus 7", cores: 2, memory: 8 << 30, system: "macOS 26.2"),
      isMac: true, swift: "Apple Swift version 6.3 (swiftlang-6.3.0.1 clang-1700)", needed: "6.3",
      developerFolder: "/Library/Developer/CommandLineTools", git: "git version 2.50.1",
      freeDisk: 100_000_000_000, root: home.appendingPathComponent("raft"), home: home,
      isWritable: true)
    change(&facts)
    return facts
  }

  private func report(_ facts: MachineFacts) -> DoctorReport {
    DoctorReport(home: home, diagnoses: facts.diagnoses)
  }

  @Test func `a machine that is ready`() {
    let report = report(facts())
    #expect(report.isReady && report.isPerfect)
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
    let changes: [(String, (inout MachineFacts) -> Void)] = [
      ("6.2.3 is too old: the workbook needs 6.3.", { $0.swift = "Swift version 6.2.3 (x)" }),
      ("`swift --version` does not work here.", { $0.swift = nil }),
      ("Type `xcode-select --install`.", { $0.developerFolder = nil }),
      ("~/raft cannot be written", { $0.isWritable = false }),
      ("700 MB are free.", { $0.freeDisk = 700_000_000 }),
    ]
    for (sentence, change) in changes {
      let report = report(facts(change))
      #expect(!report.isReady)
      let bad = report.diagnoses.filter { $0.state == .bad }
      #expect(bad.count == 1 && bad[0].next != nil)
      #expect(report.text.contains(sentence), "\(report.text)")
    }
    // 6.10 is later than 6.3.
    #expect(report(facts { $0.swift = "Swift version 6.10" }).isReady)
  }

  @Test func `what is worth knowing stops nobody`() {
    let changes: [(String, (inout MachineFacts) -> Void)] = [
      ("may be kept in iCloud", { $0.root = $0.home.appendingPathComponent("Desktop/raft") }),
      ("is missing", { $0.git = nil }),
      ("little memory", { $0.machine = Machine(processor: "", cores: 1, memory: 1, system: "") }),
      ("It is not allowed", { $0.networkProblem = "It is not allowed (listening)." }),
    ]
    for (sentence, change) in changes {
      let report = report(facts(change))
      #expect(report.isReady && !report.isPerfect)
      #expect(report.text.contains(sentence), "\(report.text)")
    }
    let linux = facts {
      $0.isMac = false
      $0.developerFolder = nil
      $0.root = $0.home.appendingPathComponent("Desktop/raft")
    }
    #expect(report(linux).isPerfect)
  }

  @Test func `the report names no person, and has the end of what a program printed`() {
    var report = report(facts())
    let printed = (1...500).map { "/Users/ada/raft/x.swift:\($0)" }
    report.diagnoses = [Diagnosis("tests", .bad, "fail in /Users/ada.", details: printed)]
    #expect(report.text.hasPrefix("  ✗ tests             fail in ~.\n"))
    #expect(!report.text.contains("ada"))
    #expect(report.text.hasSuffix("      | ~/raft/x.swift:500\n"))
    #expect(report.text.split(separator: "\n").count == 201)
    #expect(report.lines(for: report.diagnoses[0], style: .plain).count == 1)
  }

  @Test func `a mistake is told at its line, elsewhere, or as something else`() {
    let place = Place(file: "Chapters/01-Tasks/State.swift", line: 32)
    func state(_ status: Verdict.Status, _ line: Int?) -> Diagnosis.State {
      let found = line.map { Place(file: place.file, line: $0) }
      let verdict = Verdict(step: Step("1.1", "In turn", []), status: status, place: found)
      return Rehearsal.judge("a crash", verdict, wanted: .crashed, at: place).state
    }
    #expect(state(.crashed, 32) == .good)
    #expect(state(.crashed, 30) == .doubtful)
    #expect(state(.crashed, nil) == .doubtful)
    #expect(state(.timeout, 32) == .bad)
  }
}
