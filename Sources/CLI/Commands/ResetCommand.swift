internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

extension Subcommand {
  static let reset = Subcommand(
    name: "reset", summary: "Start a chapter or a step over, keeping a backup of your code.",
    usage: ["<chapter> [--empty]", "<step>"],
    arguments: [
      .init("<chapter>", "A chapter to restore to its skeleton."),
      .init("<step>", "A step whose function bodies should be reset to `todo`."),
    ],
    options: [
      .init("--empty", "Keep only the public interface, so you can design the state yourself."),
      .init("--yes", "Ignored. This command never asks for confirmation."),
    ],
    examples: [
      .init("reset 1", "Start chapter 1 over."), .init("reset 1.3", "Redo step 1.3."),
      .init("reset 3 --empty", "Implement chapter 3 with your own design."),
    ],
    exitCodes: .standardExitCodes,
    notes: ["Each reset adds a backup to .workbook/backups. Backups are never overwritten."]
  ) { arguments, context in
    let selection = try arguments.selection()
    let resetter = ChapterResetter(chapter: selection.chapter, context: context)
    guard arguments.has("--empty") else {
      context.console.write(try selection.step.map(resetter.resetStep) ?? resetter.resetChapter())
      return 0
    }
    let chapter = try arguments.chapter()
    guard EmptySkeleton.chapters.contains(chapter.number) else {
      let reason =
        chapter.predecessor == nil
        ? "has no shared state to design" : "builds on the state from chapter 4"
      throw UsageError(
        "--empty works only with chapters 3, 4 and 7. Chapter \(chapter.number) \(reason).")
    }
    context.console.write(try resetter.resetToEmpty())
    return 0
  }
}

/// Restores all or part of a chapter's skeleton. Each method returns the lines to show the learner.
struct ChapterResetter {
  let chapter: Chapter
  let context: CommandContext

  private var style: TextStyle { context.console.style }

  /// Restores the skeleton, and undoes `carry` in the inherited files.
  func resetChapter() throws -> [String] {
    let files = try context.starterFiles(of: chapter).map { path, text in
      (path, text, path == chapter.statePath ? "the skeleton" : "the solution")
    }
    return try install(files)
  }

  /// Strips the chapter's own and inherited files down to their public interface.
  func resetToEmpty() throws -> [String] {
    let predecessors = chapter.inheritedFiles.compactMap { $0.chapter.flatMap(Curriculum.chapter) }
    let skeleton = EmptySkeleton(
      chapter: chapter, try ([chapter] + predecessors).map(context.solution))
    return try install(
      zip(chapter.paths, chapter.solutionPaths).map { path, solution in
        let reference = try context.read(solution).components(separatedBy: "\n")
        return (path, skeleton.make(from: reference), "an empty skeleton")
      })
  }

  private func install(_ files: [(path: String, text: String, label: String)]) throws -> [String] {
    var lines: [String] = []
    var isChanged = false
    for file in files {
      guard (try? context.read(file.path)) != file.text else {
        if file.path == chapter.statePath {
          lines += style.wrapped("\(file.path) already matches \(file.label).", indent: 0)
        }
        continue
      }
      let backupLines = try context.replace(file.path, chapter: chapter, with: file.text)
      isChanged = true
      lines += style.wrapped("Reset \(file.path) to \(file.label).", indent: 0) + backupLines
    }
    guard isChanged else {
      let sentence = "\(chapter.statePath) already matches \(files[0].label). Nothing was changed."
      return addedFilesNote + report(sentence)
    }
    return addedFilesNote + lines + nextSteps(hasBackup: lines.count > 1)
  }

  /// A reminder that the learner's own files remain. They may need code that the reset removed.
  private var addedFilesNote: [String] {
    let paths = context.addedFiles(in: chapter).map { "  \($0.escapingControlCharacters)" }
    guard !paths.isEmpty else { return [] }
    return style.wrapped("Keeping the files that you added, which are still compiled:", indent: 0)
      + paths
  }

  /// Replaces the bodies of one step's functions with `todo`.
  func resetStep(_ step: Step) throws -> [String] {
    let solution = try context.solution(of: chapter)
    let text = try context.read(chapter.statePath)
    var source = SourceFile(text)
    for region in solution.regions where region.step == step.number {
      guard let name = region.function else { continue }
      guard let body = source.body(of: name) else {
        let command = Subcommand.invocation("reset \(chapter.number)")
        throw WorkbookError(
          "Can't find the function \(name) in \(chapter.statePath). Run `\(command)` to back up "
            + "your file and restore the whole skeleton.")
      }
      // Leave an existing `todo` alone, even if its title is from an earlier edition.
      if body.count == 1, region.isTodo(body[0]) { continue }
      source.replaceBody(of: name, with: [region.todo])
    }
    guard source.text != text else {
      return report("\(step.heading) isn't implemented yet. Nothing was changed.")
    }
    let backupLines = try context.replace(chapter.statePath, chapter: chapter, with: source.text)
    return report("Reset \(step.heading) in \(chapter.statePath).", backupLines: backupLines)
  }

  private func report(_ sentence: String, backupLines: [String] = []) -> [String] {
    style.wrapped(sentence, indent: 0) + backupLines + nextSteps(hasBackup: !backupLines.isEmpty)
  }

  private func nextSteps(hasBackup: Bool) -> [String] {
    style.advice(
      hasBackup ? "Otherwise, continue with:" : "Next:",
      commands: [("check \(chapter.number)", "check your work")])
  }
}
