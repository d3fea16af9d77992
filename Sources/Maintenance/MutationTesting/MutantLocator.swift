internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Locates a mutant's bug as `check` does, and compares the result with the code that it changes.
struct MutantLocator: Sendable {
  private let solution: ReferenceSolution
  private let solved: [String: SourceFile]
  private let program: ChapterProgram
  private let fastPath: FastPath?
  private let context: CommandContext
  private let cache: ResultCache<LocationAccuracy>

  /// - Parameter version: Everything that the chapter's verdicts depend on.
  init(
    _ chapter: Chapter, runner: URL, fastPath: FastPath?, version: [String],
    context: CommandContext
  ) throws {
    solution = try context.solution(of: chapter)
    solved = try chapter.solvedSources(in: context).mapValues(SourceFile.init)
    program = ChapterProgram(executable: runner)
    self.fastPath = fastPath
    self.context = context
    let digest: String = try GraderSources(context: context).digest(of: [
      "Sources/Commands/Feedback/FaultLocalization",
      "Sources/Maintenance/MutationTesting/MutantLocator.swift",
    ])
    cache = try ResultCache(
      folder: context.url("\(Certifier.folder)/locations/\(chapter.folder)"),
      version: ContentHash.digest(of: version + [digest]))
  }

  func accuracy(of failure: StepResult, in job: GradingJob, cacheKey: String) async throws
    -> LocationAccuracy
  {
    if let cached = cache[cacheKey] { return cached }
    let comparison: SolutionComparison = SolutionComparison(
      Submission(job.files, chapter: job.chapter), solution: solution, solved: solved)
    let changes: [String] = job.patchedKeys ?? comparison.changes.map(\.key)
    var location: FaultLocation? = failure.location
    if let guess = location {
      // Reruns take seconds, so they're skipped where they can't change the step that's named.
      let reruns: Bool = job.isDifferentAnswer || comparison.hasRivals(to: failure.step)
      location = try await FaultLocalizer(comparison).locate(
        guess, in: failure.step, launcher: job.session(running: program, context: context).launcher,
        fastPath: reruns ? fastPath : nil)
    }
    try Task.checkCancellation()
    var accuracy: LocationAccuracy = LocationAccuracy()
    if job.isDifferentAnswer { accuracy.listing = .init(location, changes: changes) }
    let owners: [StepOwnership] = comparison.ownership(ofKeys: changes)
    if owners.contains(where: { !$0.writers.isEmpty }) {
      let next: String = location?.owner?.number ?? failure.step.number
      // A variant's helper is written in the variant's step, even if another step's code calls it.
      let isVariantHelper: Bool = job.variantStep?.number == next && areHelpers(changes)
      accuracy.namesOwner = isVariantHelper || owners.contains { $0.includes(next) }
    }
    try cache.store(accuracy, for: cacheKey)
    return accuracy
  }

  /// Returns whether the solution has none of these functions and properties.
  private func areHelpers(_ keys: [String]) -> Bool {
    !solved.values.flatMap(\.declarations).contains { !$0.isType && keys.contains($0.key) }
  }
}
