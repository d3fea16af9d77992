internal import CLI
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource
internal import Synchronization

/// Grades the entries of one chapter with the runner that learners use, and caches the results.
final class ChapterCertifier: Sendable {
  /// The cached form of a step's result or a compile error.
  enum Outcome: Codable, Hashable, Sendable {
    case graded(
      StepResult.Status, violation: RuleViolation?, diagnosis: StepResult.Diagnosis?,
      notes: [String],
      location: FaultLocation?)
    case compileError(String)
  }

  /// The code to grade. It's compiled on the first cache miss.
  private struct Candidate {
    let job: GradingJob
    let digest: String
    var session: GradingSession?

    func key(for step: Step) -> String {
      "\(digest) \(step.number) \(job.runsEnginesOnly ? "engines" : "\(job.extraRuns)")"
    }
  }

  let maxConcurrency: Int
  private let context: CommandContext
  private let referenceFiles: [String: SourceFile]
  private let cache: ResultCache<Outcome>
  private let locator: MutantLocator
  /// Compiles entries quickly. If it's nil, each entry needs a full `swift build`.
  private let fastPath: FastPath?
  /// The tasks that grade stubs, by cache key. Entries with the same stub share a task.
  private let stubRuns = Mutex<[String: Task<Bool, any Error>]>([:])

  /// Builds the chapter's runner. `toolchain` is the compiler's version.
  init(_ chapter: Chapter, toolchain: String, context: CommandContext) async throws {
    self.context = context
    let sources = GraderSources(context: context)
    let roots = try sources.roots(for: chapter)
    let stamps = sources.stamps(of: roots)
    async let digest = sources.digest(of: roots)
    let builder = ProgramBuilder(context)
    let runner: URL = try await builder.bareRunner(for: chapter)
    // Use a private copy, so that edits and builds during the run can't affect its results.
    let copy = context.url("\(Certifier.folder)/\(chapter.bareRunnerName)")
    if !FileManager.default.contentsEqual(atPath: runner.path, andPath: copy.path) {
      try? FileManager.default.removeItem(at: copy)
      try FileManager.default.copyAsCurrentUser(runner, to: copy)
    }
    let solution: ReferenceSolution = try context.solution(of: chapter)
    let graderDigest = try await digest + solution.skeletonDigest
    guard sources.stamps(of: roots) == stamps else {
      throw WorkbookError("The graders changed while they were being built. Run the command again.")
    }
    cache = try ResultCache(
      folder: context.url("\(Certifier.folder)/\(chapter.folder)"),
      version: ContentHash.digest(of: [toolchain, graderDigest]))
    let solutionFiles = try chapter.solvedSources(in: context)
    referenceFiles = solutionFiles.mapValues(SourceFile.init)
    var fastPath: FastPath? = try await builder.fastPath(for: chapter)
    fastPath?.runner = copy
    fastPath?.cache = .certify
    self.fastPath = fastPath
    // Run one extra job, because a mutant that blocks leaves its core idle for seconds.
    maxConcurrency = fastPath == nil ? 1 : MachineInfo.usableCores + 1
    if fastPath == nil {
      context.console.writeError("Each entry needs a full build here, so this will be slow.")
    }
    locator = try MutantLocator(
      chapter, runner: copy, fastPath: fastPath, version: [toolchain, graderDigest],
      context: context)
  }

  /// Returns a stub for each job, or nil where too few jobs share the stub to save any time.
  func sharedStubs(of jobs: [GradingJob]) -> [[String: String]?] {
    let stubs = jobs.map { job in
      fastPath != nil && job.steps.count > 1 ? job.stub(reference: referenceFiles) : nil
    }
    let counts = Dictionary(stubs.map { ($0, 1) }, uniquingKeysWith: +)
    return stubs.map { counts[$0, default: 0] >= 3 ? $0 : nil }
  }

  /// Grades a job's steps in order, and stops at the first failure that decides the job.
  func grade(_ job: GradingJob, stub: [String: String]?) async throws -> Certifier.Grade {
    var candidate = Candidate(job: job, digest: job.files.codeDigest)
    let stubCandidate = stub.map { files in
      let stub = GradingJob(
        name: job.name, files: files, chapter: job.chapter, steps: [],
        runsEnginesOnly: job.runsEnginesOnly)
      return Candidate(job: stub, digest: files.codeDigest)
    }
    var results: [StepResult] = []
    for step in job.steps {
      let key = candidate.key(for: step)
      // Never skip the last step, so that the entry is always compiled and graded at least once.
      if cache[key] == nil, step != job.steps.last, job.extraRuns == 0, let stubCandidate,
        try await passes(stubCandidate, step)
      {
        try cache.store(Self.passed, for: key)
      }
      switch try await outcome(of: &candidate, on: step) {
      case .compileError(let error): return .doesNotCompile(error)
      case .graded(let status, let violation, let diagnosis, let notes, let location):
        results.append(
          StepResult(
            step: step, status: status, violation: violation, diagnosis: diagnosis,
            advice: notes.map { Advice(note: $0) }))
        results[results.count - 1].location = location
      }
      guard let last = results.last, !last.isComplete else { continue }
      if job.expectedRule == nil || job.runsEnginesOnly || !last.isCrashOrHang { break }
    }
    // A learner's directions come from the first failure.
    guard job.expectedRule != nil, job.locatesBug,
      let first = results.first(where: { !$0.isComplete })
    else { return .results(results) }
    let key: String = candidate.key(for: first.step)
    return .results(results, try await locator.accuracy(of: first, in: job, cacheKey: key))
  }

  /// The outcome of a step that passed without reaching a `todo`.
  private static let passed = Outcome.graded(
    .passed, violation: nil, diagnosis: nil, notes: [], location: nil)

  private func passes(_ stub: Candidate, _ step: Step) async throws -> Bool {
    let key = stub.key(for: step)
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
    let (key, job) = (candidate.key(for: step), candidate.job)
    if let cached = cache[key] { return cached }
    try Task.checkCancellation()
    let session: GradingSession
    if let existing = candidate.session {
      session = existing
    } else {
      switch try await build(Submission(job.files, chapter: job.chapter)) {
      case .success(let program): session = try job.session(running: program, context: context)
      case .failure(let log):
        try Task.checkCancellation()
        // If there's no error message, the compiler itself died, and the entry isn't at fault.
        guard let error = log.errors.first else {
          let output: String = log.lines.suffix(20).joined(separator: "\n")
          throw WorkbookError("Can't build \(job.name):\n\(output)\n\(PackageBuilder.advice)")
        }
        let outcome = Outcome.compileError(Self.describe(error, in: job))
        try cache.store(outcome, for: key)
        return outcome
      }
    }
    candidate.session = session
    let result = try await session.verdict(for: step)
    // Nothing here reads a violation's task trace or diagram, and they would bloat the cache.
    var violation = result.violation
    violation?.trace = []
    violation?.diagram = nil
    let outcome = Outcome.graded(
      result.status, violation: violation, diagnosis: result.diagnosis,
      notes: result.notes, location: result.location)
    // The system can kill a process, and CPU time varies a little from run to run, so cache a
    // crash or a timeout only if it's expected.
    if ![.crashed, .timeout].contains(result.status)
      || job.expectedRule != nil && result.violation?.rule.id == job.expectedRule
    {
      try cache.store(outcome, for: key)
    }
    return outcome
  }

  private func build(_ submission: Submission) async throws -> Result<ChapterProgram, BuildLog> {
    if let fastPath { return try await fastPath.program(for: submission) }
    return try await FullBuild(context: context).inCopy(submission)
  }

  /// Describes an error and quotes its source line, since the mutated file isn't kept.
  private static func describe(_ error: Diagnostic, in job: GradingJob) -> String {
    let lines = job.files[error.file]?.components(separatedBy: "\n") ?? []
    guard lines.indices.contains(error.line - 1) else { return error.message }
    return "\(error.message), in: \(lines[error.line - 1].trimmed)"
  }
}
