internal import Lab

/// What came of grading one mutant.
struct Certificate: Sendable {
  enum Status: Hashable, Sendable {
    /// Refused at the mutant's own step, for its rule.
    case killed
    case survived
    /// Refused, for another step or rule than its own.
    case blamed(step: String, rule: String)
    case doesNotCompile(String)
    /// A variant that passes every step.
    case accepted
    case refused(step: String, rule: String, message: String)
  }

  let mutant: Mutant
  let status: Status
  /// The steps that were judged, by number, and whether they passed.
  let marks: [String: Bool]

  var isGood: Bool { status == .killed || status == .accepted }

  /// Judges the verdicts on the steps up to the mutant's own, or on all of them for a variant.
  init(of mutant: Mutant, graded grade: Certifier.Grade) {
    self.mutant = mutant
    let verdicts: [Verdict]
    switch grade {
    case .verdicts(let all): verdicts = all
    case .doesNotCompile(let error):
      (status, marks) = (.doesNotCompile(error), [:])
      return
    }
    // An extra step that is left out is not judged.
    marks = Dictionary(
      uniqueKeysWithValues: verdicts.filter { $0.status == .passed || !$0.isSettled }
        .map { ($0.step.number, $0.status == .passed) })
    let first = verdicts.first { !$0.isSettled }
    let rule = first?.finding?.rule.id ?? first?.status.rawValue ?? ""
    switch (first, mutant.breaks) {
    case (nil, nil): status = .accepted
    case (nil, _?): status = .survived
    case (let first?, nil):
      status = .refused(
        step: first.step.number, rule: rule, message: first.finding?.happened ?? "")
    case (let first?, let breaks?):
      status =
        first.step == mutant.step && rule == breaks
        ? .killed : .blamed(step: first.step.number, rule: rule)
    }
  }

  /// What went wrong, in a sentence; nil if nothing did.
  var complaint: String? {
    let own = "\(mutant.step.number), \(mutant.breaks ?? "")"
    switch status {
    case .killed, .accepted: return nil
    case .survived: return "survived: nothing found that it breaks \(mutant.breaks ?? "")."
    case .blamed(let step, let rule): return "blamed on \(step), \(rule); it is of \(own)."
    case .doesNotCompile(let error): return "does not compile: \(error)"
    case .refused(let step, let rule, let message):
      return "is right and was refused by \(step), \(rule): \(message)"
    }
  }
}

extension [Certificate] {
  /// The kill matrix of a chapter's certificates, and what went wrong.
  func matrix(of chapter: Chapter, style: Style) -> [String] {
    var lines = [style.strong("\(chapter.folder.prefix(2)) \(chapter.title)")]
    for (title, isVariant) in [("mutants", false), ("variants", true)] {
      let rows = filter { $0.mutant.isVariant == isVariant }
      if !rows.isEmpty { lines += rows.table(title, of: chapter, style: style) }
    }
    for certificate in self {
      guard let complaint = certificate.complaint else { continue }
      let mutant = certificate.mutant
      lines += style.wrapped("\(mutant.place): \(mutant.name) \(complaint)", indent: 2, hanging: 4)
    }
    return lines
  }

  private func table(_ title: String, of chapter: Chapter, style: Style) -> [String] {
    let width = Swift.max(title.count, map(\.mutant.name.count).max() ?? 0)
    let cells = chapter.steps.map { $0.number.count }
    let fits = 2 + width + cells.reduce(0) { $0 + $1 + 2 } <= style.width
    func row(_ name: String, _ marks: [String]) -> [String] {
      let columns = zip(marks, cells).map { "  " + $0.rightAligned(to: $1) }.joined()
      return fits ? ["  " + name.padded(to: width) + columns] : ["  " + name, columns]
    }
    return row(title, chapter.steps.map(\.number)).map(style.quiet)
      + flatMap { certificate in
        row(
          certificate.mutant.name,
          chapter.steps.map { step in
            certificate.marks[step.number].map { $0 ? style.good("✓") : style.bad("✗") } ?? "·"
          })
      } + [""]
  }

  /// How many there are of each status.
  var summary: String {
    let (statuses, mutants) = (map(\.status), count { !$0.mutant.isVariant })
    let (killed, accepted) = (statuses.count { $0 == .killed }, statuses.count { $0 == .accepted })
    let parts: [(Int, String)] = [
      (statuses.count { $0 == .survived }, "survived"),
      (
        statuses.count { if case .blamed = $0 { true } else { false } },
        "blamed on another step or rule"
      ),
      (statuses.count { if case .doesNotCompile = $0 { true } else { false } }, "do not compile"),
      (statuses.count { if case .refused = $0 { true } else { false } }, "refused although right"),
    ]
    return "\(killed) of \(mutants) mutants killed at their step by their rule, "
      + "\(accepted) of \(statuses.count - mutants) variants accepted"
      + parts.filter { $0.0 > 0 }.map { "; \($0.0) \($0.1)" }.joined() + "."
  }
}
