internal import Foundation
internal import Grading
internal import Platform

/// What came of grading one mutant.
struct Certificate: Sendable {
  enum Status: Hashable, Sendable {
    /// Refused at the mutant's own step, for its rule.
    case killed
    case survived
    /// Refused, for another step or rule than its own.
    case misattributed(step: String, rule: String)
    case doesNotCompile(String)
    /// A variant that passes every step.
    case accepted
    case rejected(step: String, rule: String, message: String)
  }

  let mutant: Mutant
  let status: Status
  /// The steps that were judged, by number, and whether they passed.
  let passedByStep: [String: Bool]
  /// How one of its experiments failed.
  var experimentFailure: String?

  var isSuccess: Bool { problem == nil }

  /// Judges the verdicts on the steps up to the mutant's own, or on all of them for a variant.
  init(of mutant: Mutant, graded grade: Certifier.Grade) {
    self.mutant = mutant
    let verdicts: [StepResult]
    switch grade {
    case .results(let all): verdicts = all
    case .doesNotCompile(let error):
      (status, passedByStep) = (.doesNotCompile(error), [:])
      return
    }
    // An extra step that is left out is not judged.
    passedByStep = Dictionary(
      uniqueKeysWithValues: verdicts.filter { $0.status == .passed || !$0.isComplete }
        .map { ($0.step.number, $0.status == .passed) })
    let first = verdicts.first { !$0.isComplete }
    let rule = first?.violation?.rule.id ?? first?.status.rawValue ?? ""
    switch (first, mutant.brokenRule) {
    case (nil, nil): status = .accepted
    case (nil, _?): status = .survived
    case (let first?, nil):
      status = .rejected(
        step: first.step.number, rule: rule, message: first.violation?.summary ?? "")
    case (let first?, let breaks?):
      status =
        first.step == mutant.step && rule == breaks
        ? .killed : .misattributed(step: first.step.number, rule: rule)
    }
  }

  /// What went wrong, in a sentence; nil if nothing did.
  var problem: String? {
    let own = "\(mutant.step.number), \(mutant.brokenRule ?? "")"
    switch status {
    case .killed, .accepted: return experimentFailure.map { "failed an experiment: \($0)" }
    case .survived: return "survived: nothing found that it breaks \(mutant.brokenRule ?? "")."
    case .misattributed(let step, let rule): return "blamed on \(step), \(rule); it is of \(own)."
    case .doesNotCompile(let error): return "does not compile: \(error)"
    case .rejected(let step, let rule, let message):
      return "is right and was refused by \(step), \(rule): \(message)"
    }
  }
}

extension [Certificate] {
  /// The kill matrix of a chapter's certificates, and what went wrong.
  func matrix(of chapter: Chapter, style: TextStyle) -> [String] {
    var lines = [style.bold("\(chapter.folder.prefix(2)) \(chapter.title)")]
    for (title, isBug) in [("mutants", true), ("variants", false)] {
      let rows = filter { ($0.mutant.brokenRule != nil) == isBug && $0.mutant.kind != .experiment }
      if !rows.isEmpty { lines += rows.table(title, of: chapter, style: style) }
    }
    return lines + problems(style: style)
  }

  /// Returns a paragraph for each certificate that isn't good.
  func problems(style: TextStyle) -> [String] {
    flatMap { certificate -> [String] in
      guard let lines = certificate.problem?.components(separatedBy: "\n") else { return [] }
      let mutant = certificate.mutant
      return style.wrapped("\(mutant.position): \(mutant.name) \(lines[0])", indent: 2, hanging: 4)
        + lines.dropFirst().map { "      " + $0 }
    }
  }

  private func table(_ title: String, of chapter: Chapter, style: TextStyle) -> [String] {
    let width = Swift.max(title.count, map(\.mutant.name.count).max() ?? 0)
    let cells = chapter.steps.map { $0.number.count }
    let fits = 2 + width + cells.reduce(0) { $0 + $1 + 2 } <= style.width
    func row(_ name: String, _ marks: [String]) -> [String] {
      let columns = zip(marks, cells).map { "  " + $0.rightAligned(to: $1) }.joined()
      return fits ? ["  " + name.padded(to: width) + columns] : ["  " + name, columns]
    }
    return row(title, chapter.steps.map(\.number)).map(style.dim)
      + flatMap { certificate in
        row(
          certificate.mutant.name,
          chapter.steps.map { step in
            certificate.passedByStep[step.number].map {
              $0 ? style.success("✓") : style.failure("✗")
            } ?? "·"
          })
      } + [""]
  }

  /// How many there are of each status.
  var summary: String {
    let (statuses, mutants) = (map(\.status), count { $0.mutant.brokenRule != nil })
    let variants = filter(\.mutant.isVariant)
    let killed = statuses.count { $0 == .killed }
    let accepted = variants.count { $0.status == .accepted }
    let parts: [(Int, String)] = [
      (statuses.count { $0 == .survived }, "survived"),
      (
        statuses.count { if case .misattributed = $0 { true } else { false } },
        "blamed on another step or rule"
      ),
      (statuses.count { if case .doesNotCompile = $0 { true } else { false } }, "do not compile"),
      (statuses.count { if case .rejected = $0 { true } else { false } }, "refused although right"),
      (count { $0.experimentFailure != nil }, "failed an experiment"),
    ]
    return "\(killed) of \(mutants) mutants killed at their step by their rule, "
      + "\(accepted) of \(variants.count) variants accepted"
      + parts.filter { $0.0 > 0 }.map { "; \($0.0) \($0.1)" }.joined() + "."
  }
}
