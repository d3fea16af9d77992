import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Runs commands on a generated answer, and reads their output as a learner would.
struct LearnerSession {
  enum Verdict: String {
    case passed = "✓"
    case failed = "✗"
    case todo = "○"

    init(_ status: StepResult.Status) {
      self = status == .passed ? .passed : status == .todo ? .todo : .failed
    }
  }

  /// The output of `check`.
  struct Report {
    let text: String
    let exitCode: Int32

    /// Each step's mark, by its number. It's empty if the answer doesn't compile.
    var verdicts: [String: Verdict] {
      let rows = text.matches(of: /(?m)^  ([✓✗○]) (\d+\.\d+)\s/)
      return Dictionary(rows.map { (String($0.2), Verdict(rawValue: String($0.1))) }) { $1 }
        .compactMapValues(\.self)
    }

    /// The number of the step that "Next" says to implement or fix.
    var next: String? {
      text.firstMatch(of: /Next: (?:implement|fix|solve puzzle \d of) (\d+\.\d+)\s/).map {
        String($0.1)
      }
    }
  }

  let learner: GeneratedLearner
  let workbook: TestWorkbook
  private let context: CommandContext

  var folder: String { workbook.url.appending(path: "learner").path }

  init(_ learner: GeneratedLearner) throws {
    self.learner = learner
    workbook = try TestWorkbook(solutions: .current)
    context = try workbook.withProducts()
    for (path, text) in learner.files.merging(
      ["Package.swift": "", "Solutions/.keep": ""], uniquingKeysWith: { $1 })
    {
      try workbook.write(text, to: "learner/\(path)")
    }
  }

  func check(_ selection: some CustomStringConvertible) async -> Report {
    await run(["check", "\(selection)", "--of", folder])
  }

  /// Returns the numbers of the steps that `diff` calls unimplemented.
  func unimplementedInDiff() async -> [String] {
    await run(["diff", "\(learner.chapter.number)", "--of", folder]).text
      .matches(of: /(?m)^(\d+\.\d+) .*: not implemented yet$/).map { String($0.1) }
  }

  /// Returns the verdicts in the board's JSON.
  func board() async throws -> [String: Verdict] {
    struct Entry: Decodable {
      let step: String
      let status: StepResult.Status
    }
    struct ChapterEntry: Decodable { let steps: [Entry] }
    struct LearnerEntry: Decodable { let chapters: [ChapterEntry] }
    let report: Report = await run([
      "board", folder, "--chapters", "\(learner.chapter.number)", "--json",
    ])
    let board = try JSONDecoder().decode(
      [String: [LearnerEntry]].self, from: Data(report.text.utf8))
    let entries: [Entry] = board.values.joined().flatMap(\.chapters).flatMap(\.steps)
    return Dictionary(uniqueKeysWithValues: entries.map { ($0.step, Verdict($0.status)) })
  }

  func verdictsWithoutLocating() async throws -> [String: Verdict] {
    let pipeline = GradingPipeline(try context.forLearner(in: folder), options: .verdictsOnly)
    let results: [StepResult] = try await pipeline.grade(learner.chapter).stepResults
    return Dictionary(uniqueKeysWithValues: results.map { ($0.step.number, Verdict($0.status)) })
  }

  private func run(_ words: [String]) async -> Report {
    let output: OutputRecorder = OutputRecorder()
    var context: CommandContext = context
    context.console = Console(style: .plain, output: output.add, errors: output.add)
    let code: Int32 = await CommandDispatcher(commands: Subcommand.all, console: context.console)
      .run(words) { [context] in context }
    return Report(text: output.text, exitCode: code)
  }

  /// Saves the answer and its report, if `LEARNERS_FOLDER` names a folder for them.
  func export(_ report: Report) throws {
    guard let parent = ProcessInfo.processInfo.environment["LEARNERS_FOLDER"] else { return }
    let destination: URL = URL(
      fileURLWithPath: "\(parent)/\(learner.chapter.number)-\(learner.name)")
    try Submission(learner.files, chapter: learner.chapter).write(to: destination)
    try Data("\(learner)\nexit code \(report.exitCode)\n\(report.text)".utf8)
      .write(to: destination.appending(path: "report"))
  }
}
