import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// How `swift build` is started, and how `carry` and `update` avoid it without the fast path.
@Suite(.concurrent) struct FullBuildTests {
  private let tasks: Chapter = Curriculum.chapters[0]

  /// Verifies an answer that passes step 1.1 and crashes in step 1.2.
  private func passingSteps(in workbook: TestWorkbook, _ context: CommandContext) async throws
    -> [String]
  {
    var context = context
    context.environment["WORKBOOK_FULL_BUILD"] = "1"
    let text = try workbook.read(tasks.statePath)
      .replacing(
        "todo(\"\(tasks.steps[0].heading)\")",
        with: "var all = names; for i in all.indices { all[i] = try await files.read(all[i]) }; "
          + "return all"
      )
      .replacing("todo(\"\(tasks.steps[1].heading)\")", with: "fatalError()")
    return try await ToolchainEvaluator().passingSteps(
      among: Array(tasks.steps.prefix(3)), in: Submission([tasks.statePath: text], chapter: tasks),
      context: context
    ).map(\.number)
  }

  @Test func `verification builds the workbook's own runner once, and no copy`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    for _ in 1...2 { #expect(try await passingSteps(in: workbook, context) == ["1.1"]) }
    #expect(workbook.builds.count == 1 && !workbook.exists(".build/copy"))
  }

  @Test(arguments: TestWorkbook.brokenCompilers)
  func `without a library that loads, verification builds a copy`(swiftc: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    try workbook.replaceCompiler(with: swiftc)
    try workbook.writeScript("echo \(workbook.products.path.shellQuoted)", to: "bin/swift")
    _ = try await passingSteps(in: workbook, context)
    #expect(try workbook.read(".build/copy/\(tasks.statePath)").contains("all.indices"))
  }

  @Test(arguments: [
    ("echo 'a warning'; echo \"$PWD/toolchain/$2\"", "toolchain"), ("exit 1", "[]"),
    ("echo /missing/swift", "[]"),
  ])
  func `the shim is skipped if xcrun finds the program behind it`(xcrun: String, build: String)
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts()
    try workbook.writeScript(xcrun, to: "bin/xcrun")
    try workbook.writeScript("echo toolchain >>builds", to: "toolchain/swift")
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    #expect(workbook.builds == [build])
  }

  @Test func `a toolchain that comes before the shim on the PATH is used`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    var context = try workbook.withProducts()
    try workbook.writeScript("echo \"$PWD/bin/swift\"", to: "bin/xcrun")
    try workbook.writeScript("echo swiftly >>builds", to: "swiftly/swift")
    context.environment["PATH"] = "\(workbook.url.path)/swiftly:\(workbook.url.path)/bin"
    _ = try await ProgramBuilder(context).bareRunner(for: tasks)
    #expect(workbook.builds == ["swiftly"])
  }

  @Test(arguments: [true, false]) func `only a first build is announced`(isFirst: Bool) async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let context = try workbook.withProducts(omitting: isFirst ? [tasks.bareRunnerName] : [])
    let built: URL = try workbook.builtProducts.appending(path: tasks.bareRunnerName)
    try workbook.writeScript(
      "ln -sf \(built.path.shellQuoted) \(workbook.products.path.shellQuoted)", to: "bin/swift")
    for _ in 1...2 { _ = try await ProgramBuilder(context).bareRunner(for: tasks) }
    #expect(workbook.errors.text.ranges(of: "first build").count == (isFirst ? 1 : 0))
    #expect(workbook.output.text.isEmpty)
  }
}
