internal import Commands
internal import Curriculum
internal import Lab

extension Tools {
  static func certify(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let chapters = arguments.words.isEmpty ? Curriculum.chapters : [try arguments.chapter()]
    if arguments.has("--generate") {
      let plan = try GeneratedPlan(arguments, chapters: chapters, in: surroundings)
      return try await plan.run(
        by: Certifier(surroundings: surroundings), listsOnly: arguments.has("--list"))
    }
    guard !arguments.has("--list") else {
      throw UsageError("--list goes with --generate.", command: "certify")
    }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    guard !arguments.has("--record") || only == nil else {
      throw UsageError("--record is for whole chapters, without --only.", command: "certify")
    }
    var jobs = try CertifyPlan(chapters: chapters, only: only).jobs(in: surroundings)
    let screen = surroundings.screen
    // The chapters of which every entry is judged.
    var whole = chapters
    if let sample {
      let published = try Published(Recorded.certificates.lines(in: surroundings))
      whole = try chapters.filter {
        try published.fingerprints[$0.number] != $0.fingerprint(in: surroundings)
      }
      jobs = chapters.flatMap { chapter in
        let own = jobs.filter { $0.job.chapter == chapter }
        guard !whole.contains(chapter) else { return own }
        screen.tell("\(chapter.title) is as it was recorded: a sample will do.", indent: 0)
        return sample.drawn(from: own)
      }
    }
    let grades = try await Certifier(surroundings: surroundings)
      .grade(jobs.map(\.job), as: only == nil ? "Known" : "Some")
    let certificates = zip(jobs, grades).map { Certificate(of: $0.mutant, graded: $1) }
    for chapter in chapters {
      let own = certificates.filter { chapter.steps.contains($0.mutant.step) }
      guard !own.isEmpty else { continue }
      screen.say(KillMatrix(chapter: chapter, certificates: own, style: screen.style).lines)
    }
    screen.tell(KillMatrix.summary(certificates), indent: 0)
    if arguments.has("--record") {
      let fingerprints = try Dictionary(
        uniqueKeysWithValues: whole.map { ($0, try $0.fingerprint(in: surroundings)) })
      try Published.update(in: surroundings) { $0.record(certificates, of: fingerprints) }
    }
    let failed = certificates.count { !$0.isGood }
    screen.say("\(certificates.count - failed) passed, \(failed) failed")
    return failed == 0 ? 0 : 1
  }
}
