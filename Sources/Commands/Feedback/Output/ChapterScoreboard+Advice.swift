internal import Curriculum
internal import Grading
internal import Platform

extension ChapterScoreboard {
  /// Advice on what to do next, with the commands to run.
  package var nextSteps: [String] {
    switch result {
    case .problem(let problem): return problem.nextSteps(for: chapter, style: style)
    case .graded:
      let unfinished =
        isSingleStep ? stepResults.first { $0.status != .passed } : stepResults.firstUnfinished
      let notice = carriedFiles.outdatedNotice(
        for: chapter, includesGuesses: stepResults.contains(where: \.isFailure), style: style)
      guard let unfinished else { return notice + chapterDoneAdvice }
      guard !isSingleStep, unfinished.step.isOptional, failures.allSatisfy(\.step.isOptional) else {
        return notice + advice(for: unfinished)
      }
      // The required steps come first. The failure's own lines say how to fix or drop it.
      let required: StepResult? = stepResults.filter { !$0.step.isOptional }.firstUnfinished
      return notice + (required.map(advice(for:)) ?? advice(for: unfinished) + chapterDoneAdvice)
    }
  }

  private func advice(for stepResult: StepResult) -> [String] {
    if let advice = carriedFiles.carryAdvice(for: stepResult, in: chapter, style: style) {
      return advice
    }
    let step: Step = stepResult.step
    let check = Suggestion(checkCommand(for: step.id), "check your fix")
    let found: String =
      "The checks for step \(step.number) found a bug"
      + (stepResult.isPositionGuessed ? " that's probably" : "")
    switch stepResult.diagnosis {
    case .unfinished(let unfinished), .passingSoFar(let unfinished, _):
      return advice(toWrite: unfinished, for: stepResult)
    case .blockedByFailure(let earlier):
      return style.advice(
        "Next: fix \(earlier.heading). This step needs it.",
        commands: [Suggestion("check \(earlier.number)", "see that failure")])
    case .earlierFailure(let earlier):
      return style.advice(
        "Next: fix \(earlier.heading). That step fails too, and it may be the cause.",
        commands: [Suggestion("check \(earlier.number)", "see that failure")])
    case .blamedInReturn(let later):
      return style.advice(
        "Next: fix \(step.heading). There seem to be two bugs, and the checks for step "
          + "\(later.number) point to this step's code.",
        commands: [Suggestion("check \(later.number)", "see that failure"), hint(for: step.id)])
    case .bugInStep(let culprit):
      var place: String = "its code"
      if culprit.id.chapter != chapter.number, let file = stepResult.position?.file {
        place = "this chapter's copy of its code, in \(style.path(file))"
      }
      return style.advice(
        "Next: fix \(culprit.heading). \(found) in \(place).",
        commands: [check, hint(for: culprit.id)])
    case .bugInSharedFunction(let name, let steps):
      let numbers: String = steps.map(\.id).joined(conjunction: "and")
      return style.advice(
        "Next: fix `\(name.escapingControlCharacters)`, which steps \(numbers) share. "
          + "\(found) in it.",
        commands: [check]
          + steps.map {
            Suggestion("hint \($0.number)", "if you're stuck on step \($0.number)'s part")
          })
    case .sameCause, nil:
      var commands: [Suggestion] = [check, hint(for: step.id)]
      let next: StepResult? = stepResults.first {
        $0.isFailure && $0.step != step && $0.diagnosis != .sameCause(as: step)
      }
      if let next {
        commands.append(Suggestion("check \(next.step.number)", "see the next failure in full"))
      }
      return style.advice("Next: fix \(step.heading).", commands: commands)
    }
  }

  private func advice(toWrite unfinished: UnfinishedStep, for stepResult: StepResult) -> [String] {
    let step: Step = stepResult.step
    // After `reset --empty`, the unwritten step can belong to an earlier chapter.
    let target = Curriculum.step(unfinished.id.description)
    let owner: Chapter = target?.chapter ?? chapter
    let heading: String = target?.step.heading ?? unfinished.heading
    let isCheckedAlone: Bool = owner.number == chapter.number && unfinished.ownTodo == nil
    let check: WorkbookCommand = checkCommand(for: isCheckedAlone ? unfinished.id : step.id)
    let commands: [Suggestion] = [Suggestion(check, "check your work"), hint(for: unfinished.id)]
    if let position = unfinished.ownTodo {
      return style.advice(
        "Next: finish the code at \(style.location(position)), where step \(step.number) stops "
          + "at a `todo`. If there's nothing left to write there, delete that call.",
        commands: commands)
    }
    if step.isOptional, stepResult.position == nil, let name = step.functions.first {
      return style.advice(
        "Next: implement \(heading) in \(style.path(chapter.statePath)), which doesn't declare "
          + "`\(name)` yet. If your files are from an earlier version, see Chapters/Updating.md.",
        commands: commands)
    }
    let position: String = stepResult.position.map { " in \(style.location($0))" } ?? ""
    return style.advice(
      "Next: implement \(heading)\(position). Chapters/\(owner.folder)/README.md explains it.",
      commands: commands)
  }

  private func checkCommand(for step: StepID) -> WorkbookCommand {
    isSingleStep ? "check \(step)" : "check \(chapter.number)"
  }

  private func hint(for step: StepID) -> Suggestion {
    Suggestion("hint \(step)", "if you're stuck")
  }

  private var chapterDoneAdvice: [String] {
    guard !isSingleStep else { return stepDoneAdvice }
    var commands =
      chapter.suggestions
      + remainingOptionalSteps.map { Suggestion("hint \($0.number)", "optional: \($0.title)") }
    let done =
      "Chapter \(chapter.number) is done. Solutions/\(chapter.folder)/Commentary.md explains the "
      + "reference solution."
    guard let next = Curriculum.chapter(chapter.number + 1) else {
      return style.advice(done, commands: commands + [Suggestion("", "see your overall progress")])
    }
    guard hasNextChapter else { return style.advice(done, commands: commands) }
    if next.predecessor != nil {
      commands.append(
        Suggestion("carry \(next.number)", "copy your own code into the next chapter"))
    }
    commands.append(Suggestion("check \(next.number)", "start the next chapter: \(next.title)"))
    return style.advice(
      "\(done) Continue with Chapters/\(next.folder)/README.md.", commands: commands)
  }

  private var stepDoneAdvice: [String] {
    let checkChapter = Suggestion("check \(chapter.number)", "check the whole chapter")
    let laterSteps = chapter.steps.drop { $0 != stepResults.last?.step }.dropFirst()
    guard let next = laterSteps.first(where: { !$0.isOptional }) else {
      let rest = laterSteps.first.map {
        " The rest of the chapter is optional, starting with \($0.heading)."
      }
      return style.advice("Passed." + (rest ?? ""), commands: [checkChapter])
    }
    let purpose = next.functions.isEmpty ? "it needs no new code" : "when its code is ready"
    return style.advice(
      "Passed. The next step is \(next.heading).",
      commands: [Suggestion("check \(next.number)", purpose), checkChapter])
  }
}
