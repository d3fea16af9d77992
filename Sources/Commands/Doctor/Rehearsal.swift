internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform

/// Tries what a learner will do, without touching their files: grades correct and incorrect code.
struct Rehearsal {
  private let surroundings: Surroundings

  init(_ surroundings: Surroundings) { self.surroundings = surroundings }

  func play(everything: Bool, tell: (Diagnosis) -> Void) async throws {
    guard let first = Curriculum.chapters.first else { return }
    try await playMistakes(in: first, tell: tell)
    guard everything else { return }
    for chapter in Curriculum.chapters.dropFirst() { tell(try await reference(of: chapter)) }
    tell(try await tests(of: first))
    tell(try await finale())
  }

  /// Returns the chapter as a learner begins it, or with `state` as its `State.swift`.
  private func submission(of chapter: Chapter, state: String? = nil) throws -> Submission {
    var texts = Dictionary(uniqueKeysWithValues: try surroundings.firstFiles(of: chapter))
    if let state { texts[chapter.statePath] = state }
    return Submission(texts, of: chapter)
  }

  // MARK: - What is right

  private func reference(of chapter: Chapter) async throws -> Diagnosis {
    let subject = "chapter \(chapter.number)"
    switch try await graded(chapter, subject: .solution) {
    case .failure(let trouble): return Self.broken(subject, trouble)
    case .success(.problem(let problem)):
      return Self.broken(subject, Trouble(problem.sentence(for: chapter)))
    case .success(.graded(let verdicts)):
      let wrong = verdicts.filter { $0.status != .passed }
      guard let first = wrong.first else {
        return Diagnosis(
          subject, .good, "The reference passes all \(verdicts.count) steps.")
      }
      return Diagnosis(
        subject, .bad,
        "\(wrong.count) of \(verdicts.count) steps refuse the reference, the first is "
          + "\(first.step.heading).",
        next: "That is a mistake of the workbook, or of this machine's Swift.",
        details: wrong.flatMap { Self.details(of: $0) })
    }
  }

  private static func details(of verdict: Verdict) -> [String] {
    ["\(verdict.step.heading): \(verdict.status.rawValue), \(place(verdict))"]
      + [verdict.finding?.happened].compactMap { $0 } + verdict.printed
  }

  private static func place(_ verdict: Verdict) -> String {
    verdict.place.map { "\($0)" } ?? "no place"
  }

  private func graded(
    _ chapter: Chapter, step: Step? = nil, subject: Subject = .learner, state: String? = nil
  ) async throws -> Result<ChapterResult, Trouble> {
    do {
      return try await surroundings.substituting([submission(of: chapter, state: state)]) {
        .success(try await Grader($0, draws: false).grade(chapter, step: step, subject: subject))
      }
    } catch let trouble as Trouble {
      return .failure(trouble)
    } catch let failure as RunnerFailed {
      return .failure(Trouble("The grader does not start.\n\(failure)"))
    }
  }

  private static func broken(_ subject: String, _ trouble: Trouble) -> Diagnosis {
    let lines = trouble.description.split(separator: "\n").map(String.init)
    return Diagnosis(
      subject, .bad, lines.first ?? "", next: "The report has what the build says.",
      details: Array(lines.dropFirst()))
  }

  // MARK: - What is wrong

  /// Mistakes that a learner may make on the first evening. What they are found by is different on
  /// each system.
  private func playMistakes(in chapter: Chapter, tell: (Diagnosis) -> Void) async throws {
    let path = chapter.statePath
    let skeleton = try surroundings.solution(of: chapter).skeleton
    let steps = chapter.steps.prefix(2)
    // Both fit in any function, whatever it returns. An empty loop has no line of its own.
    let mistakes = [
      (subject: "a crash", code: "_ = [Int]()[0]; fatalError()", status: Verdict.Status.crashed),
      (
        subject: "an endless loop", code: "var x = 1; while x != 0 { x |= 1 }; fatalError()",
        status: .timeout
      ),
    ]
    var text = skeleton
    for (step, mistake) in zip(steps, mistakes) {
      text.replace("todo(\"\(step.heading)\")", with: mistake.code)
    }
    let right = try await reference(of: chapter)
    tell(right)
    guard right.state == .good else { return }
    for (step, mistake) in zip(steps, mistakes) {
      let place = Place(file: path, line: Self.line(of: mistake.code, in: text))
      switch try await graded(chapter, step: step, state: text) {
      case .success(.graded(let verdicts)):
        tell(Self.judge(mistake.subject, verdicts[0], wanted: mistake.status, at: place))
      case .success(.problem(let problem)):
        tell(Self.broken(mistake.subject, Trouble(problem.sentence(for: chapter))))
      case .failure(let trouble): tell(Self.broken(mistake.subject, trouble))
      }
    }
    tell(try await compileError(in: chapter, skeleton))
  }

  private static func line(of code: String, in text: String) -> Int {
    text.components(separatedBy: code)[0].count { $0 == "\n" } + 1
  }

  static func judge(
    _ subject: String, _ verdict: Verdict, wanted: Verdict.Status, at place: Place
  ) -> Diagnosis {
    guard verdict.status == wanted else {
      return Diagnosis(
        subject, .bad, "is not told as one, but as “\(verdict.status.rawValue)”.",
        next: "Please send the report.", details: details(of: verdict))
    }
    // A loop may be interrupted at an instruction without a line. Then its function is named.
    if wanted == .timeout, verdict.place == Place(file: place.file, line: place.line - 1) {
      return Diagnosis(subject, .good, "is reported in its function.")
    }
    guard verdict.place == place else {
      return Diagnosis(
        subject, .doubtful, "is told, and not at its line.",
        next: "You can work with that. Please send the report.",
        details: ["wanted: \(place)"] + details(of: verdict))
    }
    return Diagnosis(subject, .good, "is told at its line.")
  }

  private func compileError(in chapter: Chapter, _ skeleton: String) async throws -> Diagnosis {
    let subject = "a compile error"
    let code = "nonsense(3)"
    let text = skeleton.replacing("todo(\"\(chapter.steps[0].heading)\")", with: code)
    let place = Place(file: chapter.statePath, line: Self.line(of: code, in: text))
    switch try await graded(chapter, step: chapter.steps[0], state: text) {
    case .success(.problem(.doesNotCompile(let errors))) where errors.first?.place == place:
      return Diagnosis(subject, .good, "is told at its line.")
    case .success(.problem(let problem)):
      return Diagnosis(
        subject, .doubtful, "is told, and not at its line.",
        next: "You can work with that. Please send the report.",
        details: ["wanted: \(place)", problem.sentence(for: chapter)])
    case .success(.graded):
      return Diagnosis(subject, .bad, "is not noticed.", next: "Please send the report.")
    case .failure(let trouble): return Self.broken(subject, trouble)
    }
  }
}

// MARK: - All that there is

extension Rehearsal {
  private func tests(of chapter: Chapter) async throws -> Diagnosis {
    let copy = try ScratchCopy.shared(of: surroundings.root)
    try copy.put(Submission(chapter.solved(in: surroundings), of: chapter))
    var environment = surroundings.environment
    environment["CHAPTER"] = "\(chapter.number)"
    environment["OWN_TESTS"] = nil
    return try await run(
      "tests", URL(fileURLWithPath: "/usr/bin/env"),
      ["swift", "test", "--filter", "Chapter\(chapter.number)"], environment, in: copy.folder,
      good: "`swift test` works.",
      next: "`swift run workbook check` does the same. On macOS, tests may need Xcode.")
  }

  private func finale() async throws -> Diagnosis {
    let tools: URL
    do { tools = try await Grader(surroundings).tools() } catch let trouble as Trouble {
      return Self.broken("finale", trouble)
    }
    return try await run(
      "finale", tools, ["finale", "--solution"], surroundings.environment, in: surroundings.root,
      good: "Five servers keep their promises.", next: "Please send the report.")
  }

  private func run(
    _ subject: String, _ program: URL, _ arguments: [String], _ environment: [String: String],
    in folder: URL, good: String, next: String
  ) async throws -> Diagnosis {
    let progress = Progress("trying: \(subject) …", on: surroundings.screen)
    defer { progress.end() }
    let child = ChildProcess(
      executable: program, arguments: arguments, environment: environment, directory: folder)
    let (lines, end) = try await child.output(limit: .seconds(1_800))
    guard end != .exited(0) else { return Diagnosis(subject, .good, good) }
    return Diagnosis(subject, .bad, "fails.", next: next, details: ["\(end)"] + lines)
  }
}
