import Curriculum
import Foundation
import Platform
import Releases
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import Grading

/// The diagnoses that `doctor` gives for simulated machines.
@Suite(.concurrent) struct DoctorTests {
  private let home = URL(fileURLWithPath: "/Users/ada")

  private func info(_ change: (inout SystemInfo) -> Void = { _ in }) -> SystemInfo {
    var info = SystemInfo(
      machine: MachineInfo(processor: "Abacus 7", cores: 2, memory: 8 << 30, system: "macOS 26.2"),
      swiftVersionOutput: "Apple Swift version 6.3 (swiftlang-6.3.0.1 clang-1700)",
      requiredSwiftVersion: "6.3", developerFolder: "/Applications/Xcode.app/Contents/Developer",
      gitVersionOutput: "git version 2.50.1",
      freeDiskBytes: 100_000_000_000, root: home.appendingPathComponent("raft"), home: home,
      isWritable: true)
    change(&info)
    return info
  }

  private func report(_ info: SystemInfo) -> DoctorReport {
    DoctorReport(home: home, diagnoses: info.diagnoses)
  }

  @Test func `a healthy machine passes every check`() {
    let report = report(info())
    #expect(report.isReady && report.isAllOK)
    #expect(
      report.text == """
          ✓ workbook          \(WorkbookVersion.current)
          ✓ machine           Abacus 7, 2 cores, 9 GB, macOS 26.2
          ✓ Swift             6.3, with the tools in /Applications/Xcode.app/Contents/Developer
          ✓ runtime           Has the hooks that the simulator needs.
          ✓ git               2.50.1
          ✓ disk              100 GB free.
          ✓ folder            ~/raft
          ✓ network           Connections to 127.0.0.1 work.

        """)
  }

  @Test func `too little space for a whole build is a warning`() {
    let report: DoctorReport = report(info { $0.freeDiskBytes = 1_200_000_000 })
    #expect(report.isReady && report.text.contains("! disk"))
  }

  @Test func `a missing requirement is an error`() {
    let changes: [(String, (inout SystemInfo) -> Void)] = [
      (
        "6.2.3 is too old. The workbook requires 6.3.",
        { $0.swiftVersionOutput = "Swift version 6.2.3 (x)" }
      ),
      ("`swift --version` failed.", { $0.swiftVersionOutput = nil }),
      ("Without Xcode", { $0.developerFolder = nil }),
      ("~/raft, which isn't writable", { $0.isWritable = false }),
      ("Update to macOS 26.2", { $0.missingRuntimeSymbols = ["swift_task_getMainExecutor_hook"] }),
      ("700 MB free.", { $0.freeDiskBytes = 700_000_000 }),
    ]
    for (message, change) in changes {
      let report = report(info(change))
      #expect(!report.isReady)
      let errors = report.diagnoses.filter { $0.status == .error }
      #expect(errors.count == 1 && errors[0].remedy != nil)
      #expect(report.text.contains(message), "\(report.text)")
    }
    // Versions compare numerically, so 6.10 is newer than 6.3.
    #expect(report(info { $0.swiftVersionOutput = "Swift version 6.10" }).isReady)
  }

  @Test func `a machine with warnings is still ready`() {
    let changes: [(String, (inout SystemInfo) -> Void)] = [
      ("may be synced with iCloud", { $0.root = $0.home.appendingPathComponent("Desktop/raft") }),
      ("Not installed", { $0.gitVersionOutput = nil }),
      (
        "run out of memory",
        { $0.machine = MachineInfo(processor: "", cores: 1, memory: 1, system: "") }
      ),
      ("It is not allowed", { $0.networkProblem = "It is not allowed (listening)." }),
    ]
    for (message, change) in changes {
      let report = report(info(change))
      #expect(report.isReady && !report.isAllOK)
      #expect(report.text.contains(message), "\(report.text)")
    }
    let linux = info {
      $0.machine = MachineInfo(processor: "", cores: 2, memory: 8 << 30, system: "Debian 12")
      $0.developerFolder = nil
      $0.root = $0.home.appendingPathComponent("Desktop/raft")
    }
    #expect(report(linux).isAllOK)
  }

  @Test(arguments: [
    ("6.3", Optional("/Library/Developer/CommandLineTools"), Diagnosis.Status.warning, true),
    ("6.1", "/Library/Developer/CommandLineTools", .error, true), ("6.3", nil, .error, true),
    ("6.1", "/Applications/Xcode.app/Contents/Developer", .error, false),
    ("6.3", "/Applications/Xcode-beta.app/Contents/Developer", .ok, false),
  ])
  func `doctor explains how to select Xcode on a Mac`(
    version: String, folder: String?, status: Diagnosis.Status, namesSwitch: Bool
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.writeScript("echo Apple Swift version \(version)", to: "bin/swift")
    try workbook.writeScript(folder.map { "echo \($0)" } ?? "exit 2", to: "bin/xcode-select")
    var mac: SystemInfo = await SystemInfo.collect(in: context)
    (mac.machine, mac.requiredSwiftVersion) = (info().machine, "6.3")
    let swift: Diagnosis = try #require(mac.diagnoses.first { $0.topic == "Swift" })
    let command: String = "`sudo xcode-select --switch /Applications/Xcode.app`"
    #expect(swift.status == status)
    #expect((swift.remedy ?? "").contains(command) == namesSwitch)
  }

  @Test func `the advice for a failed build names the heading of a table`() throws {
    let advice = try #require(PackageBuilder.advice.firstMatch(of: /“(.+)” in (\S+\.md)/))
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    #expect(try context.read(String(advice.2)).contains("# \(advice.1)\n\n| Symptom |"))
  }

  @Test func `a build error outside the chapters ends with that advice`() async {
    let log = BuildLog(lines: ["error: link command failed"], root: URL(fileURLWithPath: "/w"))
    let context = CommandContext(root: URL(fileURLWithPath: "/w"), console: .silent)
    #expect(await log.workbookError(in: context).description.hasSuffix(PackageBuilder.advice))
  }

  @Test(arguments: ["check 1", "simulate 3", "book", "finale", "doctor"])
  func `a command that fails to build gives that advice`(command: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    try workbook.writeScript(
      "[ $1 = --version ] && echo Swift version 99 || { echo 'error: no SDK'; exit 1; }",
      to: "bin/swift")
    #expect(await workbook.run(command, in: context) == 1)
    let text: String = workbook.output.text + workbook.errors.text
    #expect(text.collapsingWhitespace.contains(PackageBuilder.advice), "\(text)")
  }

  @Test func `the report hides the home folder and keeps the end of a program's output`() {
    var report = report(info())
    let printed = (1...500).map { "/Users/ada/raft/x.swift:\($0)" }
    report.diagnoses = [Diagnosis("tests", .error, "fail in /Users/ada.", details: printed)]
    #expect(report.text.hasPrefix("  ✗ tests             fail in ~.\n"))
    #expect(!report.text.contains("ada"))
    #expect(report.text.hasSuffix("      | ~/raft/x.swift:500\n"))
    #expect(report.text.split(separator: "\n").count == 201)
    #expect(report.lines(for: report.diagnoses[0], style: .plain).count == 1)
  }

  @Test func `a wrong line number is a warning, and a wrong status is an error`() {
    let position = SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 32)
    func state(_ status: StepResult.Status, _ line: Int?) -> Diagnosis.Status {
      let found = line.map { SourcePosition(file: position.file, line: $0) }
      let stepResult = StepResult(
        step: Step("1.1", "Sequential awaits", []), status: status, position: found)
      return SelfTest.diagnose("crash", stepResult, expectedStatus: .crashed, position: position)
        .status
    }
    #expect(state(.crashed, 32) == .ok)
    #expect(state(.crashed, 30) == .warning)
    #expect(state(.crashed, nil) == .warning)
    #expect(state(.timeout, 32) == .error)
  }

  @Test func `blaming the workbook for a learner's crash is an error`() {
    let position = SourcePosition(file: "Chapters/01-Tasks/State.swift", line: 32)
    let rule = Rule("grader.crashed", "The files are read in order.", section: "Tasks")
    let result = StepResult(
      step: Step("1.1", "Sequential awaits", []), status: .crashed,
      violation: RuleViolation(interruptedRule: rule, "The grader crashed.", run: 1))
    let diagnosis = SelfTest.diagnose("crash", result, expectedStatus: .crashed, position: position)
    #expect(diagnosis.status == .error)
  }

  @Test func `the build path is reported, with a warning if the fast path fails`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    var context = try workbook.withProducts()
    func diagnosis() async throws -> Diagnosis {
      await SelfTest(context: context).checkBuildPath(for: try workbook.chapter(1))
    }
    #expect(try await diagnosis().message.hasPrefix("Fast path"))
    let path = try workbook.chapter(1).solutionPath
    try workbook.write("import Missing\n" + workbook.read(path), to: path)
    let failure = try await diagnosis()
    #expect(failure.status == .warning && failure.details.joined().contains("'Missing'"))
    context.environment["WORKBOOK_FULL_BUILD"] = "1"
    #expect(try await diagnosis().remedy?.contains("guess where a bug is") == true)
    try workbook.write(TestWorkbook.solution(of: workbook.chapter(1)), to: path)
    let fullBuild = try await diagnosis()
    #expect(fullBuild.status == .ok && fullBuild.message.hasSuffix("WORKBOOK_FULL_BUILD is set."))
  }

  @Test func `every runtime hook that the simulator uses is checked, and is present`() throws {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let used = try context.swiftFiles(in: "Sources/Simulation/Simulator").flatMap {
      try context.read($0).matches(of: /"(swift_task_\w+)"/).map { String($0.1) }
    }
    #expect(Set(used) == Set(SystemInfo.runtimeSymbols))
    #expect(used.filter { RuntimeSymbol.address(of: $0) == nil } == [])
  }

  @Test func `a sample test that doesn't build is an error, with SwiftPM's output`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let selfTest = SelfTest(context: try workbook.withProducts())
    try workbook.writeScript("[ $1 = test ] && grep -q @Test Tests/*/*.swift", to: "bin/swift")
    #expect(try await selfTest.checkSampleTest().status == .ok)
    try workbook.writeScript("echo 'no macros'; exit 1", to: "bin/swift")
    let failure = try await selfTest.checkSampleTest()
    #expect(failure.status == .error && failure.details.contains("no macros"))
    #expect(failure.remedy?.hasSuffix(PackageBuilder.advice) == true)
  }

  @Test func `a chapter's tests run on its solution, without a scratch copy`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let selfTest = SelfTest(context: try workbook.withProducts())
    try workbook.writeScript("echo $SOLUTION $CHAPTER $@ >>builds", to: "bin/swift")
    #expect(try await selfTest.checkSwiftTest(of: workbook.chapter(2)).status == .ok)
    #expect(workbook.builds == ["1 2 test"] && !workbook.exists(".build/copy"))
  }
}
