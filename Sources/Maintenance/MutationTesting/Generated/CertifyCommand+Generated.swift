internal import CLI
internal import Feedback
internal import Grading
internal import Platform

extension CertifyCommand {
  /// Runs `certify --generate`.
  ///
  /// - Throws: `WorkbookError` if the list of equivalent mutants is malformed or out of date, or
  ///   `UsageError` for an unknown ID.
  static func certifyGeneratedMutants(
    for chapters: [Chapter], _ arguments: Arguments, _ context: CommandContext
  ) async throws -> Int32 {
    let allMutants = try chapters.flatMap { chapter in
      try GeneratedMutant.all(for: chapter, solution: context.solution(of: chapter))
    }
    let equivalents = EquivalentMutants(try context.read(EquivalentMutants.path))
    let staleErrors = equivalents.staleIDs(mutants: allMutants, chapters: chapters).map {
      "\(EquivalentMutants.path): \($0) is no longer generated. Remove it."
    }
    let problems = equivalents.errors.map(\.description) + staleErrors
    guard problems.isEmpty else { throw WorkbookError(problems.joined(separator: "\n")) }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    let pool = allMutants.filter {
      !arguments.has("--explained") || equivalents.reasons[$0.id] != nil
    }
    let mutants = sample?.draw(from: pool) ?? pool.filter { only == nil || $0.id == only }
    if let only, mutants.isEmpty {
      let hint = only.suggestion(among: allMutants.map(\.id))
      throw UsageError("Unknown generated mutant '\(only)'.\(hint)")
    }
    let console = context.console
    if arguments.has("--list") {
      for mutant in mutants {
        let note = equivalents.reasons[mutant.id].map { "is explained: \($0)" } ?? ""
        console.write(mutant.lines(note, style: console.style))
      }
      console.write(mutants.count == 1 ? "1 mutant" : "\(mutants.count) mutants")
      return 0
    }
    let solutionFiles = try Dictionary(
      uniqueKeysWithValues: chapters.map { ($0, try $0.solvedSources(in: context)) })
    let jobs = mutants.map { $0.job(solutionFiles: solutionFiles[$0.chapter] ?? [:]) }
    func outcome(of mutant: GeneratedMutant, _ grade: Certifier.Grade) -> GeneratedOutcome {
      GeneratedOutcome(grade, reason: equivalents.reasons[mutant.id])
    }
    let grades = try await Certifier(context).grade(jobs) {
      guard let problem = outcome(of: mutants[$0], $1).problem else { return }
      console.write(mutants[$0].lines(problem, style: console.style))
    }
    let results = zip(mutants, grades).map { mutant, grade in
      (mutant: mutant, outcome: outcome(of: mutant, grade))
    }
    console.write(
      GeneratedOutcome.table(results: results, chapters: chapters, style: console.style))
    return printTotals(results.map(\.outcome.isSuccess), to: console)
  }
}
