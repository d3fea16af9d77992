internal import Grading
internal import Platform

/// What came of grading a generated mutant.
enum GeneratedOutcome: Hashable, Sendable {
  /// Refused by this step: its own, or the first other one of the chapter.
  case killed(Step)
  /// It does not compile, and so it is no mutant.
  case stillborn
  /// It survived, and this is why it is right.
  case equivalent(String)
  case survived
  /// It is listed as right, and this step refused it.
  case notEquivalent(Step)

  init(_ grade: Certifier.Grade, reason: String?) {
    switch (grade, reason) {
    case (.doesNotCompile, _): self = .stillborn
    case (.results(let verdicts), let reason):
      switch (verdicts.first { !$0.isComplete }?.step, reason) {
      case (let step?, nil): self = .killed(step)
      case (let step?, _?): self = .notEquivalent(step)
      case (nil, let reason?): self = .equivalent(reason)
      case (nil, nil): self = .survived
      }
    }
  }

  var isSuccess: Bool { problem == nil }
  var isKilled: Bool { if case .killed = self { true } else { false } }
  var isEquivalent: Bool { if case .equivalent = self { true } else { false } }

  /// What is wrong, in words that follow the mutant's id.
  var problem: String? {
    switch self {
    case .killed, .stillborn, .equivalent: nil
    case .survived:
      "survived: no check refuses it. Add one, or say in \(EquivalentMutants.path) why it is right."
    case .notEquivalent(let step):
      "is listed as right, and step \(step.number) refused it: take it out of \(EquivalentMutants.path)."
    }
  }

  /// What the generated mutants come to, step by step.
  static func table(
    of results: [(mutant: GeneratedMutant, outcome: Self)], in chapters: [Chapter], style: TextStyle
  ) -> [String] {
    let columns: [(title: String, isCounted: (Step, Self) -> Bool)] = [
      ("made", { _, _ in true }), ("killed", { $1.isKilled }),
      ("by another step", { $1.isKilled && $1 != .killed($0) }),
      ("stillborn", { $1 == .stillborn }), ("equivalent", { $1.isEquivalent }),
      ("unexplained", { !$1.isSuccess }),
    ]
    func row(_ name: String, _ cells: [String]) -> String {
      let padded = zip(cells, columns).map { "  " + $0.rightAligned(to: $1.title.count) }
      return "  " + name.padded(to: 6) + padded.joined()
    }
    func counts(_ results: [(mutant: GeneratedMutant, outcome: Self)]) -> [String] {
      columns.map { column in "\(results.count { column.isCounted($0.mutant.step, $0.outcome) })" }
    }
    let rows = chapters.flatMap(\.steps).compactMap { step in
      let own = results.filter { $0.mutant.step == step }
      return own.isEmpty ? nil : row(step.number, counts(own))
    }
    return [style.dim(row("step", columns.map(\.title)))] + rows + [row("all", counts(results))]
  }
}
