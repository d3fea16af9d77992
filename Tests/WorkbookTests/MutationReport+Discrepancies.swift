import Curriculum
import Grading

@testable import CLI
@testable import MutationTesting

extension MutationReport {
  /// The figures that cannot be of the present catalogues, solutions and operators, and the command
  /// that renews them. There is no complaint about what has never been run.
  func discrepancies(in surroundings: CommandContext) throws -> [String] {
    let notFound = Self.undetected(in: surroundings)
    let equivalents = EquivalentMutants(try surroundings.read(EquivalentMutants.path)).reasons.keys
    var complaints: [String] = []
    for chapter in Curriculum.chapters {
      let mutants = try Catalog(of: chapter, in: surroundings).mutants
      let made = try GeneratedMutant.all(
        of: chapter, solution: surroundings.read(chapter.solutionPath))
      for step in chapter.steps {
        func compare(_ said: String, with now: String, option: String = "") {
          guard said != now else { return }
          complaints.append(
            "\(RecordedTable.path) says of \(step.number): \(said). It should be: \(now). Type: "
              + Subcommand.invocation("certify \(chapter.number)\(option) --record"))
        }
        if !catalog.isEmpty {
          let (old, new) = (self.undetected[step.number] ?? 0, notFound[step.number] ?? 0)
          compare("\(old) not found yet", with: "\(new) not found yet")
        }
        if let known = catalog[step.number] {
          let wrong = mutants.count { $0.step == step && $0.brokenRule != nil }
          let right = mutants.count { $0.step == step && $0.isVariant }
          let now = CatalogCounts(killed: wrong, mutants: wrong, accepted: right, variants: right)
          compare(known.summary, with: now.summary)
        }
        if let generated = generated[step.number] {
          let now = GeneratedCounts(
            made: made.count { $0.step == step },
            killed: generated.total - generated.stillborn - generated.equivalent,
            stillborn: generated.stillborn,
            equivalent: equivalents.count { $0.hasPrefix("\(step.number)-") })
          compare(generated.summary, with: now.summary, option: " --generate")
        }
      }
    }
    return complaints
  }
}

extension MutationReport.CatalogCounts {
  fileprivate var summary: String {
    "\(killed) of \(mutants) mutants killed, \(accepted) of \(variants) variants accepted"
  }
}

extension MutationReport.GeneratedCounts {
  fileprivate var summary: String {
    "\(total) generated, \(killed) killed, \(stillborn) stillborn, \(equivalent) equivalent"
  }
}
