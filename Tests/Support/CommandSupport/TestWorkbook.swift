import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Synchronization
import TestSupport

@testable import CLI
@testable import Feedback

/// A temporary workbook for one test, with solutions and fresh skeletons.
struct TestWorkbook {
  let url: URL
  let commands: [Subcommand]
  let output = OutputRecorder()
  let errors = OutputRecorder()

  /// The root of the repository that contains these tests.
  static let repositoryRoot = URL.repositoryRoot

  /// - Parameter commands: The commands that `run` offers. The default is those of `workbook`.
  init(commands: [Subcommand] = Subcommand.all, solutions: SolutionSet = .frozen) throws {
    self.commands = commands
    url =
      FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-test-\(UUID().uuidString)")
      .realPath
    let files = try solutions.workbookFiles()
    for chapter in Curriculum.chapters {
      for parent in ["Chapters", "Solutions"] {
        try FileManager.default.createDirectory(
          atPath: "\(url.path)/\(parent)/\(chapter.folder)", withIntermediateDirectories: true)
      }
    }
    // `Data.write` would fsync every file, which takes longer than most tests.
    for (path, text) in files {
      try DurableFile(url.appendingPathComponent(path, isDirectory: false)).append(Array(text.utf8))
    }
  }

  /// Returns the frozen solution's `State.swift`.
  static func solution(of chapter: Chapter) throws -> String {
    try SolutionSet.frozen.text(of: "State.swift", in: chapter)
  }

  /// Returns the frozen solution.
  static func reference(for chapter: Chapter) throws -> ReferenceSolution {
    try SolutionSet.frozen.reference(for: chapter)
  }

  func remove() { try? FileManager.default.removeItem(at: url) }

  func write(_ text: String, to path: String) throws {
    let file = url.appendingPathComponent(path)
    try FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try text.write(to: file, atomically: true, encoding: .utf8)
  }

  /// Copies a chapter's real hints, which a test's workbook otherwise lacks.
  func copyHints(of chapter: Chapter) throws {
    let hints: URL = Self.repositoryRoot.appending(path: chapter.hintsPath)
    try write(String(contentsOf: hints, encoding: .utf8), to: chapter.hintsPath)
  }

  func read(_ path: String) throws -> String {
    try String(contentsOf: url.appendingPathComponent(path), encoding: .utf8)
  }

  func exists(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: url.appendingPathComponent(path).path)
  }

  /// Returns the sorted paths of everything inside a folder.
  func list(_ path: String) -> [String] {
    let enumerator = FileManager.default.enumerator(atPath: url.appendingPathComponent(path).path)
    return (enumerator?.compactMap { $0 as? String } ?? []).sorted()
  }

  var console: Console {
    Console(
      style: .plain, output: { [output] in output.add($0) }, errors: { [errors] in errors.add($0) })
  }

  /// A context whose clock is fixed at 2026-11-20T21:15:07 local time.
  var context: CommandContext {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = .current
    let parts = DateComponents(year: 2026, month: 11, day: 20, hour: 21, minute: 15, second: 7)
    var context = CommandContext(
      root: url, console: console, clock: .fixed(at: calendar.date(from: parts) ?? .distantPast))
    context.currentDirectory = url
    context.evaluator = FakeEvaluator()
    return context
  }

  /// Runs a command line and returns its exit code.
  func run(_ line: String) async -> Int32 {
    await run(line, in: context)
  }
}

extension Console {
  /// A console that discards its output.
  static let silent = Console(style: .plain, output: { _ in }, errors: { _ in })
}

extension String {
  /// The string with each run of whitespace replaced by one space, which undoes line wrapping.
  var collapsingWhitespace: String { split(whereSeparator: \.isWhitespace).joined(separator: " ") }
}

/// Collects a console's output.
final class OutputRecorder: Sendable {
  private let written = Mutex("")

  var text: String { written.withLock { $0 } }
  func add(_ text: String) { written.withLock { $0 += text } }
}
