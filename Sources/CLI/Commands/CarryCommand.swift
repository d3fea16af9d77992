internal import Curriculum
internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let carry = Subcommand(
    name: "carry", summary: "Copies your code from earlier chapters into a later one.",
    usage: ["N", "10 --adapt STEP"],
    arguments: [.init("N", "the chapter that gets your functions in place of the reference's")],
    options: [.init("--adapt STEP", "copy a function that chapter 10 changes, for you to edit")],
    examples: [
      .init("carry 4", "so that what runs at the end is your own code"),
      .init("carry 10 --adapt 3.5", "your own vote counting, to adapt to configurations"),
    ],
    exitCodes: [
      .init("0", "done; the summary names anything that stayed the reference's"),
      .init("1", "nothing could be carried, or something was in the way"), .usageError,
    ],
    notes: [
      "It copies without grading, so carry code that passes its own chapter. Your helper functions "
        + "come along. You can run it again at any time: it regenerates the files, except that "
        + "Changed.swift keeps what you've adapted.",
      "Backups are in .workbook/backups. `reset N` puts the reference's functions back.",
    ]
  ) { arguments, surroundings in
    let chapter = try arguments.chapter()
    guard !chapter.inheritedFiles.isEmpty else {
      let others = Curriculum.chapters.filter { $0.predecessor != nil }.map { "\($0.number)" }
      throw UsageError(
        "Chapter \(chapter.number) takes nothing over from an earlier one. 'carry' is for "
          + "chapters \(others.joinedWithAnd).")
    }
    let step = arguments.values["--adapt"]
    let adaptable = chapter.inheritedFiles.flatMap(\.origins).filter(\.needsAdapting).map(\.step)
    if let step, !adaptable.contains(step) {
      throw UsageError(
        "Chapter \(chapter.number) changes no function of step \(step)."
          + (adaptable.isEmpty ? "" : " It changes those of \(adaptable.joinedWithAnd)."))
    }
    try surroundings.carry(into: chapter, adapting: step)
    return 0
  }
}

extension CommandContext {
  /// Reads the learner's earlier chapters, and explains any that can't be read.
  func carrySources(
    of chapter: Chapter
  ) throws -> (sources: [Int: CarrySource], problems: [String]) {
    var (sources, problems) = ([Int: CarrySource](), [String]())
    let numbers = Set(chapter.inheritedFiles.flatMap(\.sourceChapters))
    for earlier in Curriculum.chapters where numbers.contains(earlier.number) {
      do {
        sources[earlier.number] = CarrySource(
          try readableState(of: earlier), of: earlier, skeleton: try solution(of: earlier).skeleton)
      } catch let problem as WorkbookError {
        problems.append(problem.description)
      }
    }
    return (sources, problems)
  }

  fileprivate func carry(into chapter: Chapter, adapting step: String?) throws {
    var current = ["State.swift": try readableState(of: chapter)]
    var solved = ["State.swift": try read(chapter.solutionPath)]
    for file in chapter.inheritedFiles {
      solved[file.file] = try read(chapter.solutionPath(of: file))
      let text = try? read(chapter.path(of: file))
      current[file.file] = text?.allSatisfy(\.isWhitespace) == false ? text : nil
    }
    let (sources, problems) = try carrySources(of: chapter)
    if sources.isEmpty, let problem = problems.last {
      throw WorkbookError(problem + " Nothing was changed.")
    }
    let carrying = FunctionCarrier(
      into: chapter, current: current, solved: solved, from: sources, adapting: step)
    let summary = CarrySummary(carrying, chapter: chapter, style: console.style)
    let changed = chapter.inheritedFiles.filter { carrying.files[$0.file] != current[$0.file] }
    for problem in problems { console.writeError(problem) }
    guard summary.hasOwnFunctions || !changed.isEmpty else {
      throw WorkbookError(summary.nothingCarried)
    }
    var backups: [String] = []
    for file in changed {
      let path = chapter.path(of: file)
      backups += try backUp(path, of: chapter).map { [$0] } ?? []
      try write(carrying.files[file.file] ?? "", to: path)
    }
    console.write(
      summary.lines(
        adapting: step, restored: changed.map(\.file).filter { current[$0] == nil },
        backups: backups))
  }

  private func readableState(of chapter: Chapter) throws -> String {
    let path = chapter.statePath
    guard fileExists(path) else {
      throw WorkbookError(ChapterProblem.missing(path).message(for: chapter))
    }
    let text = try read(path)
    guard SourceFile(text).hasBalancedBraces else {
      throw WorkbookError(
        "The braces in \(path) don't match, so its functions can't be told apart. "
          + "`\(Subcommand.invocation("check \(chapter.number)"))` shows what the compiler says.")
    }
    return text
  }
}
