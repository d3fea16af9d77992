import Foundation
import Grading
import GradingSupport
import Platform
import SwiftSource
import TestSupport

@testable import CLI
@testable import Feedback

/// A workbook that can grade code end to end, using the runners that were built for these tests.
///
/// A real `swift build` would wait for the lock that `swift test` holds, so a script stands in for
/// it and records how it was called.
extension TestWorkbook {
  private final class Anchor {}

  /// Scripts for `swiftc`. One fails to link, and the other writes a library that can't be loaded.
  static let brokenCompilers: [String] = [
    "[ $1 != -emit-library ] || { echo 'error: link command failed'; exit 1; }",
    "[ $1 != -emit-library ] || echo garbage >chapter.so",
  ]

  var products: URL { url.appendingPathComponent(".build/platform/debug") }

  /// The folder with the products that were built for these tests.
  var builtProducts: URL {
    get throws {
      StepLauncher.forTests(chapter: try chapter(1), anchor: Anchor.self).executableURL
        .deletingLastPathComponent()
    }
  }

  /// One entry for each `swift build` so far, holding the value of `NO_COLOR` in brackets.
  var builds: [String] { ((try? read("builds")) ?? "").split(separator: "\n").map(String.init) }

  /// Links the built products into this workbook, and returns a context that uses them.
  ///
  /// - Parameter omitted: The suffixes of products to leave out.
  func withProducts(omitting omitted: [String] = []) throws -> CommandContext {
    let manager = FileManager.default
    let built: URL = try builtProducts
    try manager.createDirectory(at: products, withIntermediateDirectories: true)
    for name in try manager.contentsOfDirectory(atPath: built.path)
    where !(omitted + ["Submissions", ".record", ".kept", ".cache"]).contains(where: name.hasSuffix)
    {
      try manager.createSymbolicLink(
        at: products.appendingPathComponent(name),
        withDestinationURL: built.appendingPathComponent(name))
    }
    try writeScript("echo \"[$NO_COLOR]\" >>builds", to: "bin/swift")
    var context = self.context
    let path = ProcessInfo.processInfo.environment["PATH", default: ""]
    context.environment = ["PATH": "\(url.path)/bin:\(path)"]
    context.executable = products.appendingPathComponent("workbook")
    context.evaluator = ToolchainEvaluator()
    // Spare each test the trial. It still runs if the test replaces the compiler.
    let first: Chapter = try chapter(1)
    LibraryTrial(first, runner: products.appending(path: first.bareRunnerName), context: context)
      .save(nil)
    return context
  }

  /// Writes an executable shell script. One in `bin` replaces the program of that name.
  func writeScript(_ commands: String, to path: String) throws {
    let file: URL = url.appending(path: path)
    try FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try ShellScript.write(commands, to: file)
  }

  /// Replaces `swiftc` with a script, which can call the real compiler as `real`.
  func replaceCompiler(with script: String) throws {
    let real: String = SearchPath(ProcessInfo.processInfo.environment).find("swiftc")?.path ?? ""
    try writeScript("real() { \(real.shellQuoted) \"$@\"; }\n\(script)", to: "bin/swiftc")
    // The toolchain's identity is the same, so the old compiler's trial would still count.
    try? FileManager.default.removeItem(at: products.appending(path: "Submissions/trial.json"))
  }

  /// Restores chapter 1's skeleton, with `code` as the answer to its first step.
  func answerFirstStep(_ code: String) throws {
    let tasks: Chapter = try chapter(1)
    let todo: String = "todo(\"\(tasks.steps[0].heading)\")"
    try write(context.solution(of: tasks).skeleton.replacing(todo, with: code), to: tasks.statePath)
  }

  func chapter(_ number: Int) throws -> Chapter { try ChapterSelection("\(number)").chapter }

  /// Runs a command line in the given context, and returns its exit code.
  func run(_ line: String, in context: CommandContext) async -> Int32 {
    await CommandDispatcher(commands: commands, console: context.console)
      .run(line.split(separator: " ").map(String.init)) { context }
  }
}
