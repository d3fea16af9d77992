internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Tries what a learner will do, without touching their files: grades correct and incorrect code.
struct SelfTest {
  private let context: CommandContext

  init(_ surroundings: CommandContext) { self.context = surroundings }

  func run(all: Bool, report: (Diagnosis) -> Void) async throws {
    guard let first = Curriculum.chapters.first else { return }
    try await checkErrorReporting(in: first, report: report)
    guard all else { return }
    for chapter in Curriculum.chapters.dropFirst() { report(try await checkSolution(of: chapter)) }
    report(try await checkSwiftTest(of: first))
    report(try await checkFinale())
  }

  /// Returns the chapter as a learner begins it, or with `state` as its `State.swift`.
  private func submission(of chapter: Chapter, state: String? = nil) throws -> Submission {
    var texts = Dictionary(uniqueKeysWithValues: try context.starterFiles(of: chapter))
    if let state { texts[chapter.statePath] = state }
    return Submission(texts, of: chapter)
  }

  // MARK: - What is right

  private func checkSolution(of chapter: Chapter) async throws -> Diagnosis {
    let subject = "chapter \(chapter.number)"
    switch try await grade(chapter, target: .solution) {
    case .failure(let trouble): return Self.buildFailure(subject, trouble)
    case .success(.problem(let problem)):
      return Self.buildFailure(subject, WorkbookError(problem.message(for: chapter)))
    case .success(.graded(let verdicts)):
      let wrong = verdicts.filter { $0.status != .passed }
      guard let first = wrong.first else {
        return Diagnosis(
          subject, .ok, "The reference passes all \(verdicts.count) steps.")
      }
      return Diagnosis(
        subject, .error,
        "\(wrong.count) of \(verdicts.count) steps refuse the reference, the first is "
          + "\(first.step.heading).",
        remedy: "That is a mistake of the workbook, or of this machine's Swift.",
        details: wrong.flatMap { Self.details(of: $0) })
    }
  }

  private static func details(of verdict: StepResult) -> [String] {
    ["\(verdict.step.heading): \(verdict.status.rawValue), \(describePosition(verdict))"]
      + [verdict.violation?.summary].compactMap { $0 } + verdict.printed
  }

  private static func describePosition(_ verdict: StepResult) -> String {
    verdict.position.map { "\($0)" } ?? "no place"
  }

  private func grade(
    _ chapter: Chapter, step: Step? = nil, target: GradingTarget = .learner, state: String? = nil
  ) async throws -> Result<ChapterResult, WorkbookError> {
    do {
      return try await context.substituting([submission(of: chapter, state: state)]) {
        .success(
          try await Grader($0, drawsDiagrams: false).grade(chapter, step: step, target: target))
      }
    } catch let trouble as WorkbookError {
      return .failure(trouble)
    } catch let failure as RunnerError {
      return .failure(WorkbookError("The grader does not start.\n\(failure)"))
    }
  }

  private static func buildFailure(_ subject: String, _ trouble: WorkbookError) -> Diagnosis {
    let lines = trouble.description.split(separator: "\n").map(String.init)
    return Diagnosis(
      subject, .error, lines.first ?? "", remedy: "The report has what the build says.",
      details: Array(lines.dropFirst()))
  }

  // MARK: - What is wrong

  /// Mistakes that a learner may make on the first evening. What they are found by is different on
  /// each system.
  private func checkErrorReporting(in chapter: Chapter, report: (Diagnosis) -> Void) async throws {
    let path = chapter.statePath
    let skeleton = try context.solution(of: chapter).skeleton
    let steps = chapter.steps.prefix(2)
    // Both fit in any function, whatever it returns. An empty loop has no line of its own.
    let mistakes = [
      (subject: "a crash", code: "_ = [Int]()[0]; fatalError()", status: StepResult.Status.crashed),
      (
        subject: "an endless loop", code: "var x = 1; while x != 0 { x |= 1 }; fatalError()",
        status: .timeout
      ),
    ]
    var text = skeleton
    for (step, mistake) in zip(steps, mistakes) {
      text.replace("todo(\"\(step.heading)\")", with: mistake.code)
    }
    let right = try await checkSolution(of: chapter)
    report(right)
    guard right.status == .ok else { return }
    for (step, mistake) in zip(steps, mistakes) {
      let place = SourcePosition(file: path, line: Self.line(of: mistake.code, in: text))
      switch try await grade(chapter, step: step, state: text) {
      case .success(.graded(let verdicts)):
        report(Self.diagnose(mistake.subject, verdicts[0], expecting: mistake.status, at: place))
      case .success(.problem(let problem)):
        report(Self.buildFailure(mistake.subject, WorkbookError(problem.message(for: chapter))))
      case .failure(let trouble): report(Self.buildFailure(mistake.subject, trouble))
      }
    }
    report(try await checkCompileError(in: chapter, skeleton))
  }

  private static func line(of code: String, in text: String) -> Int {
    text.components(separatedBy: code)[0].count { $0 == "\n" } + 1
  }

  static func diagnose(
    _ subject: String, _ verdict: StepResult, expecting: StepResult.Status, at place: SourcePosition
  ) -> Diagnosis {
    guard verdict.status == expecting else {
      return Diagnosis(
        subject, .error, "is not told as one, but as “\(verdict.status.rawValue)”.",
        remedy: "Please send the report.", details: details(of: verdict))
    }
    // A loop may be interrupted at an instruction without a line. Then its function is named.
    if expecting == .timeout,
      verdict.position == SourcePosition(file: place.file, line: place.line - 1)
    {
      return Diagnosis(subject, .ok, "is reported in its function.")
    }
    guard verdict.position == place else {
      return Diagnosis(
        subject, .warning, "is told, and not at its line.",
        remedy: "You can work with that. Please send the report.",
        details: ["wanted: \(place)"] + details(of: verdict))
    }
    return Diagnosis(subject, .ok, "is told at its line.")
  }

  private func checkCompileError(in chapter: Chapter, _ skeleton: String) async throws -> Diagnosis
  {
    let subject = "a compile error"
    let code = "nonsense(3)"
    let text = skeleton.replacing("todo(\"\(chapter.steps[0].heading)\")", with: code)
    let place = SourcePosition(file: chapter.statePath, line: Self.line(of: code, in: text))
    switch try await grade(chapter, step: chapter.steps[0], state: text) {
    case .success(.problem(.doesNotCompile(let errors))) where errors.first?.position == place:
      return Diagnosis(subject, .ok, "is told at its line.")
    case .success(.problem(let problem)):
      return Diagnosis(
        subject, .warning, "is told, and not at its line.",
        remedy: "You can work with that. Please send the report.",
        details: ["wanted: \(place)", problem.message(for: chapter)])
    case .success(.graded):
      return Diagnosis(subject, .error, "is not noticed.", remedy: "Please send the report.")
    case .failure(let trouble): return Self.buildFailure(subject, trouble)
    }
  }
}

// MARK: - All that there is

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
      remedy: "`swift run workbook check` does the same. On macOS, tests may need Xcode.")
  }

  private func checkFinale() async throws -> Diagnosis {
    let tools: URL
    do { tools = try await Grader(context).tools() } catch let trouble as WorkbookError {
      return Self.buildFailure("finale", trouble)
    }
    return try await checkProgram(
      "finale", tools, ["finale", "--solution"], context.environment, in: context.root,
      success: "Five servers keep their promises.", remedy: "Please send the report.")
  }

  private func checkProgram(
    _ subject: String, _ program: URL, _ arguments: [String], _ environment: [String: String],
    in folder: URL, success: String, remedy: String
  ) async throws -> Diagnosis {
    let progress = ProgressIndicator("trying: \(subject) …", on: context.console)
    defer { progress.end() }
    let child = ChildProcess(
      executable: program, arguments: arguments, environment: environment, directory: folder)
    let (lines, end) = try await child.output(timeout: .seconds(1_800))
    guard end != .exited(0) else { return Diagnosis(subject, .ok, success) }
    return Diagnosis(subject, .error, "fails.", remedy: remedy, details: ["\(end)"] + lines)
  }
}
