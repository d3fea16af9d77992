package import Foundation
package import Grading
internal import Platform
internal import SwiftSource

/// Finds out whether libraries work on this machine, by grading a right and a wrong answer in them.
///
/// The outcome is recorded, so this happens once for each toolchain. No learner's code takes part.
package struct LibraryTrial: Sendable {
  /// Why libraries can't be trusted.
  package struct Failure: Codable, Sendable {
    package enum Reason: String, Codable, Sendable {
      case unusable = "a library couldn't be built or loaded"
      case notRun = "the grader couldn't run a library"
      case rightAnswerFailed = "a right answer failed in a library"
      case wrongAnswerPassed = "a wrong answer passed in a library"
      /// The verdicts are right, but a crash or a hang can't be traced to its line.
      case noLineNumbers = "a crash in a library had no line number"
    }

    /// Its raw value is a phrase that fits after "because".
    package let reason: Reason
    /// Program output that may help a mentor.
    package let details: [String]
  }

  private struct Record: Codable {
    let fingerprint: String
    let date: Date
    let failure: Failure?
  }

  /// A failure may have had a passing cause, such as a full disk, so it's forgotten after this.
  private static let failureLifetime: TimeInterval = 3_600

  private let chapter: Chapter
  private let fastPath: FastPath
  private let context: CommandContext

  /// - Parameter runner: The chapter's bare runner.
  package init(_ chapter: Chapter, runner: URL, context: CommandContext) {
    self.chapter = chapter
    self.context = context
    fastPath = FastPath(runner: runner, context: context)
  }

  /// Returns the fast path, or nil if it can't be trusted. Runs the trial if it's due.
  package func trustedPath(needsLineNumbers: Bool) async throws -> FastPath? {
    let failure: Failure? = if let record { record.failure } else { try await run() }
    guard let failure else { return fastPath }
    return failure.reason == .noLineNumbers && !needsLineNumbers ? fastPath : nil
  }

  /// Runs the trial and records its outcome, whatever an earlier one found.
  ///
  /// It can't be canceled, because a process that's killed says nothing about libraries.
  package func run() async throws -> Failure? {
    let failure: Failure? = try await withoutCancellation { try await checkBothAnswers() }
    save(failure)
    return failure
  }

  private func checkBothAnswers() async throws -> Failure? {
    let progress = ProgressIndicator("trying out the fast path …", console: context.console)
    defer { progress.end() }
    var right: [String: String] = try chapter.solvedSources(in: context)
    var wrong: [String: String] = right
    // The message of `fatalError` has its line, but this trap's is only in the backtrace.
    wrong[chapter.statePath] = try context.solution(of: chapter).replacingBodies { region in
      ["\(region.indent)_ = [Int]()[0]; fatalError()"]
    }
    // The comment keeps a library in the cache from hiding a compiler that has stopped working.
    right[chapter.statePath]?.append("// \(UUID())\n")
    async let rightFailure: Failure? = check(right, isRight: true)
    let wrongFailure: Failure? = try await check(wrong, isRight: false)
    return try await rightFailure ?? wrongFailure
  }

  /// Records the outcome for the current toolchain.
  func save(_ failure: Failure?) {
    let record = Record(fingerprint: fingerprint, date: context.clock.now, failure: failure)
    // A missing record only costs another trial.
    try? JSONEncoder().encode(record).writeIfChanged(to: recordFile)
  }

  private func check(_ sources: [String: String], isRight: Bool) async throws -> Failure? {
    let submission = Submission(sources, chapter: chapter)
    do {
      let program: ChapterProgram = try await fastPath.program(for: submission).get()
      let session = try GradingSession(program, running: submission, context: context)
      let log: CrashLog? = try await session.launcher.failureLog(of: chapter.steps[0], in: chapter)
      guard let log else { return isRight ? nil : Failure(reason: .wrongAnswerPassed, details: []) }
      let details: [String] = ["step \(chapter.steps[0].heading): \(log.reason)"]
      if isRight { return Failure(reason: .rightAnswerFailed, details: details) }
      // If the runner's own frames have no lines either, a full build would do no better.
      guard log.position == nil, log.hasLineNumbers else { return nil }
      return Failure(reason: .noLineNumbers, details: details)
    } catch let log as BuildLog {
      return Failure(reason: .unusable, details: log.lines)
    } catch let failure as LibraryFailure {
      return Failure(reason: .unusable, details: failure.lines)
    } catch let failure as CompilerFailure {
      return Failure(reason: .unusable, details: failure.lines)
    } catch let error as RunnerError {
      return Failure(reason: .notRun, details: [error.description])
    }
  }

  private var recordFile: URL { SubmissionCompiler(context).folder.appending(path: "trial.json") }

  /// The outcome of an earlier trial, if it still holds.
  private var record: Record? {
    guard let record = try? JSONDecoder().decode(Record.self, from: Data(contentsOf: recordFile)),
      record.fingerprint == fingerprint
    else { return nil }
    let age: TimeInterval = abs(context.clock.now.timeIntervalSince(record.date))
    return record.failure == nil || age < Self.failureLifetime ? record : nil
  }

  /// What the outcome depends on. On a Mac, the loader and the runtime are part of the system.
  private var fingerprint: String {
    let system: String = ProcessInfo.processInfo.operatingSystemVersionString
    return ContentHash.digest(of: [context.toolchainFingerprint, system])
  }
}
