internal import Curriculum
internal import Grading
internal import Platform

/// The advice for a chapter or a step that's done.
extension ChapterScoreboard {
  var chapterDoneAdvice: [String] { chapterDoneAdvice(keeping: .max) }

  var briefDoneAdvice: [String] {
    chapterDoneAdvice(keeping: closingCommands.count + onwardCommands.count)
  }

  /// The advice for a finished chapter, with fewer commands each time, and at last with none.
  package var shorterDoneAdvice: [[String]] {
    (0...rankedCommands.count).reversed().map(chapterDoneAdvice(keeping:))
  }

  package var doneSentence: String { "Chapter \(chapter.number) is done." }

  private var openingSentences: String {
    chapter.closingSentence.map { "\(doneSentence) \($0)" } ?? doneSentence
  }

  private func chapterDoneAdvice(keeping count: Int) -> [String] {
    let commentary: String = "Solutions/\(chapter.folder)/Commentary.md"
    let sentences: [String] =
      [openingSentences, "\(commentary) explains the reference solution."] + directions
    let kept: [WorkbookCommand] = rankedCommands.prefix(count).map(\.command)
    let commands: [Suggestion] = chapter.suggestions + optionalHints + onwardCommands
    return style.advice(
      sentences.joined(separator: " "), commands: commands.filter { kept.contains($0.command) })
  }

  private var rankedCommands: [Suggestion] {
    (closingCommands + onwardCommands + chapter.suggestions + optionalHints).unique
  }

  /// The commands to run before going on to another chapter.
  private var closingCommands: [Suggestion] {
    chapter.closingSentence == nil ? [] : chapter.suggestions
  }

  private var optionalHints: [Suggestion] {
    remainingOptionalSteps.map { Suggestion("hint \($0.number)", "optional: \($0.title)") }
  }

  /// Whether all that's left is an earlier chapter, which may well be done too.
  private var mayBeLast: Bool {
    guard let following else { return true }
    return following.number < chapter.number && following.awaitsVerdict
  }

  private var directions: [String] {
    guard let next = following?.chapter else { return [] }
    if mayBeLast { return ["Chapter \(next.number) is written too, but this run didn't grade it."] }
    var verb: String = next.number > chapter.number ? "Continue with" : "Go back to"
    if !closingCommands.isEmpty { verb = "Afterward, \(verb.lowercased())" }
    var sentences: [String] = ["\(verb) Chapters/\(next.folder)/README.md."]
    if style.watching?.followsSaves == true {
      sentences.append("Saving your work there moves this screen to chapter \(next.number).")
    }
    return sentences
  }

  private var onwardCommands: [Suggestion] {
    // The chapter after this one may be started, or even done, and still have an older copy.
    var targets: [Chapter] = Curriculum.chapters.filter { $0.number == chapter.number + 1 }
    if let following, !following.isStarted { targets.append(following.chapter) }
    let numbers: [Int] = targets.filter { $0.predecessor != nil }.map(\.number).unique
    var commands: [Suggestion] = numbers.map { number in
      Suggestion("carry \(number)", "copy your own code into chapter \(number)")
    }
    if let following, style.watching?.followsSaves != true {
      var action: String = following.isStarted ? "resume" : "start"
      if following.awaitsVerdict { action = "grade" }
      let purpose: String = "\(action) chapter \(following.number): \(following.chapter.title)"
      commands.append(Suggestion(grade("\(following.number)"), purpose))
    }
    if mayBeLast { commands.append(Suggestion("", "see your overall progress")) }
    return commands
  }

  var stepDoneAdvice: [String] {
    let wholeChapter = Suggestion(grade("\(chapter.number)"), "check the whole chapter")
    let laterSteps = chapter.steps.drop { $0 != stepResults.last?.step }.dropFirst()
    var upcoming: Step? = laterSteps.first { !$0.isOptional }
    if let unwritten = stepResults.last?.stepsToWrite {
      if let first = unwritten.first {
        upcoming = first
      } else if upcoming?.functions.isEmpty == false {
        return style.advice(
          "Passed. The later steps are written too, but this run graded only this one.",
          commands: [wholeChapter])
      }
    }
    let hasEarlierSteps: Bool = chapter.steps.first != stepResults.last?.step
    let scope: String = hasEarlierSteps ? " This run didn't grade the earlier steps." : ""
    guard let next = upcoming else {
      let rest = laterSteps.first.map {
        " The rest of the chapter is optional, starting with \($0.heading)."
      }
      return style.advice("Passed." + (rest ?? "") + scope, commands: [wholeChapter])
    }
    let purpose = next.functions.isEmpty ? "it needs no new code" : "when its code is ready"
    return style.advice(
      "Passed. The next step is \(next.heading)." + scope,
      commands: [Suggestion(grade(next.number), purpose), wholeChapter])
  }

  /// Returns the command that grades a chapter or a step in the way that this one was graded.
  func grade(_ selection: String) -> WorkbookCommand {
    style.watching == nil ? "check \(selection)" : "watch \(selection)"
  }
}
