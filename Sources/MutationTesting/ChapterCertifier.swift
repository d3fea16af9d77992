internal import CLI
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource
internal import Synchronization

/// Grades the entries of one chapter with the runner that learners use, and caches the results.
final class ChapterCertifier: Sendable {
  /// What the cache keeps of a verdict, or of a failed compilation.
  enum Outcome: Codable, Hashable, Sendable {
    case verdict(StepResult.Status, rule: String?, message: String?, unwritten: String?)
    case compileError(String)
  }

  /// The code to grade, which is compiled when the first step misses the cache.
  private struct Candidate {
    let entry: GradingJob
    let digest: String
    var stepRunner: StepRunner?
  }

  /// How many entries can be graded at once.
  let maxConcurrency: Int
  private let context: CommandContext
  private let reference: [String: SourceFile]
  private let cache: ResultCache<Outcome>
  /// Nil where the fast path doesn't work, and each entry takes a `swift build`.
  private let compiler: SubmissionCompiler?
  /// Whether a stub passes a step, by cache key, so that entries share one run.
  private let stubRuns = Mutex<[String: Task<Bool, any Error>]>([:])

  /// Builds the chapter's runner.
  ///
  /// - Parameter toolchain: the compiler's version.
  init(_ chapter: Chapter, toolchain: String, in surroundings: CommandContext) async throws {
    self.context = surroundings
    let sources = GraderSources(context: surroundings)
    let roots = try sources.roots(of: chapter)
    let stamps = sources.stamps(of: roots)
    async let digest = sources.digest(of: roots)
    let runner = try await ChapterBuilder(surroundings).runner(for: chapter)
      .mapError(Grader.buildError).get()
    // Use a private copy, so that edits and builds during the run can't affect its results.
    let copy = surroundings.url("\(Certifier.folder)/\(chapter.runnerName)")
    if !FileManager.default.contentsEqual(atPath: runner.path, andPath: copy.path) {
      try? FileManager.default.removeItem(at: copy)
      try FileManager.default.copyItem(at: runner, to: copy)
    }
    let graders = try await digest
    guard sources.stamps(of: roots) == stamps else {
      throw WorkbookError("The graders changed while they were being built. Run the command again.")
    }
    cache = try ResultCache(
      in: surroundings.url("\(Certifier.folder)/\(chapter.folder)"),
      version: ContentHash.digest(of: [toolchain, graders]))
    let solved = try chapter.solvedSources(in: surroundings)
    reference = solved.mapValues(SourceFile.init)
    let fast = SubmissionCompiler(
      runner: runner, copy: copy, cache: ("certify", 800), in: surroundings)
    if case .success = try await fast?.compile(Submission(solved, of: chapter)) {
      // One more than the cores, because a mutant that blocks leaves its core idle for seconds.
      (compiler, maxConcurrency) = (fast, ProcessInfo.processInfo.activeProcessorCount + 1)
    } else {
      (compiler, maxConcurrency) = (nil, 1)
      surroundings.console.writeError("Each entry needs a full build here, so this will be slow.")
    }
  }

  /// Returns each entry's stub, where enough entries share it that running it saves time.
  func sharedStubs(of entries: [GradingJob]) -> [[String: String]?] {
    let stubs = entries.map { entry in
      compiler != nil && entry.steps.count > 1 ? entry.stub(against: reference) : nil
    }
    let counts = Dictionary(stubs.map { ($0, 1) }, uniquingKeysWith: +)
    return stubs.map { counts[$0, default: 0] >= 3 ? $0 : nil }
  }

  /// Grades an entry's steps in order, up to the first that fails.
  func grade(_ entry: GradingJob, stub: [String: String]?) async throws -> Certifier.Grade {
    var candidate = Candidate(entry: entry, digest: entry.files.codeDigest)
    let stubbed = stub.map { files in
      let stub = GradingJob(name: entry.name, files: files, chapter: entry.chapter, steps: [])
      return Candidate(entry: stub, digest: files.codeDigest)
    }
    var verdicts: [StepResult] = []
    for step in entry.steps {
      let key = Self.key(for: candidate, step)
      // The last step always runs, which also shows that the entry compiles.
      if cache[key] == nil, step != entry.steps.last, entry.extraRuns == 0, let stubbed,
        try await passes(stubbed, step)
      {
        try cache.store(Self.passed, for: key)
      }
      switch try await outcome(of: &candidate, on: step) {
      case .compileError(let error): return .doesNotCompile(error)
      case .verdict(let status, let rule, let message, let unwritten):
        let finding = rule.map { RuleViolation(Rule($0, "", section: ""), message ?? "") }
        verdicts.append(
          StepResult(step: step, status: status, violation: finding, unimplementedStep: unwritten))
      }
      if verdicts.last?.isComplete == false { break }
    }
    return .results(verdicts)
  }

  /// A pass in which no check was cut short by a `todo`.
  private static let passed = Outcome.verdict(.passed, rule: nil, message: nil, unwritten: nil)

  private static func key(for candidate: Candidate, _ step: Step) -> String {
    "\(candidate.digest) \(step.number) \(candidate.entry.extraRuns)"
  }

  private func passes(_ stub: Candidate, _ step: Step) async throws -> Bool {
    let key = Self.key(for: stub, step)
    let run = stubRuns.withLock { runs in
      if let run = runs[key] { return run }
      let run = Task {
        var stub = stub
        return try await outcome(of: &stub, on: step) == Self.passed
      }
      runs[key] = run
      return run
    }
    return try await run.value
  }

  private func outcome(of candidate: inout Candidate, on step: Step) async throws -> Outcome {
    let (key, entry) = (Self.key(for: candidate, step), candidate.entry)
    if let known = cache[key] { return known }
    try Task.checkCancellation()
    let examiner: StepRunner
    if let existing = candidate.stepRunner {
      examiner = existing
    } else {
      switch try await build(Submission(entry.files, of: entry.chapter)) {
      case .success(let program):
        examiner = StepRunner(
          program: program, root: context.root, writesPages: false, extraRuns: entry.extraRuns,
          files: entry.files)
      case .failure(let log):
        try Task.checkCancellation()
        // A compiler that crashed or was killed says nothing about the entry.
        guard let error = log.errors.first else {
          throw WorkbookError(
            "Can't build \(entry.name):\n\(log.lines.suffix(20).joined(separator: "\n"))")
        }
        let outcome = Outcome.compileError(Self.describe(error, in: entry))
        try cache.store(outcome, for: key)
        return outcome
      }
    }
    candidate.stepRunner = examiner
    let verdict = try await examiner.grade(step, of: entry.chapter, target: .learner)
    try Task.checkCancellation()
    let outcome = Outcome.verdict(
      verdict.status, rule: verdict.violation?.rule.id, message: verdict.violation?.summary,
      unwritten: verdict.unimplementedStep)
    // An overloaded machine can cause a crash or a timeout, so keep those only if they're expected.
    if ![.crashed, .timeout].contains(verdict.status)
      || entry.expectedRule != nil && verdict.violation?.rule.id == entry.expectedRule
    {
      try cache.store(outcome, for: key)
    }
    return outcome
  }

  private func build(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    if let compiler { return try await compiler.compile(submission) }
    return try await ChapterBuilder(context).buildInCopy(submission)
      .map { ChapterProgram(executable: $0) }
  }

  /// Quotes the line as well, because the entry's files exist nowhere that a reader could open.
  private static func describe(_ error: Diagnostic, in entry: GradingJob) -> String {
    let lines = entry.files[error.file]?.components(separatedBy: "\n") ?? []
    guard lines.indices.contains(error.line - 1) else { return error.message }
    return "\(error.message), in: \(lines[error.line - 1].trimmed)"
  }
}
