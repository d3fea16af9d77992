internal import CLI
internal import Grading
internal import Platform

extension CertifyCommand {
  /// `certify --generate`.
  ///
  /// - Throws: `WorkbookError` where the list of equivalents is no longer one; `UsageError` for an id
  ///   that is not there.
  static func certifyGenerated(
    of chapters: [Chapter], _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    let all = try chapters.flatMap { chapter in
      try GeneratedMutant.all(of: chapter, solution: surroundings.read(chapter.solutionPath))
    }
    let equivalents = EquivalentMutants(try surroundings.read(EquivalentMutants.path))
    let gone = equivalents.staleIDs(given: all, of: chapters).map {
      "\(EquivalentMutants.path): no operator makes \($0) any more; take it out."
    }
    let problems = equivalents.errors.map(\.description) + gone
    guard problems.isEmpty else { throw WorkbookError(problems.joined(separator: "\n")) }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    let isPart = sample != nil || only != nil
    guard !arguments.has("--record") || !isPart && !arguments.has("--list") else {
      throw UsageError(
        "--record is for whole chapters, without --sample, --only and --list.")
    }
    let mutants = sample?.draw(from: all) ?? all.filter { only == nil || $0.id == only }
    if let only, mutants.isEmpty {
      let hint = only.suggestion(among: all.map(\.id))
      throw UsageError("There is no generated mutant '\(only)'.\(hint)")
    }
    let screen = surroundings.console
    if arguments.has("--list") {
      for mutant in mutants {
        let why = equivalents.reasons[mutant.id].map { "is right: \($0)" } ?? ""
        screen.write(mutant.lines(why, style: screen.style))
      }
      screen.write(mutants.count == 1 ? "1 mutant" : "\(mutants.count) mutants")
      return 0
    }
    let solved = try Dictionary(
      uniqueKeysWithValues: chapters.map { ($0, try $0.solvedSources(in: surroundings)) })
    let entries = mutants.map { $0.job(in: solved[$0.chapter] ?? [:]) }
    func outcome(of mutant: GeneratedMutant, _ grade: Certifier.Grade) -> GeneratedOutcome {
      GeneratedOutcome(grade, reason: equivalents.reasons[mutant.id])
    }
    let grades = try await Certifier(surroundings).grade(entries) {
      guard let complaint = outcome(of: mutants[$0], $1).problem else { return }
      screen.write(mutants[$0].lines(complaint, style: screen.style))
    }
    let results = zip(mutants, grades).compactMap { mutant, grade in
      grade.map { (mutant: mutant, outcome: outcome(of: mutant, $0)) }
    }
    screen.write(GeneratedOutcome.table(of: results, in: chapters, style: screen.style))
    if arguments.has("--record") {
      try MutationReport.update(in: surroundings) { $0.record(results, of: chapters) }
    }
    return conclude(results.map(\.outcome.isSuccess), on: screen)
  }
}
