internal import Curriculum
internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let carry = Subcommand(
    name: "carry", summary: "Copy your code from earlier chapters into a later chapter.",
    usage: ["<chapter>", "10 --adapt <step>", "<chapter> --solution"],
    arguments: [
      .init("<chapter>", "The chapter that should use your code instead of the solution's.")
    ],
    options: [
      .init("--adapt <step>", "Copy a function that chapter 10 changes, so you can adapt it."),
      .init(
        "--solution", "For maintainers: regenerate the inherited files in Solutions."),
    ],
    examples: [
      .init("carry 4", "Use your own election code in chapter 4."),
      .init("carry 10 --adapt 3.5", "Copy your vote counting so that you can adapt it."),
    ],
    exitCodes: .codes(
      success: "Success. The summary lists any functions that weren't carried.",
      failure: "Nothing could be carried, or an error occurred."),
    notes: [
      "Your code is copied without being graded, so make sure it passes its own chapter first. "
        + "Your helper functions are copied too, even from files that you added. You can run this "
        + "again at any time: it regenerates the files, but keeps what you've adapted in "
        + "Changed.swift.",
      "Backups go to .workbook/backups. `reset <chapter>` restores the solution's functions.",
    ]
  ) { arguments, context in
    let chapter = try arguments.chapter()
    guard !chapter.inheritedFiles.isEmpty else {
      let supportedChapters = Curriculum.chapters.filter { $0.predecessor != nil }
      throw UsageError(
        "Chapter \(chapter.number) doesn't build on earlier code. 'carry' works with "
          + "\(supportedChapters.listDescription).")
    }
    let requested = arguments.values["--adapt"]
    let step = requested.flatMap { StepID($0) }
    let adaptable = chapter.inheritedFiles.flatMap(\.origins).filter(\.needsAdapting).map(\.step)
    if let requested, !adaptable.contains(where: { $0 == step }) {
      throw UsageError(
        "Chapter \(chapter.number) doesn't change any function from step \(requested)."
          + (adaptable.isEmpty ? "" : " You can adapt \(adaptable.joined(conjunction: "and"))."))
    }
    if arguments.gradingTarget == .solution {
      guard step == nil else { throw UsageError("--adapt and --solution can't be used together.") }
      try context.regenerateInheritedFiles(of: chapter)
    } else {
      try context.carry(into: chapter, adapting: step)
    }
    return 0
  }
}

extension CommandContext {
  /// Reads the learner's earlier chapters, collecting an error message for each one that fails.
  func carrySources(for chapter: Chapter) throws -> (
    sources: [Int: CarrySource], problems: [String]
  ) {
    var (sources, problems) = ([Int: CarrySource](), [String]())
    let numbers = Set(chapter.inheritedFiles.flatMap(\.sourceChapters))
    for earlier in Curriculum.chapters where numbers.contains(earlier.number) {
      do {
        sources[earlier.number] = CarrySource(
          try ownFiles(of: earlier), skeleton: try solution(of: earlier).skeleton)
      } catch let problem as WorkbookError {
        problems.append(problem.description)
      }
    }
    return (sources, problems)
  }

  fileprivate func carry(into chapter: Chapter, adapting step: StepID?) throws {
    var learnerFiles: [String: String] = [:]
    for (path, text) in try ownFiles(of: chapter) {
      learnerFiles[String(path.trimmingPrefix("Chapters/\(chapter.folder)/"))] = text
    }
    let solved = try solutionFiles(of: chapter)
    for file in chapter.inheritedFiles {
      let text = try? read(chapter.path(of: file))
      learnerFiles[file.name] = text?.allSatisfy(\.isWhitespace) == false ? text : nil
    }
    let (sources, problems) = try carrySources(for: chapter)
    if sources.isEmpty, let problem = problems.last {
      throw WorkbookError(problem + " Nothing was changed.")
    }
    let carrier = FunctionCarrier(
      chapter: chapter, learnerFiles: learnerFiles, solutionFiles: solved, sources: sources,
      adaptedStep: step)
    let summary = CarrySummary(carrier: carrier, chapter: chapter, style: console.style)
    let changed = chapter.inheritedFiles.filter { carrier.files[$0.name] != learnerFiles[$0.name] }
    for problem in problems { console.writeError(problem) }
    guard summary.hasCarriedFunctions || !changed.isEmpty else {
      throw WorkbookError(summary.nothingCarriedMessage)
    }
    var backups: [String] = []
    for file in changed {
      let path = chapter.path(of: file)
      if let backup = try backUp(path, chapter: chapter) { backups.append(backup) }
      try write(carrier.files[file.name] ?? "", to: path)
    }
    let restored = changed.map(\.name).filter { learnerFiles[$0] == nil }
    console.write(summary.lines(adapting: step, restored: restored, backups: backups))
  }

  /// Updates the inherited files in a chapter's solution from the earlier chapters' solutions.
  fileprivate func regenerateInheritedFiles(of chapter: Chapter) throws {
    let files = try solutionFiles(of: chapter)
    var sources: [Int: CarrySource] = [:]
    for earlier in chapter.inheritedFiles.flatMap(\.sourceChapters).compactMap(Curriculum.chapter) {
      let solution = try solution(of: earlier)
      sources[earlier.number] = CarrySource(
        [(earlier.solutionPath, solution.withoutMarkers)], skeleton: solution.skeleton)
    }
    let carrier = FunctionCarrier(
      chapter: chapter, learnerFiles: files, solutionFiles: files, sources: sources)
    let stale = chapter.inheritedFiles.filter { carrier.files[$0.name] != files[$0.name] }
    for file in stale {
      try write(carrier.files[file.name] ?? "", to: chapter.solutionPath(of: file))
      console.write("Updated \(chapter.solutionPath(of: file)).")
    }
    if stale.isEmpty { console.write("The inherited files are up to date.") }
  }

  /// Returns the contents of the solution's files, keyed by file name.
  private func solutionFiles(of chapter: Chapter) throws -> [String: String] {
    let names = ["State.swift"] + chapter.inheritedFiles.map(\.name)
    return Dictionary(uniqueKeysWithValues: zip(names, try chapter.solutionPaths.map(read)))
  }

  /// Returns a chapter's `State.swift`, followed by the files that the learner added.
  private func ownFiles(of chapter: Chapter) throws -> [(path: String, text: String)] {
    guard fileExists(chapter.statePath) else {
      throw WorkbookError(ChapterProblem.missing(chapter.statePath).message(for: chapter))
    }
    return try ([chapter.statePath] + addedFiles(in: chapter)).map { path in
      let text = try read(path)
      guard SourceFile(text).hasBalancedBraces else {
        throw WorkbookError(
          "The braces in \(path.escapingControlCharacters) are unbalanced, so its functions can't "
            + "be located. Run `\(Subcommand.invocation("check \(chapter.number)"))` to see the "
            + "compiler's errors.")
      }
      return (path, text)
    }
  }
}
