import Curriculum
import Lab

@testable import Commands
@testable import tools

extension Published {
  /// The figures that cannot be of the present catalogues, solutions and operators, and the command
  /// that renews them. There is no complaint about what has never been run.
  func complaints(in surroundings: Surroundings) throws -> [String] {
    let notFound = Self.notFound(in: surroundings)
    let equivalents = Equivalents(try surroundings.read(Equivalents.path)).reasons.keys
    var complaints: [String] = []
    for chapter in Curriculum.chapters {
      let mutants = try Catalogue(of: chapter, in: surroundings).mutants
      let made = try GeneratedMutant.all(
        of: chapter, solution: surroundings.read(chapter.solutionPath))
      for step in chapter.steps {
        func compare(_ said: String, with now: String, option: String = "") {
          guard said != now else { return }
          complaints.append(
            "\(Recorded.path) says of \(step.number): \(said). It should be: \(now). Type: "
              + Subcommand.line("certify \(chapter.number)\(option) --record"))
        }
        if !known.isEmpty {
          let (old, new) = (self.notFound[step.number] ?? 0, notFound[step.number] ?? 0)
          compare("\(old) not found yet", with: "\(new) not found yet")
        }
        if let known = known[step.number] {
          let wrong = mutants.count { $0.step == step && $0.breaks != nil }
          let right = mutants.count { $0.step == step && $0.isVariant }
          let now = Known(killed: wrong, mutants: wrong, accepted: right, variants: right)
          compare(known.words, with: now.words)
        }
        if let generated = generated[step.number] {
          let now = Generated(
            made: made.count { $0.step == step },
            killed: generated.made - generated.stillborn - generated.equivalent,
            stillborn: generated.stillborn,
            equivalent: equivalents.count { $0.hasPrefix("\(step.number)-") })
          compare(generated.words, with: now.words, option: " --generate")
        }
      }
    }
    return complaints
  }
}

extension Published.Known {
  fileprivate var words: String {
    "\(killed) of \(mutants) mutants killed, \(accepted) of \(variants) variants accepted"
  }
}

extension Published.Generated {
  fileprivate var words: String {
    "\(made) generated, \(killed) killed, \(stillborn) stillborn, \(equivalent) equivalent"
  }
}
