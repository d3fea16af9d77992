internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// Grades mutants and variants in parallel, as if they were a learner's code.
final class Certifier {
  enum Grade: Sendable {
    case results([StepResult], LocationAccuracy? = nil)
    case doesNotCompile(String)
  }

  /// The folder that holds the lock, the cached results and a copy of each runner.
  static let folder = ".build/certify"

  private let context: CommandContext
  private let lock: FileLock
  private let toolchain: String
  private var chapterCertifiers: [Chapter: ChapterCertifier] = [:]
  private var experimentRunner: ExperimentRunner?

  /// Takes the workbook's `certify` lock.
  ///
  /// - Throws: `WorkbookError` if another `certify` is running in this workbook.
  init(_ context: CommandContext) async throws {
    self.context = context
    let folder = context.url(Self.folder)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    guard let lock = try FileLock(folder.appendingPathComponent("lock")) else {
      throw WorkbookError("Another 'certify' is running in this workbook. Wait for it, or stop it.")
    }
    self.lock = lock
    toolchain = await context.toolchain.identify()?.description ?? ""
  }

  /// Grades catalog entries and runs their experiments.
  func certify(_ items: [Catalog.Item]) async throws -> [MutationResult] {
    var results: [MutationResult] = []
    for (item, grade) in zip(items, try await grade(items.map(\.job))) {
      var result = MutationResult(mutant: item.mutant, grade: grade)
      // Some experiments start real servers, so run them one at a time, after all grading is done.
      if result.isSuccess, !item.mutant.experiments.isEmpty {
        let runner =
          try experimentRunner ?? ExperimentRunner(toolchain: toolchain, context: context)
        experimentRunner = runner
        result.experimentFailure = try await runner.firstFailure(
          in: item.mutant.experiments, job: item.job)
      }
      results.append(result)
    }
    return results
  }

  /// Returns the jobs' grades in order.
  ///
  /// - Parameter onGrade: Called with each job's index and grade as it arrives.
  func grade(
    _ jobs: [GradingJob], onGrade: (Int, Grade) -> Void = { _, _ in }
  ) async throws -> [Grade] {
    var grades: [Int: Grade] = [:]
    defer { context.console.endProgress() }
    let indicesByChapter = Dictionary(grouping: jobs.indices) { jobs[$0].chapter }
    for (chapter, indices) in indicesByChapter.sorted(by: { $0.key.number < $1.key.number }) {
      if chapterCertifiers[chapter] == nil {
        chapterCertifiers[chapter] = try await ChapterCertifier(
          chapter, toolchain: toolchain, context: context)
      }
      guard let certifier = chapterCertifiers[chapter] else { continue }
      try await grade(indices.map { jobs[$0] }, with: certifier) { offset, grade in
        grades[indices[offset]] = grade
        onGrade(indices[offset], grade)
        context.console.showProgress(
          "certifying chapter \(chapter.number) … \(grades.count) of \(jobs.count)",
          isMilestone: grades.count == 1 || grades.count % 100 == 0)
      }
    }
    return jobs.indices.compactMap { grades[$0] }
  }

  private func grade(
    _ jobs: [GradingJob], with certifier: ChapterCertifier, onGrade: (Int, Grade) -> Void
  ) async throws {
    let stubs = certifier.sharedStubs(of: jobs)
    // The few jobs with extra cluster runs take minutes, so start them first.
    let slowJobs = jobs.indices.filter { jobs[$0].extraRuns > 0 }
    var pendingJobs = (slowJobs + jobs.indices.filter { jobs[$0].extraRuns == 0 })[...]
    try await withThrowingTaskGroup(of: (index: Int, grade: Grade).self) { group in
      var runningCount = 0
      while runningCount > 0 || !pendingJobs.isEmpty {
        while runningCount < certifier.maxConcurrency, let index = pendingJobs.popFirst() {
          group.addTask { (index, try await certifier.grade(jobs[index], stub: stubs[index])) }
          runningCount += 1
        }
        guard let result = try await group.next() else { return }
        runningCount -= 1
        onGrade(result.index, result.grade)
      }
    }
  }
}
