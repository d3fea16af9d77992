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
    try workbook.replaceCompiler(
      with: """
        [ $1 != -emit-library ] || echo >>\(workbook.url.path.shellQuoted)/compilations
        \(swiftc)
        """)
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    return context
  }

  private func usesLibrary(_ context: CommandContext) async throws -> Bool {
    let submission = Submission(chapter: tasks, context: context)
    return try await ProgramBuilder(context).build(submission).get().plugin != nil
  }

  @Test func `the trial runs once for each toolchain`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@""#)
    for _ in 1...2 { #expect(try await usesLibrary(context)) }
    // The right answer, the wrong answer, and the learner's.
    #expect(try workbook.read("compilations").count == 3)
    // With swiftly, the `swiftc` on the PATH varies while the toolchain stays the same.
    try workbook.writeScript("exit 1", to: "bin/swiftc")
    #expect(try await usesLibrary(context))
    try workbook.write("rebuilt", to: ".build/platform/debug/Raft.swiftmodule")
    #expect(try await !usesLibrary(context))
  }

  @Test(arguments: Sweep.isExhaustive ? Curriculum.chapters.map(\.number) : [3])
  func `any chapter can be used for the trial`(number: Int) async throws {
    let workbook = try TestWorkbook(solutions: .current)
    defer { workbook.remove() }
    let builder = ProgramBuilder(try workbook.withProducts())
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
    (#"real "$@" -gnone"#, "a crash in a library had no line number"),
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
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    try workbook.write(
      "@_silgen_name(\"absent\") func absent()\npublic func call() { absent() }",
      to: "Chapters/01-Tasks/Helper.swift")
    #expect(try await !usesLibrary(context))
    let diagnosis: Diagnosis = await SelfTest(context: context).checkBuildPath(for: tasks)
    #expect(diagnosis.status == .warning && diagnosis.details.joined().contains("absent"))
  }

  @Test func `libraries without line numbers still verify a rewrite`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@" -gnone"#)
    #expect(try await ProgramBuilder(context, need: .lineNumbers).fastPath(for: tasks) == nil)
    #expect(try await ProgramBuilder(context, need: .verdicts).fastPath(for: tasks) != nil)
  }

  @Test func `the fast path stays on if the runner's own frames have no lines either`() {
    let frame: String = "  0  0x00007f98 run() + 91 in BareRunner01.kept"
    #expect(!CrashLog(frame, signal: SIGILL).hasLineNumbers)
    #expect(CrashLog(frame + " at /w/Sources/Check.swift:9:1", signal: SIGILL).hasLineNumbers)
  }

  @Test(arguments: ["check 1.1", "check 1.1.contents"])
  func `a crash without a line doesn't start SwiftPM`(command: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(of: workbook, swiftc: #"real "$@" -gnone"#)
    try await ProgramBuilder(context).trial(for: tasks).save(nil)
    try workbook.answerFirstStep("return [names[99]]")
    #expect(await workbook.run(command, in: context) == 1)
    #expect(workbook.output.text.contains("crashed: Index out of range"))
    #expect(workbook.builds.count == 1)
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
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    try workbook.writeScript(lldb, to: "bin/lldb")
    try workbook.answerFirstStep("return []")
    _ = await workbook.run("check 1.1 --prepare-debug", in: context)
    #expect(workbook.builds.count == (isFull ? 2 : 1))
    #expect(workbook.output.text.contains("Ready to debug") != isFull)
  }

  @Test func `a library's line numbers are kept beside it`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try await context(
      of: workbook, swiftc: #"real "$@" && mkdir -p chapter.so.dSYM/Contents"#)
    let trial: LibraryTrial = try await ProgramBuilder(context).trial(for: tasks)
    trial.save(nil)
    let fastPath = try #require(try await trial.trustedPath(needsLineNumbers: true))
    let submission = Submission(chapter: tasks, context: context)
    let program: ChapterProgram = try await fastPath.program(for: submission).get()
    let library: URL = try #require(program.plugin)
    #expect(FileManager.default.fileExists(atPath: library.path + ".dSYM/Contents"))
  }
}
