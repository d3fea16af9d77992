internal import Commands
internal import Curriculum
internal import Lab
internal import Synchronization

extension Tools {
  static func finale(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    var plan = try Fleet.Plan(
      for: "finale", arguments, chapters: Curriculum.withStores, leastServers: 3, in: surroundings)
    plan.losesPower = Curriculum.withDisks.contains(plan.chapter)
    plan.isLastAbsent = Curriculum.withSnapshots.contains(plan.chapter) && plan.spares == 0
    let screen = surroundings.screen
    let record = try FleetRecord(arguments, in: surroundings)
    let fleet = try await Fleet(plan, in: surroundings)
    do {
      try await record.run(fleet) {
        var finale = Finale(fleet, on: screen)
        if fleet.plan.spares > 0 { try await finale.replaceAll() } else { try await finale.play() }
      }
    } catch  where !(error is CancellationError) {
      screen.say(fleet.ending(error, style: screen.style))
      return 1
    }
    let done = plan.spares > 0 ? "all replaced" : "killed and back"
    screen.say(
      [""]
        + screen.style.advice(
          "Done: \(plan.servers) servers, \(done), and nothing lost.",
          then: [(plan.playing, "the same servers, and you decide what happens")]))
    return 0
  }
}

extension Fleet {
  /// Why a run did not come to its end, and what to type next.
  ///
  /// A server that has ended by itself is the reason, even if another error was noticed first.
  func ending(_ error: any Error, style: Style) -> [String] {
    let ended = lastWords.withLock { $0.first }
    let again = plan.subject == .solution ? " --solution" : ""
    let judge = ("check \(plan.chapter.number)\(again)", "judges every step, and says where")
    let look = (plan.playing, "the same servers, to look at and to try")
    if let ended, ended.isUnwritten {
      return [""]
        + style.advice(
          "Chapter \(plan.chapter.number) is not finished yet. \(ended.sentence)", then: [judge])
    }
    if let ended {
      return ["", "    \(style.bad("✗")) " + ended.sentence] + style.advice("", then: [judge])
    }
    guard let failure = error as? Finding else {
      return [""] + style.advice("\(error)", then: [judge, look])
    }
    let width = failure.facts.map(\.label.count).max() ?? 0
    return style.wrapped(failure.happened, behind: "    \(style.bad("✗"))", column: 6)
      + style.wrapped("\(failure.rule.sentence.dropLast()) (\(failure.rule.section)).", indent: 6)
      + failure.facts.map { "        \($0.label.padded(to: width))   \($0.text)" }
      + [""] + style.advice("Next:", then: [judge, look])
  }
}
