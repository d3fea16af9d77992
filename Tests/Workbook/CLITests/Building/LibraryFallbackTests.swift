import Curriculum
import Foundation
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import Grading

/// Breaks libraries in each way that an unknown machine might, to see the full build take over.
@Suite(.concurrent) struct LibraryFallbackTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  /// Returns a context whose runner is up to date, and whose `swiftc` is a script.
  ///
  /// - Parameter swiftc: The script, which can call the real compiler as `real`.
  private func context(of workbook: TestWorkbook, swiftc: String) async throws -> CommandContext {
    let context: CommandContext = try workbook.withProducts()
    let real: URL = try #require(SearchPath(ProcessInfo.processInfo.environment).find("swiftc"))
    try workbook.writeScript(
      """
      real() { \(real.path.shellQuoted) "$@"; }
      echo >>\(workbook.url.path.shellQuoted)/compilations
      \(swiftc)
      """, to: "bin/swiftc")
    _ = try await ChapterBuilder(context).runner(for: tasks).get()
    return context
  }

  private func usesLibrary(_ context: CommandContext) async throws -> Bool {
    let submission = Submission(chapter: tasks, context: context)
    return try await ChapterBuilder(context).build(submission).get().plugin != nil
  }

  private func answerFirstStep(_ code: String, in workbook: TestWorkbook) throws {
    let skeleton: String = try workbook.read(tasks.statePath)
    try workbook.write(
      skeleton.replacing("todo(\"\(tasks.steps[0].heading)\")", with: code), to: tasks.statePath)
  }

  @Test func `the trial runs once for each toolchain`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@""#)
    for _ in 1...2 { #expect(try await usesLibrary(context)) }
    // The right answer, the wrong answer, and the learner's.
    #expect(try workbook.read("compilations").count == 3)
    try workbook.writeScript("exit 1", to: "bin/swiftc")
    #expect(try await !usesLibrary(context))
  }

  @Test(arguments: Sweep.isExhaustive ? Curriculum.chapters.map(\.number) : [3])
  func `any chapter can be used for the trial`(number: Int) async throws {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let builder = ChapterBuilder(try workbook.withProducts())
    let failure = try await builder.trial(for: workbook.chapter(number)).run()
    #expect(failure == nil, "\(failure?.details ?? [])")
  }

  @Test(arguments: [
    (TestWorkbook.brokenCompilers[0], "a library couldn't be built or loaded"),
    (TestWorkbook.brokenCompilers[1], "a library couldn't be built or loaded"),
    (
      #"sed -i.old 's/return contents/return []/' Chapters/*/State.swift; real "$@""#,
      "a right answer failed in a library"
    ),
    (
      #"cp "${0%/bin/*}"/Solutions/01-Tasks/State.swift Chapters/01-Tasks; real "$@""#,
      "a wrong answer passed in a library"
    ),
  ])
  func `after a failed trial, checks use the full build and doctor says why`(
    swiftc: String, reason: String
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: swiftc)
    for _ in 1...2 { #expect(try await !usesLibrary(context)) }
    #expect(try workbook.read("compilations").count == 2 && workbook.builds.count == 3)
    let diagnosis: Diagnosis = await SelfTest(context: context).checkBuildPath(for: tasks)
    #expect(diagnosis.status == .warning && diagnosis.message.hasSuffix("because \(reason)."))
  }

  @Test func `a failed trial is repeated an hour later`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    var context: CommandContext = try await context(
      of: workbook, swiftc: #"[ -e "$0.works" ] && real "$@""#)
    #expect(try await !usesLibrary(context))
    try workbook.write("", to: "bin/swiftc.works")
    #expect(try await !usesLibrary(context))
    context.clock = .fixed(at: context.clock.now + 3_600)
    #expect(try await usesLibrary(context))
  }

  @Test func `code that links but doesn't load gets the full build, and doctor says why`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    _ = try await ChapterBuilder(context).runner(for: tasks).get()
    try workbook.write(
      "@_silgen_name(\"absent\") func absent()\npublic func call() { absent() }",
      to: "Chapters/01-Tasks/Helper.swift")
    #expect(try await !usesLibrary(context))
    let diagnosis: Diagnosis = await SelfTest(context: context).checkBuildPath(for: tasks)
    #expect(diagnosis.status == .warning && diagnosis.details.joined().contains("absent"))
  }

  /// The stand-in for `swift build` leaves the skeleton in the runner, which shows that it ran.
  @Test(arguments: [
    ("return [names[99]]", "check 1.1"), ("return [names[99]]", "check 1.1.contents"),
    ("var x = 1; while x != 0 { x |= 1 }; return []", "check 1.1"),
  ])
  func `a crash or hang without a line is graded again in the full build`(
    code: String, command: String
  ) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@" -gnone"#)
    try await ChapterBuilder(context).trial(for: tasks).save(nil)
    try answerFirstStep(code, in: workbook)
    _ = await workbook.run(command, in: context)
    #expect(workbook.builds.count == 2)
    #expect(workbook.errors.text.contains("so this run uses the full build"))
    #expect(workbook.output.text.contains("stops at a `todo`"), "\(workbook.output.text)")
  }

  @Test(arguments: [
    ("", true), (" at Chapters/01-Tasks/State.swift", false),
    (" at Chapters/01-Tasks/State.swift:47:38", false),
  ])
  func `an instruction without a line doesn't count against the library`(
    place: String, isMissing: Bool
  ) {
    let frame: String = "  0  0x00007f983ecce28b State.run() + 91 in chapter.so\(place)"
    let log = CrashLog("\(ExceededLimit.loop.marker)\n\(frame)\n", signal: SIGILL)
    #expect(log.isMissingLine == isMissing)
  }

  @Test func `nor does a hang that's stopped in the simulator, between two tasks`() {
    let frame: String = "  0  0x00007f98 run() + 91 in Runner03 at /w/Sources/Simulation.swift:9:1"
    #expect(!CrashLog("\(ExceededLimit.loop.marker)\n\(frame)\n", signal: SIGILL).isMissingLine)
  }

  @Test func `the library's verdict stands if the full build fails`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@" -gnone"#)
    try await ChapterBuilder(context).trial(for: tasks).save(nil)
    try workbook.writeScript("exit 1", to: "bin/swift")
    try answerFirstStep("return [names[99]]", in: workbook)
    #expect(await workbook.run("check 1.1", in: context) == 1)
    #expect(workbook.output.text.contains("crashed: Index out of range"))
  }

  @Test(arguments: [
    ("exit 0", false), ("exit 127", false), ("exit \(DebugSession.noBreakpointsCode)", true),
  ])
  func `debugging uses the full build only if LLDB finds no code`(lldb: String, isFull: Bool)
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    _ = try await ChapterBuilder(context).runner(for: tasks).get()
    try workbook.writeScript(lldb, to: "bin/lldb")
    try answerFirstStep("return []", in: workbook)
    _ = await workbook.run("check 1.1 --prepare-debug", in: context)
    #expect(workbook.builds.count == (isFull ? 2 : 1))
    #expect(workbook.output.text.contains("Ready to debug") != isFull)
  }

  @Test func `a library's line numbers are kept beside it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(
      of: workbook, swiftc: #"real "$@" && mkdir -p chapter.so.dSYM/Contents"#)
    let trial: LibraryTrial = try await ChapterBuilder(context).trial(for: tasks)
    try trial.save(nil)
    let compiler = try #require(await trial.trustedCompiler())
    let program = try await compiler.compile(Submission(chapter: tasks, context: context)).get()
    let library: URL = try #require(program.plugin)
    #expect(FileManager.default.fileExists(atPath: library.path + ".dSYM/Contents"))
  }
}
