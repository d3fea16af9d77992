internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Grades known correct and incorrect code to test the toolchain, without touching the learner's
/// files.
struct SelfTest {
  private let context: CommandContext

  init(_ context: CommandContext) { self.context = context }

  func run(all: Bool, report: (Diagnosis) -> Void) async throws {
    guard let first = Curriculum.chapters.first else { return }
    try await checkErrorReporting(in: first, report: report)
    guard all else { return }
    for chapter in Curriculum.chapters.dropFirst() { report(try await checkSolution(of: chapter)) }
    report(try await checkSwiftTest(of: first))
    report(try await checkFinale())
  }

  /// Returns the chapter's starter files, optionally with `state` as the contents of `State.swift`.
  private func submission(of chapter: Chapter, state: String? = nil) throws -> Submission {
    var texts = Dictionary(uniqueKeysWithValues: try context.starterFiles(of: chapter))
    if let state { texts[chapter.statePath] = state }
    return Submission(texts, of: chapter)
  }

  // MARK: - Correct code

  private func checkSolution(of chapter: Chapter) async throws -> Diagnosis {
    let topic = "chapter \(chapter.number)"
    switch try await grade(chapter, target: .solution) {
    case .failure(let error): return Self.buildFailure(topic, error)
    case .success(.problem(let problem)):
      return Self.buildFailure(topic, WorkbookError(problem.message(for: chapter)))
    case .success(.graded(let results)):
      let failures = results.filter { $0.status != .passed }
      guard let first = failures.first else {
        return Diagnosis(
          topic, .ok, "The solution passes all \(results.count) steps.")
      }
      return Diagnosis(
        topic, .error,
        "The solution fails \(failures.count) of \(results.count) steps, starting with "
          + "\(first.step.heading).",
        remedy: "This is a bug in the workbook or in this machine's Swift toolchain.",
        details: failures.flatMap { Self.details(of: $0) })
    }
  }

  private static func details(of result: StepResult) -> [String] {
    ["\(result.step.heading): \(result.status.rawValue), \(describePosition(result))"]
      + [result.violation?.summary].compactMap { $0 } + result.printed
  }

  private static func describePosition(_ result: StepResult) -> String {
    result.position.map { "\($0)" } ?? "unknown position"
  }

  private func grade(
    _ chapter: Chapter, step: Step? = nil, target: GradingTarget = .learner, state: String? = nil
  ) async throws -> Result<ChapterResult, WorkbookError> {
    do {
      return try await context.substituting([submission(of: chapter, state: state)]) {
        .success(
          try await Grader($0, drawsDiagrams: false).grade(chapter, step: step, target: target))
      }
    } catch let error as WorkbookError {
      return .failure(error)
    } catch let failure as RunnerError {
      return .failure(WorkbookError("The grader failed to start.\n\(failure)"))
    }
  }

  private static func buildFailure(_ topic: String, _ error: WorkbookError) -> Diagnosis {
    let lines = error.description.split(separator: "\n").map(String.init)
    return Diagnosis(
      topic, .error, lines.first ?? "", remedy: "See the report for the build output.",
      details: Array(lines.dropFirst()))
  }

  // MARK: - Incorrect code

  /// Checks that common bugs are reported correctly, since detecting them is platform-specific.
  private func checkErrorReporting(in chapter: Chapter, report: (Diagnosis) -> Void) async throws {
    let path = chapter.statePath
    let skeleton = try context.solution(of: chapter).skeleton
    let steps = chapter.steps.prefix(2)
    // Both snippets compile in any function, whatever it returns. The loop needs a body to have a
    // line number.
    let bugs = [
      (topic: "crash", code: "_ = [Int]()[0]; fatalError()", status: StepResult.Status.crashed),
      (
        topic: "infinite loop", code: "var x = 1; while x != 0 { x |= 1 }; fatalError()",
        status: .timeout
      ),
    ]
    var text = skeleton
    for (step, bug) in zip(steps, bugs) {
      text.replace("todo(\"\(step.heading)\")", with: bug.code)
    }
    let solution = try await checkSolution(of: chapter)
    report(solution)
    guard solution.status == .ok else { return }
    for (step, bug) in zip(steps, bugs) {
      let position = SourcePosition(file: path, line: Self.line(of: bug.code, in: text))
      switch try await grade(chapter, step: step, state: text) {
      case .success(.graded(let results)):
        report(Self.diagnose(bug.topic, results[0], expecting: bug.status, at: position))
      case .success(.problem(let problem)):
        report(Self.buildFailure(bug.topic, WorkbookError(problem.message(for: chapter))))
      case .failure(let error): report(Self.buildFailure(bug.topic, error))
      }
    }
    report(try await checkCompileError(in: chapter, skeleton))
  }

  private static func line(of code: String, in text: String) -> Int {
    text.components(separatedBy: code)[0].count { $0 == "\n" } + 1
  }

  static func diagnose(
    _ topic: String, _ result: StepResult, expecting: StepResult.Status,
    at position: SourcePosition
  ) -> Diagnosis {
    guard result.status == expecting else {
      return Diagnosis(
        topic, .error, "Misreported as “\(result.status.rawValue)”.",
        remedy: "Please send the report.", details: details(of: result))
    }
    // A loop can be interrupted at an instruction with no line number. The report then points to
    // its function.
    if expecting == .timeout,
      result.position == SourcePosition(file: position.file, line: position.line - 1)
    {
      return Diagnosis(topic, .ok, "Reported in the right function.")
    }
    guard result.position == position else {
      return Diagnosis(
        topic, .warning, "Reported, but on the wrong line.",
        remedy: "You can still use the workbook. Please send the report.",
        details: ["expected: \(position)"] + details(of: result))
    }
    return Diagnosis(topic, .ok, "Reported on the right line.")
  }

  private func checkCompileError(in chapter: Chapter, _ skeleton: String) async throws -> Diagnosis
  {
    let topic = "compile error"
    let code = "nonsense(3)"
    let text = skeleton.replacing("todo(\"\(chapter.steps[0].heading)\")", with: code)
    let position = SourcePosition(file: chapter.statePath, line: Self.line(of: code, in: text))
    switch try await grade(chapter, step: chapter.steps[0], state: text) {
    case .success(.problem(.doesNotCompile(let errors))) where errors.first?.position == position:
      return Diagnosis(topic, .ok, "Reported on the right line.")
    case .success(.problem(let problem)):
      return Diagnosis(
        topic, .warning, "Reported, but on the wrong line.",
        remedy: "You can still use the workbook. Please send the report.",
        details: ["expected: \(position)", problem.message(for: chapter)])
    case .success(.graded):
      return Diagnosis(topic, .error, "Not detected.", remedy: "Please send the report.")
    case .failure(let error): return Self.buildFailure(topic, error)
    }
  }
}

// MARK: - Checks for `--all`

extension SelfTest {
  private func checkSwiftTest(of chapter: Chapter) async throws -> Diagnosis {
    let copy = try ScratchCopy.shared(of: context.root)
    try copy.install(Submission(chapter.solvedSources(in: context), of: chapter))
    var environment = context.environment
    environment["CHAPTER"] = "\(chapter.number)"
    environment["OWN_TESTS"] = nil
    return try await checkProgram(
      "tests", URL(fileURLWithPath: "/usr/bin/env"),
      ["swift", "test", "--filter", "Chapter\(chapter.number)"], environment, in: copy.folder,
      success: "`swift test` works.",
      remedy: "Use `swift run workbook check` instead. On macOS, tests may need Xcode.")
  }

  private func checkFinale() async throws -> Diagnosis {
    let tools: URL
    do { tools = try await Grader(context).tools() } catch let error as WorkbookError {
      return Self.buildFailure("finale", error)
    }
    return try await checkProgram(
      "finale", tools, ["finale", "--solution"], context.environment, in: context.root,
      success: "A five-server cluster met every guarantee.", remedy: "Please send the report.")
  }

  private func checkProgram(
    _ topic: String, _ program: URL, _ arguments: [String], _ environment: [String: String],
    in folder: URL, success: String, remedy: String
  ) async throws -> Diagnosis {
    let progress = ProgressIndicator("checking \(topic) …", on: context.console)
    defer { progress.end() }
    let child = ChildProcess(
      executable: program, arguments: arguments, environment: environment, directory: folder)
    let (lines, status) = try await child.output(timeout: .seconds(1_800))
    guard status != .exited(0) else { return Diagnosis(topic, .ok, success) }
    return Diagnosis(topic, .error, "Failed.", remedy: remedy, details: ["\(status)"] + lines)
  }
}
