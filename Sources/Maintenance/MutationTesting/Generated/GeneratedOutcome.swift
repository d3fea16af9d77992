internal import Grading
internal import Platform

typealias GeneratedResult = (mutant: GeneratedMutant, outcome: GeneratedOutcome)

enum GeneratedOutcome: Hashable, Sendable {
  /// The given step rejected the mutant. The mutant's own step is tried first.
  case killed(Step)
  /// The mutant doesn't compile, so it doesn't count.
  case stillborn
  /// The mutant survived, and equivalent.md gives this reason.
  case equivalent(String)
  case survived
  /// The mutant is listed as equivalent, but the given step rejected it.
  case notEquivalent(Step)
  /// The mutant was killed, but the failure message has the given flaw.
  case unclearFailure(String)

  init(_ grade: Certifier.Grade, reason: String?) {
    switch grade {
    case .doesNotCompile: self = .stillborn
    case .results(let results, _):
      switch (results.first { !$0.isComplete }, reason) {
      case (let failure?, nil):
        self = failure.messageFlaw.map(Self.unclearFailure) ?? .killed(failure.step)
      case (let failure?, _?): self = .notEquivalent(failure.step)
      case (nil, let reason?): self = .equivalent(reason)
      case (nil, nil): self = .survived
      }
    }
  }

  var isSuccess: Bool { problem == nil }
  var isKilled: Bool { if case .killed = self { true } else { false } }
  var isEquivalent: Bool { if case .equivalent = self { true } else { false } }

  /// A description of the problem, worded to follow the mutant's ID.
  var problem: String? {
    switch self {
    case .killed, .stillborn, .equivalent: nil
    case .survived:
      "survived. Add a check, or explain in \(EquivalentMutants.path) why it's equivalent."
    case .notEquivalent(let step):
      "is listed as equivalent, but step \(step.number) rejected it. Remove it from "
        + "\(EquivalentMutants.path)."
    case .unclearFailure(let flaw): "was killed, but \(flaw)"
    }
  }

  static func table(results: [GeneratedResult], chapters: [Chapter], style: TextStyle) -> [String] {
    let columns: [(title: String, isCounted: (Step, Self) -> Bool)] = [
      ("total", { _, _ in true }), ("killed", { $1.isKilled }),
      ("by another step", { $1.isKilled && $1 != .killed($0) }),
      ("stillborn", { $1 == .stillborn }), ("explained", { $1.isEquivalent }),
      ("unexplained", { !$1.isSuccess }),
    ]
    func row(_ name: String, _ cells: [String]) -> String {
      let padded = zip(cells, columns).map { "  " + $0.rightAligned(to: $1.title.count) }
      return "  " + name.padded(to: 6) + padded.joined()
    }
    func counts(_ results: [GeneratedResult]) -> [String] {
      columns.map { column in "\(results.count { column.isCounted($0.mutant.step, $0.outcome) })" }
    }
    let rows = chapters.flatMap(\.steps).compactMap { step in
      let stepResults = results.filter { $0.mutant.step == step }
      return stepResults.isEmpty ? nil : row(step.number, counts(stepResults))
    }
    return [style.dim(row("step", columns.map(\.title)))] + rows + [row("all", counts(results))]
  }
}
