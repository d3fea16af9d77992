internal import Foundation
internal import Grading
internal import Platform

/// The outcome of grading one catalog entry.
struct MutationResult: Sendable {
  enum Status: Hashable, Sendable {
    /// Rejected at the mutant's own step, by the expected rule.
    case killed
    case survived
    /// Rejected, but by another step or rule.
    case misattributed(step: String, rule: String)
    case doesNotCompile(String)
    /// A variant that passes every step.
    case accepted
    /// A variant that fails a step.
    case rejected(step: String, rule: String, message: String)
  }

  let mutant: Mutant
  let status: Status
  /// Whether each graded step passed, by step number.
  let passedByStep: [String: Bool]
  /// What's wrong with the failure message, if anything.
  private(set) var messageFlaw: String?
  /// How well a mutant's failure was located.
  private(set) var locationAccuracy: LocationAccuracy?
  /// How a variant's notes differ from those that the catalog lists, if they do.
  private var noteMismatch: String?
  /// A description of the entry's first failed experiment, if any.
  var experimentFailure: String?

  var isSuccess: Bool { problem == nil }

  func belongs(to chapter: Chapter) -> Bool { chapter.steps.contains(mutant.step) }

  /// Interprets a grade. A variant is graded on every step, and a mutant up to its own step.
  init(mutant: Mutant, grade: Certifier.Grade) {
    self.mutant = mutant
    let results: [StepResult]
    switch grade {
    case .results(let stepResults, let accuracy):
      (results, locationAccuracy) = (stepResults, accuracy)
    case .doesNotCompile(let error):
      (status, passedByStep) = (.doesNotCompile(error), [:])
      return
    }
    // An optional step that isn't implemented doesn't count.
    passedByStep = Dictionary(
      uniqueKeysWithValues: results.filter { $0.status == .passed || !$0.isComplete }
        .map { ($0.step.number, $0.status == .passed) })
    // A mutant that crashes or hangs also stops the earlier steps whose checks call its code.
    let failure = results.first {
      !$0.isComplete
        && !(mutant.brokenRule != nil && $0.step.id < mutant.step.id && $0.isCrashOrHang)
    }
    messageFlaw = failure?.messageFlaw
    let rule = failure?.violation?.rule.id ?? failure?.status.rawValue ?? ""
    switch (failure, mutant.brokenRule) {
    case (nil, nil):
      status = .accepted
      noteMismatch = mutant.noteMismatch(in: results)
    case (nil, _?): status = .survived
    case (let failure?, nil):
      status = .rejected(
        step: failure.step.number, rule: rule, message: failure.violation?.summary ?? "")
    case (let failure?, rule?) where failure.step == mutant.step: status = .killed
    case (let failure?, _?): status = .misattributed(step: failure.step.number, rule: rule)
    }
  }

  /// A description of the problem, worded to follow the entry's name.
  var problem: String? {
    let expected = mutant.brokenRule ?? ""
    switch status {
    case .killed, .accepted:
      return messageFlaw.map { "was killed, but \($0)" } ?? noteMismatch
        ?? experimentFailure.map { "failed an experiment: \($0)" }
    case .survived: return "survived: no check detected that it breaks \(expected)."
    case .misattributed(let step, let rule):
      return "failed \(step) (\(rule)) instead of \(mutant.step.number) (\(expected))."
    case .doesNotCompile(let error): return "doesn't compile: \(error)"
    case .rejected(let step, let rule, let message):
      return "is correct, but failed \(step) (\(rule)): \(message)"
    }
  }
}

extension Mutant {
  fileprivate func noteMismatch(in results: [StepResult]) -> String? {
    let actual = results.flatMap(\.notes)
    guard !notes.isEmpty else { return actual.first.map { "is correct, but got a note: \($0)" } }
    // When only one step is graded, the note may belong to another.
    guard results.count > 1 else { return nil }
    return notes.first { phrase in !actual.contains { $0.contains(phrase) } }
      .map { "got no note that says '\($0)'." }
  }
}

extension StepResult {
  var isCrashOrHang: Bool { status == .crashed || status == .timeout }

  /// A description of what's wrong with a failure's expected and actual values, if anything.
  var messageFlaw: String? {
    guard status == .failed else { return nil }
    let subject = "the message for \(violation?.rule.id ?? step.number)"
    guard let mismatch = violation?.mismatch else {
      return "\(subject) has no expected and actual values."
    }
    if let word = violation?.laterWord(inChapter: step.id.chapter) {
      return "\(subject) uses '\(word)', which a later chapter introduces."
    }
    if mismatch.expected.trimmed.isEmpty { return "\(subject) has an empty expected value." }
    if mismatch.actual.trimmed.isEmpty { return "\(subject) has an empty actual value." }
    guard mismatch.expected == mismatch.actual else { return nil }
    return "\(subject) shows '\(mismatch.actual)' as both expected and actual."
  }
}

extension RuleViolation {
  /// The starts of words that chapters 3 and 4 haven't explained yet.
  private static let laterWords: [Int: [String]] = [
    3: ["log", "entry", "entries", "commit", "prevLog", "leaderCommit", "client"] + storageWords,
    4: storageWords,
  ]
  private static let storageWords: [String] = [
    "fsync", "WAL", "snapshot", "compact", "session", "lease", "configuration", "pre-vote",
  ]

  /// Returns a word in the message that a learner in the chapter hasn't met, if there's one.
  fileprivate func laterWord(inChapter chapter: Int) -> String? {
    guard let stems = Self.laterWords[chapter] else { return nil }
    let values: [String] = mismatch.map { [$0.expected, $0.actual] } ?? []
    let texts: [String] =
      [summary, rule.statement, rule.detail ?? ""] + values
      + facts.flatMap { [$0.label, $0.value] }
    return texts.flatMap { $0.split { !$0.isLetter && $0 != "-" } }
      .first { stems.contains(where: $0.hasPrefix) }.map(String.init)
  }
}

extension [MutationResult] {
  /// Formats a chapter's kill matrix, followed by any problems.
  func killMatrix(for chapter: Chapter, style: TextStyle) -> [String] {
    var lines = [style.bold("\(chapter.folder.prefix(2)) \(chapter.title)")]
    for (title, isBug) in [("mutants", true), ("variants", false)] {
      let rows = filter { ($0.mutant.brokenRule != nil) == isBug && $0.mutant.kind != .experiment }
      if !rows.isEmpty { lines += rows.table(title, chapter: chapter, style: style) }
    }
    return lines + problems(style: style)
  }

  /// Returns a paragraph for each result that has a problem.
  func problems(style: TextStyle) -> [String] {
    flatMap { result -> [String] in
      guard let lines = result.problem?.components(separatedBy: "\n") else { return [] }
      let mutant = result.mutant
      return style.wrapped("\(mutant.position): \(mutant.name) \(lines[0])", indent: 2, hanging: 4)
        + lines.dropFirst().map { "      " + $0 }
    }
  }

  private func table(_ title: String, chapter: Chapter, style: TextStyle) -> [String] {
    let width = Swift.max(title.count, map(\.mutant.name.count).max() ?? 0)
    let widths = chapter.steps.map { $0.number.count }
    let fitsOnOneLine = 2 + width + widths.reduce(0) { $0 + $1 + 2 } <= style.width
    func row(_ name: String, _ marks: [String]) -> [String] {
      let columns = zip(marks, widths).map { "  " + $0.rightAligned(to: $1) }.joined()
      return fitsOnOneLine ? ["  " + name.padded(to: width) + columns] : ["  " + name, columns]
    }
    return row(title, chapter.steps.map(\.number)).map(style.dim)
      + flatMap { result in
        let marks = chapter.steps.map { step in
          let didPass = result.passedByStep[step.number]
          return didPass.map { $0 ? style.success("✓") : style.failure("✗") } ?? "·"
        }
        return row(result.mutant.name, marks)
      } + [""]
  }

  var summary: String {
    let (statuses, mutantCount) = (map(\.status), count { $0.mutant.brokenRule != nil })
    let variants = filter(\.mutant.isVariant)
    let killed = statuses.count { $0 == .killed }
    let accepted = variants.count { $0.status == .accepted }
    let misattributed = statuses.count { if case .misattributed = $0 { true } else { false } }
    let parts: [(Int, String)] = [
      (statuses.count { $0 == .survived }, "survived"),
      (misattributed, "failed the wrong step or rule"),
      (statuses.count { if case .doesNotCompile = $0 { true } else { false } }, "didn't compile"),
      (statuses.count { if case .rejected = $0 { true } else { false } }, "wrongly rejected"),
      (count { $0.messageFlaw != nil }, "had an unclear failure message"),
      (count { $0.experimentFailure != nil }, "failed an experiment"),
    ]
    return "\(killed) of \(mutantCount) mutants killed by the expected rule"
      + (variants.isEmpty ? "" : ", \(accepted) of \(variants.count) variants accepted")
      + parts.filter { $0.0 > 0 }.map { "; \($0.0) \($0.1)" }.joined() + "."
  }
}
