import Curriculum
import Foundation
import Grading
import Platform
import SwiftSource
import Synchronization
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Rewrites generated answers in a workbook, and checks what every rewrite must guarantee.
struct RewriteSession {
  /// The real compiler and graders, which see each version of the code only once.
  private final class CachingEvaluator: SubmissionEvaluator {
    /// If false, every step passes.
    private let grades: Bool
    private let errors: Mutex<[Submission: [SubmissionError]]> = Mutex([:])
    private let verdicts: Mutex<[Submission: [Step: StepResult]]> = Mutex([:])

    init(grades: Bool) { self.grades = grades }

    func compileErrors(in code: Submission, context: CommandContext) async throws
      -> [SubmissionError]
    {
      if let known = errors.withLock({ $0[code] }) { return known }
      let found: [SubmissionError] = try await ToolchainEvaluator().compileErrors(
        in: code, context: context)
      errors.withLock { $0[code] = found }
      return found
    }

    func results(of steps: [Step], in code: Submission, context: CommandContext)
      async throws -> [StepResult]
    {
      guard grades else { return steps.map { StepResult(step: $0, status: .passed) } }
      let unknown: [Step] = verdicts.withLock { all in steps.filter { all[code]?[$0] == nil } }
      if !unknown.isEmpty {
        for result in try await ToolchainEvaluator().results(
          of: unknown, in: code, context: context)
        {
          verdicts.withLock { $0[code, default: [:]][result.step] = result }
        }
      }
      return verdicts.withLock { all in steps.compactMap { all[code]?[$0] } }
    }
  }

  struct Outcome {
    let exitCode: Int32
    let text: String
    let before, after: Submission

    /// The suggested commands that are on lines of their own, without a purpose beside them.
    var commands: [String] {
      text.matches(of: /(?m)^  ((?:swift|cp|mkdir|mv) .*)$/).map { String($0.1) }
        .filter { !$0.contains("   ") }
    }
  }

  let workbook: TestWorkbook
  private var context: CommandContext
  private var descriptions: [String] = []

  /// - Parameter grades: If false, code is only compiled, and every step is taken to pass.
  init(grades: Bool) throws {
    workbook = try TestWorkbook(solutions: .current)
    context = try workbook.withProducts()
    context.evaluator = CachingEvaluator(grades: grades)
  }

  /// Writes the answer for a seed. Each chapter gets every customization in turn.
  @discardableResult mutating func install(seed: Int) throws -> GeneratedLearner {
    let learner: GeneratedLearner = try GeneratedLearner(seed: seed)
    let all: [Customization] = Customization.allCases
    let customization: Customization = all[((seed - 1) / 10 + (seed - 1) % 10) % all.count]
    for (path, text) in try customization.applied(to: learner, seed: seed) {
      try workbook.write(text, to: path)
    }
    descriptions.append("\(learner), \(customization)")
    return learner
  }

  func comment(_ outcome: Outcome) -> Comment {
    "\(descriptions.joined(separator: "\n"))\n\(outcome.text)"
  }

  func code(of chapter: Chapter) -> Submission { Submission(chapter: chapter, context: context) }

  func compiles(_ code: Submission) async throws -> Bool {
    try await context.evaluator?.compileErrors(in: code, context: context) == []
  }

  func passingSteps(in code: Submission) async throws -> [Step] {
    guard try await compiles(code) else { return [] }
    return try await context.evaluator?
      .passingSteps(among: code.chapter.steps, in: code, context: context) ?? []
  }

  /// Runs a command line in a narrow terminal, as if it had been pasted there.
  func run(_ line: String, changing chapter: Chapter) async throws -> Outcome {
    let before: Submission = code(of: chapter)
    guard line.hasPrefix("swift run workbook ") else {
      let (lines, status) = try await ChildProcess(
        executable: URL(fileURLWithPath: "/bin/sh"), arguments: ["-c", line],
        directory: workbook.url
      ).output()
      return Outcome(
        exitCode: status == .exited(0) ? 0 : 1, text: lines.joined(separator: "\n"), before: before,
        after: code(of: chapter))
    }
    let (output, style) = (OutputRecorder(), TextStyle(width: 60, usesColor: false))
    var context: CommandContext = context
    context.console = Console(
      style: style, errorStyle: style, output: output.add, errors: output.add)
    let exitCode: Int32 = await workbook.run(
      String(line.trimmingPrefix("swift run workbook ")), in: context)
    return Outcome(exitCode: exitCode, text: output.text, before: before, after: code(of: chapter))
  }

  /// Runs a command twice, checks the guarantee, and returns the first run's outcome.
  func rewrite(_ arguments: String, changing chapter: Chapter) async throws -> Outcome {
    let old: Set<String> = Set(workbook.list(".workbook/backups"))
    let outcome: Outcome = try await run(
      WorkbookCommand(arguments).line(using: .swiftRun), changing: chapter)
    let backups: [String] = workbook.list(".workbook/backups")
      .filter { !old.contains($0) && $0.hasSuffix(".swift") }
    guard outcome.exitCode == 0 else {
      #expect(outcome.exitCode == 1 && outcome.after == outcome.before, comment(outcome))
      return outcome
    }
    for (path, data) in outcome.before.files where outcome.after.files[path] != data {
      let name: Substring = path.fileName.dropLast("swift".count)
      let backup: String = try #require(backups.first { $0.fileName.hasPrefix(name) })
      #expect(try Data(workbook.read(".workbook/backups/\(backup)").utf8) == data, comment(outcome))
      #expect(outcome.text.contains(".workbook/backups/\(chapter.folder)"), comment(outcome))
    }
    if arguments != "reset \(chapter.number)" { try expectLossesAreNamed(in: outcome) }
    try expectTodosRemain(in: outcome)
    let second: Outcome = try await run(
      WorkbookCommand(arguments).line(using: .swiftRun), changing: chapter)
    let hasMore: Bool = outcome.text.collapsingWhitespace.contains("run this command again")
    #expect(second.exitCode == 0 && (second.after != outcome.after) == hasMore, comment(second))
    return outcome
  }

  private func expectLossesAreNamed(in outcome: Outcome) throws {
    let starters: [SourceFile] = try context.starterFiles(of: outcome.before.chapter)
      .map { SourceFile($0.text) }
    let remaining: Set<[String]> = Set(
      (starters + outcome.after.sourceFiles.values).flatMap(\.declarations).map(\.code))
    let text: String = outcome.text.collapsingWhitespace
    let named: Substring = text.firstMatch(of: /(?:Replaced|Removed) `.*/)?.0 ?? ""
    let unnamed: [String] = outcome.before.sourceFiles.values.flatMap(\.declarations).filter {
      !$0.isType && !remaining.contains($0.code) && $0.function?.isOnlyTodo != true
        && !named.contains("`\($0.name)") && !text.contains("Kept your `\($0.title)`, and added")
        && !named.contains("`\($0.owner?.split(separator: ".").last ?? "?")`")
    }.map(\.title)
    #expect(unnamed == [], comment(outcome))
  }

  private func expectTodosRemain(in outcome: Outcome) throws {
    let old: String = outcome.before.sources.values.joined(separator: "\n")
    let new: String = outcome.after.sources.values.joined(separator: "\n")
    for step in outcome.before.chapter.steps where new.contains("todo(\"\(step.number) ") {
      let todo: String = "// TODO: \(step.number) "
      // A function's versions build on each other, so a later step's can include this one's work.
      let isOvertaken: Bool = outcome.before.chapter.steps.contains {
        $0.id > step.id && !new.contains("// TODO: \($0.number) ") && !$0.functions.isEmpty
      }
      #expect(
        isOvertaken || new.ranges(of: todo).count >= old.ranges(of: todo).count, comment(outcome))
    }
  }
}
