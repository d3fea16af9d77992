internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let reset = Subcommand(
    name: "reset", summary: "Starts a chapter or a step afresh; your file is kept in a backup.",
    usage: ["N [--empty]", "N.k"],
    arguments: [
      .init("N", "a chapter: the whole skeleton comes back"),
      .init("N.k", "a step: only its bodies become todo again"),
    ],
    options: [
      .init("--empty", "only what others call: the variables are yours to design"),
      .init("--yes", "accepted for scripts; nothing is ever asked"),
    ],
    examples: [
      .init("reset 1", "chapter 1 from the start"), .init("reset 1.3", "step 1.3 again"),
      .init("reset 3 --empty", "chapter 3 in your own design"),
    ],
    exitCodes: .standardExitCodes,
    notes: ["Backups are in .workbook/backups, one for each reset. Nothing there is overwritten."]
  ) { arguments, surroundings in
    let target = try arguments.selection()
    let reset = ChapterResetter(chapter: target.chapter, context: surroundings)
    guard arguments.has("--empty") else {
      surroundings.console.write(try target.step.map(reset.resetStep) ?? reset.resetChapter())
      return 0
    }
    let chapter = try arguments.chapter()
    guard EmptySkeleton.chapters.contains(chapter.number) else {
      let reason =
        chapter.predecessor == nil
        ? "has steps that share no state" : "goes on with the state of chapter 4"
      throw UsageError("--empty is for chapters 3, 4 and 7. Chapter \(chapter.number) \(reason).")
    }
    surroundings.console.write(try reset.resetToEmpty())
    return 0
  }
}

/// Puts a skeleton, or a part of one, in the learner's place.
struct ChapterResetter {
  let chapter: Chapter
  let context: CommandContext

  private var style: TextStyle { context.console.style }

  /// Puts the whole skeleton there, and what the chapter takes over as it was before `carry`.
  ///
  /// - Returns: what to tell.
  func resetChapter() throws -> [String] {
    let files = try context.starterFiles(of: chapter).map { path, text in
      (path, text, path == chapter.statePath ? "the skeleton" : "the solved one")
    }
    return try install(files, adverb: "again")
  }

  /// Puts there what others call, and nothing else, also of what the chapter takes over.
  ///
  /// - Returns: what to tell.
  func resetToEmpty() throws -> [String] {
    let continued = chapter.inheritedFiles.compactMap { $0.chapter.flatMap(Curriculum.chapter) }
    let design = EmptySkeleton(of: chapter, try ([chapter] + continued).map(context.solution))
    return try install(
      zip(chapter.paths, chapter.solutionPaths).map { path, solution in
        let reference = try context.read(solution).components(separatedBy: "\n")
        return (path, design.make(from: reference), "ready for your own design")
      }, adverb: "now")
  }

  private func install(
    _ files: [(path: String, text: String, what: String)], adverb word: String
  ) throws -> [String] {
    var lines: [String] = []
    var isChanged = false
    for file in files {
      guard (try? context.read(file.path)) != file.text else {
        if file.path == chapter.statePath {
          lines += style.wrapped("\(file.path) is \(file.what) already.", indent: 0)
        }
        continue
      }
      let kept = try context.replace(file.path, of: chapter, with: file.text)
      isChanged = true
      lines += style.wrapped("\(file.path) is \(file.what) \(word).", indent: 0) + kept
    }
    guard isChanged else {
      return report("\(chapter.statePath) is \(files[0].what) already. Nothing was changed.")
    }
    return lines + nextSteps(hasBackup: lines.count > 1)
  }

  /// Puts `todo` back in the bodies of one step.
  func resetStep(_ step: Step) throws -> [String] {
    let solution = try context.solution(of: chapter)
    let text = try context.read(chapter.statePath)
    var source = SourceFile(text)
    let names = solution.regions.filter { $0.step == step.number }.compactMap(\.function)
    for name in names where source.body(of: name) == nil {
      throw WorkbookError(
        "\(chapter.statePath) has no function \(name) that could be cut back. "
          + "`\(Subcommand.invocation("reset \(chapter.number)"))` puts the whole skeleton in place, and "
          + "keeps your file in a backup.")
    }
    for region in solution.regions where region.step == step.number {
      guard let name = region.function else { continue }
      source.replaceBody(of: name, with: [region.todo])
    }
    guard source.text != text else {
      return report("\(step.heading) is not written yet. Nothing was changed.")
    }
    let kept = try context.replace(chapter.statePath, of: chapter, with: source.text)
    return report("\(step.heading) is todo again in \(chapter.statePath).", backupLines: kept)
  }

  private func report(_ sentence: String, backupLines: [String] = []) -> [String] {
    style.wrapped(sentence, indent: 0) + backupLines + nextSteps(hasBackup: !backupLines.isEmpty)
  }

  private func nextSteps(hasBackup: Bool) -> [String] {
    style.advice(
      hasBackup ? "Otherwise, go on:" : "Next:",
      then: [("check \(chapter.number)", "when something is written")])
  }
}
