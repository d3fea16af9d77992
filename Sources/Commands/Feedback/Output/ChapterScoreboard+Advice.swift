internal import Curriculum
package import Grading
internal import Platform

extension ChapterScoreboard {
  /// Advice on what to do next, with the commands to run.
  package var nextSteps: [String] {
    switch next {
    case .repair(let problem): return problem.nextSteps(for: chapter, style: style)
    case .fix(let failure) where passesRequiredSteps:
      return outdatedNotice + advice(for: failure) + chapterDoneAdvice
    case .fix(let stepResult), .write(let stepResult):
      return outdatedNotice + advice(for: stepResult)
    case nil: return outdatedNotice + (isSingleStep ? stepDoneAdvice : chapterDoneAdvice)
    }
  }

  /// Returns the advice for a failure, except for a "Next" that only repeats the failure's step.
  package func briefAdvice(for failure: StepResult) -> [String] {
    let isRepeat: Bool = failure.diagnosis == nil
    return outdatedNotice + (isRepeat ? [] : advice(for: failure))
      + (passesRequiredSteps ? briefDoneAdvice : [])
  }

  private var outdatedNotice: [String] {
    carriedFiles.outdatedNotice(for: chapter, includesGuesses: !failures.isEmpty, style: style)
  }

  private func advice(for stepResult: StepResult) -> [String] {
    if let advice = carriedFiles.carryAdvice(for: stepResult, in: chapter, style: style) {
      return advice
    }
    let step: Step = stepResult.step
    if let index = stepResult.puzzleReport?.currentIndex {
      let play = Suggestion("check \(step.number)", "play your moves")
      return style.advice(
        "Next: solve puzzle \(index + 1) of \(step.heading).", workingOn: step.id,
        commands: [play, hint(for: step.id)])
    }
    let next: StepID = stepResult.nextStepID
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
          + "\(later.number) point to this step's code.", workingOn: next,
        commands: [Suggestion("check \(later.number)", "see that failure"), hint(for: step.id)])
    case .bugInStep(let culprit):
      var place: String = "its code"
      if culprit.id.chapter != chapter.number, let file = stepResult.position?.file {
        place = "this chapter's copy of its code, in \(style.path(file))"
      }
      return style.advice(
        "Next: fix \(culprit.heading). \(found) in \(place).", workingOn: next,
        commands: [check, hint(for: culprit.id)])
    case .bugInSharedFunction(let name, let steps):
      let numbers: String = steps.map(\.id).joined(conjunction: "and")
      return style.advice(
        "Next: fix `\(name.escapingControlCharacters)`, which steps \(numbers) share. "
          + "\(found) in it.", workingOn: next,
        commands: [check] + steps.hintsForSharedFunction)
    case .sameCause, nil:
      var commands: [Suggestion] = [check, hint(for: step.id)]
      let other: StepResult? = stepResults.first {
        $0.isFailure && $0.step != step && $0.diagnosis != .sameCause(as: step)
      }
      if let other {
        commands.append(Suggestion("check \(other.step.number)", "see the next failure in full"))
      }
      return style.advice("Next: fix \(step.heading).", workingOn: next, commands: commands)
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
        workingOn: unfinished.id, commands: commands)
    }
    if step.isPuzzle, stepResult.position == nil { return advice(toAddFunctionsOf: step) }
    if step.isOptional, stepResult.position == nil, let name = step.functions.first {
      return style.advice(
        "Next: implement \(heading) in \(style.path(chapter.statePath)), which doesn't declare "
          + "`\(name)` yet. If your files are from an earlier version, see Chapters/Updating.md.",
        workingOn: unfinished.id, commands: commands)
    }
    let position: String = stepResult.position.map { " in \(style.location($0))" } ?? ""
    return style.advice(
      "Next: implement \(heading)\(position). Chapters/\(owner.folder)/README.md explains it.",
      workingOn: unfinished.id, commands: commands)
  }

  private func advice(toAddFunctionsOf step: Step) -> [String] {
    let reset = Suggestion("reset \(step.number)", "add them, and keep your code", running: .own)
    let text: String =
      "Next: \(step.heading), whose functions aren't in \(style.path(chapter.statePath)) yet."
    guard style.isSomeoneElses else {
      return style.wrapped(style.text(text, suggesting: reset), indent: 0)
    }
    let remedy: String =
      "To add them, the learner can run `\(TextStyle.plain.line(reset.command))` in their own "
      + "workbook, once it's up to date."
    return style.wrapped("\(text) \(remedy)", indent: 0)
  }

  private func checkCommand(for step: StepID) -> WorkbookCommand {
    isSingleStep ? "check \(step)" : "check \(chapter.number)"
  }

  private func hint(for step: StepID) -> Suggestion {
    Suggestion("hint \(step)", "if you're stuck")
  }
}

extension [Step] {
  /// A hint for each of the steps that share a function.
  var hintsForSharedFunction: [Suggestion] {
    map { Suggestion("hint \($0.number)", "if you're stuck on step \($0.number)'s part") }
  }
}

extension TextStyle {
  /// Returns advice about the next step. In `watch`, saving and a key replace its commands.
  func advice(_ sentence: String, workingOn step: StepID, commands: [Suggestion]? = nil) -> [String]
  {
    let hint = Suggestion("hint \(step)", "if you're stuck")
    guard let watching else { return advice(sentence, commands: commands ?? [hint]) }
    guard watching.readsKeys else { return advice(sentence, commands: [hint]) }
    return wrapped("\(sentence) If you're stuck, press h.", indent: 0)
  }
}
