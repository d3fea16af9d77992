internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let diff = Subcommand(
    name: "diff", summary: "Compares your file with the reference, step by step.",
    usage: ["N [--of DIR] [--json]", "N.k [--of DIR] [--json]"],
    arguments: [.init("N", "a chapter, such as 1"), .init("N.k", "a step, such as 1.3")],
    options: [.learnerFolder, .json],
    examples: [
      .init("diff 1", "where your chapter 1 differs"), .init("diff 1.3", "one step of it"),
      .init("diff 1.3 --of ../ada", "the same, in another's copy"),
    ],
    exitCodes: .standardExitCodes,
    notes: [
      "It reads and builds nothing, so it works on files that do not compile. To differ is no "
        + "mistake: many right answers do.",
      "For code that `carry` brought, it lists your steps and shows any edits made since.",
    ]
  ) { arguments, surroundings in
    let target = try arguments.selection()
    let chapter = target.chapter
    let screen = surroundings.console
    if let problem = try ChapterProblem.find(in: chapter, of: surroundings) {
      throw WorkbookError(problem.message(for: chapter))
    }
    let diff = ChapterDiff(
      chapter: chapter, learner: try surroundings.read(chapter.statePath),
      solution: try surroundings.solution(of: chapter),
      inherited: try inheritedFiles(of: chapter, in: surroundings))
    guard !arguments.has("--json") else {
      screen.write(try diff.report(of: target.step).json)
      return 0
    }
    screen.write(diff.lines(of: target.step, style: screen.style) + [""])
    if target.step == nil, let unwritten = diff.steps.first(where: { $0.state == .unwritten }) {
      let text = "To see the reference for a step that is not written yet, name the step."
      screen.write(screen.style.advice(text, then: [("diff \(unwritten.step.number)", "one step")]))
    } else {
      let text = "To differ is no mistake. Whether it is right, the grader says:"
      screen.write(screen.style.advice(text, then: [("check \(target.number)", "grade it")]))
    }
    return 0
  }
}

private func inheritedFiles(
  of chapter: Chapter, in surroundings: CommandContext
) throws -> [ChapterDiff.InheritedFileDiff] {
  let sources = try surroundings.carrySources(of: chapter).sources
  return try chapter.inheritedFiles.filter { surroundings.fileExists(chapter.path(of: $0)) }.map {
    file in
    let reference = SourceFile(try surroundings.read(chapter.solutionPath(of: file)))
    let (steps, rest) = SourceFile(try surroundings.read(chapter.path(of: file)))
      .undoingCarry(from: file.sourceChapters.compactMap { sources[$0] }, to: reference, file)
    return ChapterDiff.InheritedFileDiff(
      name: file.file, carriedSteps: steps, edits: LineDiff(from: rest, to: reference.lines))
  }
}
