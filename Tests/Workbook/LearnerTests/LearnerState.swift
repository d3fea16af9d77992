import Curriculum
import Foundation
import Grading
import Simulator

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import SwiftSource

/// Which of a chapter's steps a learner has written.
struct LearnerState {
  let chapter: Chapter
  /// The steps that still have their TODOs, including the "come back" ones.
  var unwritten: [Step]
  /// Whether the written steps have their optional parts, such as sending entries early.
  var hasOptionalParts: Bool = false
  /// Whether the code that's carried from earlier chapters has their optional steps.
  var carriesOptionalSteps: Bool = false

  init(requiredStepsOf chapter: Chapter) {
    self.chapter = chapter
    unwritten = chapter.steps.filter(\.isOptional)
  }

  /// Stops somewhere in the chapter or at its end, and perhaps skips a step on the way.
  init(_ chapter: Chapter, using rng: inout SeededGenerator) {
    self.chapter = chapter
    let steps: [Step] = chapter.steps.filter { !$0.functions.isEmpty }
    let count: Int = rng.oneIn(2) ? steps.count : rng.int(in: 1...steps.count)
    let required: [Step] = steps.prefix(count - 1).filter { !$0.isOptional }
    let skipped: Step? = !required.isEmpty && rng.oneIn(4) ? rng.pick(from: required) : nil
    unwritten =
      steps.prefix(count).filter { $0 == skipped || $0.isOptional && rng.oneIn(2) }
      + steps.dropFirst(count)
    (hasOptionalParts, carriesOptionalSteps) = (rng.oneIn(2), rng.oneIn(2))
  }

  func isWritten(_ number: String) -> Bool { !unwritten.contains { $0.number == number } }

  /// Returns the chapter's files, with the solution's code as of the steps that are written.
  ///
  /// A function's versions build on each other, so writing one optional step can write another.
  /// Such a step is removed from `unwritten`.
  mutating func solutionFiles() throws -> [String: String] {
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    for region in solution.regions {
      let included: [String] = writtenListings(of: region).map(\.step)
      unwritten.removeAll { $0.isOptional && included.contains($0.number) }
    }
    var files: [String: String] = try chapter.solvedSources(in: .repository)
    if !carriesOptionalSteps { files.merge(try requiredInheritedFiles()) { $1 } }
    files[chapter.statePath] = solution.replacingBodies(body)
    return files
  }

  /// Returns the files of an answer in `Tests/Mutants`, with the unwritten steps reset.
  ///
  /// Its other functions keep their calls to those steps, as if the learner had worked ahead. A step
  /// whose functions the design doesn't have is removed from `unwritten`.
  mutating func files(ofDesign folder: String) throws -> [String: String] {
    let context: CommandContext = .repository
    var files: [String: String] = try chapter.solvedSources(in: context)
    for path in chapter.paths {
      let name: Substring = path.split(separator: "/").last ?? ""
      files[path] = (try? context.read("Tests/Mutants/\(folder)/\(name)")) ?? files[path]
    }
    let solution: ReferenceSolution = try context.solution(of: chapter)
    let code: Submission = Submission(files, chapter: chapter)
    let sources: [String: SourceFile] = code.sourceFiles
    let regions: [ReferenceSolution.Region] = solution.regions.filter {
      !isWritten($0.step) && !solution.implementations(of: $0, in: sources).isEmpty
    }
    unwritten.removeAll { !regions.map(\.step).contains($0.number) }
    return try StepReset(code, solution: solution).replacing(regions) { region, _ in
      region.skeleton
    }.sources
  }

  /// Returns a function's listings, through the last one that's written.
  private func writtenListings(of region: ReferenceSolution.Region) -> [StepListing] {
    let last: Int? = region.listings.lastIndex { listing in
      let isOptionalPart: Bool =
        listing.isOptional && chapter.requiredSteps.contains { $0.number == listing.step }
      return isWritten(listing.step) && (hasOptionalParts || !isOptionalPart)
    }
    guard let last, isWritten(region.step) else { return [] }
    return Array(region.listings[...last])
  }

  private func body(of region: ReferenceSolution.Region) -> [String] {
    let written: [StepListing] = writtenListings(of: region)
    guard let last = written.last else { return region.skeleton }
    let reminders: [String] = region.listings.filter { !isWritten($0.step) }
      .flatMap { $0.comment(indent: region.indent) }
    var lines: [String] = region.lines(asOf: last.step)
    // An optional part that has no listing is one line, below a comment that names no later step.
    if !hasOptionalParts,
      let index = lines.firstIndex(where: { $0.contains(/^ *\/\/ Optional[:,]/) }),
      lines[index + 1].contains(/^ *if .*\}$/)
    {
      lines.removeSubrange(index...index + 1)
    }
    return reminders + lines
  }

  /// Returns the inherited files as `carry` writes them after only the required steps.
  private func requiredInheritedFiles() throws -> [String: String] {
    var sources: [Int: CarrySource] = [:]
    for earlier in chapter.inheritedFiles.flatMap(\.sourceChapters).compactMap(Curriculum.chapter)
    where sources[earlier.number] == nil {
      let solution: ReferenceSolution = try SolutionSet.current.reference(for: earlier)
      let text: String = solution.replacingBodies(LearnerState(requiredStepsOf: earlier).body)
      sources[earlier.number] = CarrySource(
        [(earlier.statePath, text)], skeleton: solution.skeleton)
    }
    let files: [String: String] = try CommandContext.repository.solutionFiles(of: chapter)
    let carrier: FunctionCarrier = FunctionCarrier(
      chapter: chapter, learnerFiles: files, solutionFiles: files, sources: sources)
    return Dictionary(
      uniqueKeysWithValues: carrier.files.map { ("Chapters/\(chapter.folder)/\($0)", $1) })
  }
}

extension CommandContext {
  /// A context for reading the repository's solutions and catalogs.
  static let repository: CommandContext = CommandContext(root: .repositoryRoot, console: .silent)
}
