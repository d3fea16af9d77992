internal import Commands
internal import Lab

extension Tools {
  /// `certify --generate`.
  ///
  /// - Throws: `Trouble` where the list of equivalents is no longer one; `UsageError` for an id
  ///   that is not there.
  static func certifyGenerated(
    of chapters: [Chapter], _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let all = try chapters.flatMap { chapter in
      try GeneratedMutant.all(of: chapter, solution: surroundings.read(chapter.solutionPath))
    }
    let equivalents = Equivalents(try surroundings.read(Equivalents.path))
    let gone = equivalents.gone(from: all, of: chapters).map {
      "\(Equivalents.path): no operator makes \($0) any more; take it out."
    }
    let problems = equivalents.errors.map(\.description) + gone
    guard problems.isEmpty else { throw Trouble(problems.joined(separator: "\n")) }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    let isPart = sample != nil || only != nil
    guard !arguments.has("--record") || !isPart && !arguments.has("--list") else {
      throw UsageError(
        "--record is for whole chapters, without --sample, --only and --list.")
    }
    let mutants = sample?.drawn(from: all) ?? all.filter { only == nil || $0.id == only }
    if let only, mutants.isEmpty {
      let hint = only.hint(among: all.map(\.id))
      throw UsageError("There is no generated mutant '\(only)'.\(hint)")
    }
    let screen = surroundings.screen
    if arguments.has("--list") {
      for mutant in mutants {
        let why = equivalents.reasons[mutant.id].map { "is right: \($0)" } ?? ""
        screen.say(mutant.lines(why, style: screen.style))
      }
      screen.say(mutants.count == 1 ? "1 mutant" : "\(mutants.count) mutants")
      return 0
    }
    let solved = try Dictionary(
      uniqueKeysWithValues: chapters.map { ($0, try $0.solved(in: surroundings)) })
    let entries = mutants.map { $0.entry(among: solved[$0.chapter] ?? [:]) }
    func outcome(of mutant: GeneratedMutant, _ grade: Certifier.Grade) -> GeneratedOutcome {
      GeneratedOutcome(grade, reason: equivalents.reasons[mutant.id])
    }
    let grades = try await Certifier(surroundings).grade(entries) {
      guard let complaint = outcome(of: mutants[$0], $1).complaint else { return }
      screen.say(mutants[$0].lines(complaint, style: screen.style))
    }
    let results = zip(mutants, grades).compactMap { mutant, grade in
      grade.map { (mutant: mutant, outcome: outcome(of: mutant, $0)) }
    }
    screen.say(GeneratedOutcome.table(of: results, in: chapters, style: screen.style))
    if arguments.has("--record") {
      try Published.update(in: surroundings) { $0.record(results, of: chapters) }
    }
    return conclude(results.map(\.outcome.isGood), on: screen)
  }
}
