internal import Feedback
internal import Grading
internal import Platform

extension CertifyCommand {
  /// Grades entries with the scripted checks turned off, to measure the engines alone.
  ///
  /// Each mutant is graded from its own step on. Missing one isn't a failure, but rejecting a
  /// variant is.
  static func certifyEngines(_ items: [Catalog.Item], _ context: CommandContext) async throws
    -> Int32
  {
    let items = items.filter { $0.mutant.kind != .experiment }
    let jobs = items.map { item in
      var job = item.job
      (job.extraRuns, job.runsEnginesOnly, job.locatesBug) = (0, true, false)
      if item.mutant.brokenRule != nil {
        job.steps = Array(job.chapter.steps.drop { $0 != item.mutant.step })
      }
      return job
    }
    let console = context.console
    var (caughtCount, late, missed, successes) = (0, [String](), [String](), [Bool]())
    for (item, grade) in zip(items, try await Certifier(context).grade(jobs)) {
      let mutant = item.mutant
      guard case .results(let results, _) = grade else {
        throw WorkbookError("\(mutant.position): \(mutant.name) doesn't compile.")
      }
      guard let failure = results.first(where: { !$0.isComplete }) else {
        if let rule = mutant.brokenRule { missed.append("\(mutant.name) (\(rule))") }
        successes.append(true)
        continue
      }
      if let rule = mutant.brokenRule {
        caughtCount += 1
        if failure.step != mutant.step { late.append("\(mutant.name) (\(rule))") }
      }
      let isSuccess = mutant.brokenRule != nil && failure.messageFlaw == nil
      successes.append(isSuccess)
      guard !isSuccess || items.count == 1 else { continue }
      let expectation = mutant.brokenRule.map { "should fail \($0)" } ?? "is correct"
      console.write("\(mutant.position): \(mutant.name) \(expectation)")
      console.write(ResultFormatter.lines(for: failure, style: console.style))
    }
    for (title, names) in [("Caught only at a later step:", late), ("Missed:", missed)]
    where !names.isEmpty {
      console.write([title] + names.map { "  \($0)" })
    }
    console.write(
      "The engines alone caught \(caughtCount) of \(caughtCount + missed.count) mutants.")
    return printTotals(successes, to: console)
  }
}
