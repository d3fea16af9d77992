internal import Grading
internal import Platform

/// Describes what `update` did with each chapter, and what to do next.
struct UpdateSummary {
  enum Outcome {
    case updated, alreadyUpdated
    /// The learner has different work on the chapter in the new copy.
    case skipped
  }

  /// The older copy's path, as the learner typed it.
  let source: String
  var chapters: [(update: ChapterUpdate, outcome: Outcome)] = []
  /// The folder with the learner's original files, or nil if no backup was needed.
  var backupFolder: String?
  /// The files that the learner had added to both copies.
  var replacedFiles: [String] = []
  var hasCopiedData: Bool = false
  /// The entries of `.workbook` that differ between the copies.
  var skippedData: [String] = []

  var isComplete: Bool { !chapters.contains { $0.outcome == .skipped } }

  func lines(style: TextStyle) -> [String] {
    func wrapped(_ text: String, indent: Int = 0) -> [String] {
      style.wrapped(text.escapingControlCharacters, indent: indent, hanging: indent * 2)
    }
    let heading = chapters.isEmpty ? "No chapter was started in \(source)." : "From \(source):"
    let results = chapters.map {
      (number: $0.update.chapter.number, text: describe($0.update, $0.outcome))
    }
    let rows = results.map(\.text).unique.map { text in
      let numbers = results.filter { $0.text == text }.map(\.number)
      return
        "Chapter\(numbers.count == 1 ? "" : "s") \(numbers.joined(conjunction: "and")): \(text)"
    }
    return wrapped(heading) + rows.flatMap { wrapped($0, indent: 2) } + [""]
      + notes.flatMap { wrapped($0) }
      + style.advice("Next:", commands: [("", "grade your chapters and see what to do next")])
  }

  private var notes: [String] {
    var notes: [String] = []
    if let backupFolder {
      notes.append("Your original files are backed up in \(backupFolder).")
      if !replacedFiles.isEmpty {
        let names = replacedFiles.joined(conjunction: "and")
        notes.append("Replaced \(names). What this folder had is in \(backupFolder)/replaced.")
      }
    }
    if hasCopiedData { notes.append("Copied your saved data from .workbook.") }
    if !skippedData.isEmpty {
      notes.append("Kept this folder's own \(skippedData.joined(conjunction: "and")).")
    }
    return notes + ["The old folder is unchanged. Any other files of yours are still there."]
  }

  private func describe(_ update: ChapterUpdate, _ outcome: Outcome) -> String {
    let number = update.chapter.number
    switch (outcome, update.merge) {
    case (.skipped, _):
      return "skipped, because you've also edited it in this folder. To use the old folder's code "
        + "instead, run `\(Subcommand.invocation("reset \(number)"))` and update again."
    case (_, .failure(let conflict)):
      return "copied as is, because \(conflict.reason). You can keep using these files, or see "
        + "Chapters/Updating.md to get the new version."
    case (.alreadyUpdated, .success): return "already up to date."
    case (.updated, .success(let merge)):
      var text = "merged."
      if !merge.newSteps.isEmpty {
        text += " New in this version: \(merge.newSteps.joined(conjunction: "and"))."
      }
      if !merge.edited.isEmpty {
        text += " Kept your changes to the provided \(list(merge.edited))."
      }
      if !merge.outdated.isEmpty {
        text +=
          " The new version also changes \(list(merge.outdated)), so compare your code with "
          + "Solutions/\(update.chapter.folder)."
      }
      return text
    }
  }

  private func list(_ names: [String]) -> String {
    let names = names.unique.map { "`\($0)`" }
    let shown = names.count > 5 ? names.prefix(4) + ["\(names.count - 4) more"] : names
    return shown.joined(conjunction: "and")
  }
}
