internal import Grading
internal import Platform

/// The advice for a chapter or a step that's done.
extension ChapterScoreboard {
  var chapterDoneAdvice: [String] {
    var sentences: [String] = [
      "Chapter \(chapter.number) is done.",
      "Solutions/\(chapter.folder)/Commentary.md explains the reference solution.",
    ]
    var commands: [Suggestion] =
      chapter.suggestions
      + remainingOptionalSteps.map { Suggestion("hint \($0.number)", "optional: \($0.title)") }
    if let following {
      let next: Chapter = following.chapter
      let verb: String = next.number > chapter.number ? "Continue with" : "Go back to"
      sentences.append("\(verb) Chapters/\(next.folder)/README.md.")
      if next.predecessor != nil, !following.isStarted {
        commands.append(
          Suggestion("carry \(next.number)", "copy your own code into chapter \(next.number)"))
      }
      if style.watching?.followsSaves == true {
        sentences.append("Saving your work there moves this screen to chapter \(next.number).")
      } else {
        let action: String = following.isStarted ? "resume" : "start"
        commands.append(
          Suggestion(grade("\(next.number)"), "\(action) chapter \(next.number): \(next.title)"))
      }
    } else {
      commands.append(Suggestion("", "see your overall progress"))
    }
    return style.advice(sentences.joined(separator: " "), commands: commands)
  }

  var stepDoneAdvice: [String] {
    let wholeChapter = Suggestion(grade("\(chapter.number)"), "check the whole chapter")
    let laterSteps = chapter.steps.drop { $0 != stepResults.last?.step }.dropFirst()
    guard let next = laterSteps.first(where: { !$0.isOptional }) else {
      let rest = laterSteps.first.map {
        " The rest of the chapter is optional, starting with \($0.heading)."
      }
      return style.advice("Passed." + (rest ?? ""), commands: [wholeChapter])
    }
    let purpose = next.functions.isEmpty ? "it needs no new code" : "when its code is ready"
    return style.advice(
      "Passed. The next step is \(next.heading).",
      commands: [Suggestion(grade(next.number), purpose), wholeChapter])
  }

  /// Returns the command that grades a chapter or a step in the way that this one was graded.
  private func grade(_ selection: String) -> WorkbookCommand {
    style.watching == nil ? "check \(selection)" : "watch \(selection)"
  }
}
