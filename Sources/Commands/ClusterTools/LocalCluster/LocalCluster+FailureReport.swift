internal import Feedback
internal import Grading
internal import Platform
internal import Synchronization

extension LocalCluster {
  /// Describes why a run failed, and suggests what to try next.
  ///
  /// A server that exited unexpectedly is reported as the cause, even if another error came first.
  func reportFailure(_ error: any Error, on console: Console) async {
    let style: TextStyle = console.style
    if let exit = unexpectedExits.withLock({ $0.first }) {
      return console.write(lines(for: exit, style: style))
    }
    // Grading a whole workshop's answers can take minutes, so the failure comes first.
    console.write(lines(describing: error, style: style))
    let (verdict, checkTips) = await checkResults()
    let tips = checkTips + [plan.clusterSuggestion(to: "explore the same servers interactively")]
    console.write([""] + style.advice(verdict + "Next:", commands: tips))
  }

  private func lines(for exit: ServerExit, style: TextStyle) -> [String] {
    let message: String = namingOwners(in: exit.message)
    let tips: [Suggestion] = [checkTip(for: exit.server)]
    if exit.isUnimplemented {
      let summary: String = "Chapter \(plan.chapter.number) isn't finished yet. \(message)"
      return [""] + style.advice(summary, commands: tips)
    }
    return ["", "    \(style.failure("✗")) " + message] + style.advice("", commands: tips)
  }

  private func lines(describing error: any Error, style: TextStyle) -> [String] {
    guard let failure = error as? RuleViolation else {
      return [""] + style.advice(namingOwners(in: "\(error)"), commands: [])
    }
    var facts: [Fact] = failure.facts.map { Fact(namingOwners(in: $0.label), $0.value) }
    if let mismatch = failure.mismatch {
      facts += [Fact("expected", mismatch.expected), Fact("actual", mismatch.actual)]
    }
    let width = facts.map(\.label.count).max() ?? 0
    let summary: String = namingOwners(in: failure.summary)
    return style.wrapped(summary, label: "    \(style.failure("✗"))", column: 6)
      + style.wrapped("\(failure.rule.statement.dropLast()) (\(failure.rule.section)).", indent: 6)
      + facts.map { "        \($0.label.padded(to: width))   \($0.value)" }
  }

  /// Suggests grading a server's code.
  func checkTip(for server: Int) -> Suggestion {
    let answer: Answer = answer(of: server)
    let code = CodeSelection(answer.target, folder: answer.owner?.folder ?? plan.code.folders.first)
    return Suggestion(
      "check \(plan.chapter.number)", "grade each step to locate the bug", running: code)
  }

  /// Returns sentences that say whose code fails `check`, and the commands that show why.
  ///
  /// This grades every learner's answer, because a symptom can appear on a correct server, such as
  /// a follower that has trusted a buggy leader.
  private func checkResults() async -> (verdict: String, tips: [Suggestion]) {
    guard answers.count > 1 else { return ("", [checkTip(for: 1)]) }
    var sentences: [String] = []
    var tips: [Suggestion] = []
    for answer in answers {
      guard let owner = answer.owner else { continue }
      do {
        let results: [StepResult] = try await answer.session(for: owner).gradeChapter()
        guard let result = NextStep(in: .graded(results))?.result else { continue }
        let verb: String = result.isFailure ? "fails" : "hasn't finished"
        sentences.append("\(owner.name)'s answer \(verb) step \(result.step.heading).")
        tips.append(owner.check(result.step.number, to: "see why"))
      } catch {
        let reason: String = "\(error)".printable(maxLength: 200)
        sentences.append("\(owner.name)'s answer couldn't be graded (\(reason)).")
        tips.append(owner.check(plan.chapter.number, to: "try again"))
      }
    }
    guard !tips.isEmpty else {
      return ("Every answer passes `check`, so the grader can't tell whose code is at fault. ", [])
    }
    sentences.append("The grader can't tell whether that's what caused this failure. ")
    return (sentences.joined(separator: " "), tips)
  }
}
