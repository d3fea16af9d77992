internal import Curriculum
internal import Lab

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
    exits: [
      .init("0", "done; the summary names anything that stayed the reference's"),
      .init("1", "nothing could be carried, or something was in the way"), .notUnderstood,
    ],
    notes: [
      "It copies without grading, so carry code that passes its own chapter. Your helper functions "
        + "come along. You can run it again at any time: it regenerates the files, except that "
        + "Changed.swift keeps what you've adapted.",
      "Backups are in .workbook/backups. `reset N` puts the reference's functions back.",
    ]
  ) { arguments, surroundings in
    let chapter = try arguments.chapter()
    guard !chapter.inherited.isEmpty else {
      let others = Curriculum.chapters.filter { $0.continued != nil }.map { "\($0.number)" }
      throw UsageError(
        "Chapter \(chapter.number) takes nothing over from an earlier one. 'carry' is for "
          + "chapters \(others.inProse).")
    }
    let step = arguments.values["--adapt"]
    let adaptable = chapter.inherited.flatMap(\.origins).filter(\.isChanged).map(\.step)
    if let step, !adaptable.contains(step) {
      throw UsageError(
        "Chapter \(chapter.number) changes no function of step \(step)."
          + (adaptable.isEmpty ? "" : " It changes those of \(adaptable.inProse)."))
    }
    try surroundings.carry(into: chapter, adapting: step)
    return 0
  }
}

extension Surroundings {
  /// Reads the learner's earlier chapters, and explains any that can't be read.
  func carrySources(
    of chapter: Chapter
  ) throws -> (sources: [Int: CarrySource], problems: [String]) {
    var (sources, problems) = ([Int: CarrySource](), [String]())
    let numbers = Set(chapter.inherited.flatMap(\.sourceChapters))
    for earlier in Curriculum.chapters where numbers.contains(earlier.number) {
      do {
        sources[earlier.number] = CarrySource(
          try readableState(of: earlier), of: earlier, skeleton: try solution(of: earlier).skeleton)
      } catch let problem as Trouble {
        problems.append(problem.description)
      }
    }
    return (sources, problems)
  }

  fileprivate func carry(into chapter: Chapter, adapting step: String?) throws {
    var current = ["State.swift": try readableState(of: chapter)]
    var solved = ["State.swift": try read(chapter.solutionPath)]
    for file in chapter.inherited {
      solved[file.file] = try read(chapter.solutionPath(of: file))
      let text = try? read(chapter.path(of: file))
      current[file.file] = text?.allSatisfy(\.isWhitespace) == false ? text : nil
    }
    let (sources, problems) = try carrySources(of: chapter)
    if sources.isEmpty, let problem = problems.last {
      throw Trouble(problem + " Nothing was changed.")
    }
    let carrying = Carrying(
      into: chapter, current: current, solved: solved, from: sources, adapting: step)
    let summary = CarrySummary(carrying, chapter: chapter, style: screen.style)
    let changed = chapter.inherited.filter { carrying.files[$0.file] != current[$0.file] }
    for problem in problems { screen.complain(problem) }
    guard summary.hasOwnFunctions || !changed.isEmpty else { throw Trouble(summary.nothingCarried) }
    var backups: [String] = []
    for file in changed {
      let path = chapter.path(of: file)
      backups += try keep(path, of: chapter).map { [$0] } ?? []
      try write(carrying.files[file.file] ?? "", to: path)
    }
    screen.say(
      summary.lines(
        adapting: step, restored: changed.map(\.file).filter { current[$0] == nil },
        backups: backups))
  }

  private func readableState(of chapter: Chapter) throws -> String {
    let path = chapter.statePath
    guard has(path) else { throw Trouble(ChapterProblem.missing(path).sentence(for: chapter)) }
    let text = try read(path)
    guard SourceFile(text).hasBalancedBraces else {
      throw Trouble(
        "The braces in \(path) don't match, so its functions can't be told apart. "
          + "`\(Subcommand.line("check \(chapter.number)"))` shows what the compiler says.")
    }
    return text
  }
}
