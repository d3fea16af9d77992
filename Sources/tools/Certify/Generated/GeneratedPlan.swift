internal import Commands
internal import Lab

/// Which generated mutants are to be graded, and what is known of them.
struct GeneratedPlan {
  let surroundings: Surroundings
  let chapters: [Chapter]
  let mutants: [GeneratedMutant]
  let equivalents: Equivalents
  /// Whether these are only some of them.
  let isPart: Bool
  /// Whether Solutions/FIGURES.md is to say what came of them.
  let isRecorded: Bool

  /// - Throws: `Trouble` where the list of equivalents is no longer one; `UsageError` for an id
  ///   that is not there.
  init(_ arguments: Arguments, chapters: [Chapter], in surroundings: Surroundings) throws {
    let all = try chapters.flatMap { chapter in
      try GeneratedMutant.all(of: chapter, solution: surroundings.read(chapter.solutionPath))
    }
    let equivalents = Equivalents(try surroundings.read(Equivalents.path))
    let gone = equivalents.gone(from: all, of: chapters).map {
      "\(Equivalents.path): no operator makes \($0) any more; take it out."
    }
    let problems = equivalents.errors.map(\.description) + gone
    guard problems.isEmpty else { throw Trouble(problems.joined(separator: "\n")) }
    let sample = try arguments.sample()
    isRecorded = arguments.has("--record")
    isPart = sample != nil || arguments.values["--only"] != nil
    guard !isRecorded || !isPart && !arguments.has("--list") else {
      throw UsageError(
        "--record is for whole chapters, without --sample, --only and --list.",
        command: "certify")
    }
    if let only = arguments.values["--only"] {
      mutants = all.filter { $0.id == only }
      guard !mutants.isEmpty else {
        throw UsageError(
          "There is no generated mutant '\(only)'.\(only.hint(among: all.map(\.id)))",
          command: "certify")
      }
    } else {
      mutants = sample?.drawn(from: all) ?? all
    }
    self.surroundings = surroundings
    self.chapters = chapters
    self.equivalents = equivalents
  }

  func run(by certifier: Certifier, listsOnly: Bool) async throws -> Int32 {
    let (screen, mutants, equivalents) = (surroundings.screen, mutants, equivalents)
    if listsOnly {
      for mutant in mutants {
        let why = equivalents.reasons[mutant.id].map { "is right: \($0)" } ?? ""
        screen.say(Self.lines(mutant, why, style: screen.style))
      }
      screen.say(mutants.count == 1 ? "1 mutant" : "\(mutants.count) mutants")
      return 0
    }
    let solved = try Dictionary(
      uniqueKeysWithValues: chapters.map { ($0, try $0.solved(in: surroundings)) })
    let jobs = mutants.map { mutant in
      var files = solved[mutant.chapter] ?? [:]
      files[mutant.chapter.statePath] = mutant.text
      // Its own step judges first: most mutants are killed there, and the table shows what it
      // misses.
      let others = mutant.chapter.steps.filter { $0 != mutant.step }
      return Certifier.Job(
        chapter: mutant.chapter, entry: Entry(name: mutant.id, files: files),
        steps: [mutant.step] + others)
    }
    let grades = try await certifier.grade(jobs, as: isPart ? "Some" : "Generated") {
      index, grade in
      let mutant = mutants[index]
      let outcome = GeneratedOutcome(grade, reason: equivalents.reasons[mutant.id])
      guard let complaint = Self.complaint(outcome) else { return }
      screen.say(Self.lines(mutant, complaint, style: screen.style))
    }
    let results = zip(mutants, grades).map { mutant, grade in
      (
        mutant: mutant,
        outcome: GeneratedOutcome(grade, reason: equivalents.reasons[mutant.id])
      )
    }
    screen.say(GeneratedTable(chapters: chapters, results: results, style: screen.style).lines)
    if isRecorded {
      try Published.update(in: surroundings) { $0.record(results, of: chapters) }
    }
    let failed = results.count { !$0.outcome.isGood }
    screen.say("\(results.count - failed) passed, \(failed) failed")
    return failed == 0 ? 0 : 1
  }

  /// What is wrong with an outcome, in words that follow the mutant's id.
  static func complaint(_ outcome: GeneratedOutcome) -> String? {
    switch outcome {
    case .killed, .stillborn, .equivalent: nil
    case .survived:
      "survived: no check refuses it. Add one, or say in \(Equivalents.path) why it is right."
    case .belied(let step):
      "is listed as right, and step \(step.number) refused it: take it out of "
        + "\(Equivalents.path)."
    }
  }

  /// A mutant: its place, its id, the sentence about it, and its change.
  static func lines(_ mutant: GeneratedMutant, _ text: String, style: Style) -> [String] {
    style.wrapped("\(mutant.place): \(mutant.id) \(text)".trimmed, indent: 0, hanging: 2)
      + mutant.change.text(context: 0).map { sign, text in
        let line = "    \(sign) \(text.trimmed)"
        return sign == "+" ? style.good(line) : sign == "-" ? style.bad(line) : line
      }
  }
}
