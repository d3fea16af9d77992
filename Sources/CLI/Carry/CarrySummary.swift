internal import Curriculum
internal import Grading
internal import Platform

/// Describes the result of `carry`: whose each function is, and what to do next.
struct CarrySummary {
  private let carrier: FunctionCarrier
  private let chapter: Chapter
  private let style: TextStyle

  init(_ carrying: FunctionCarrier, chapter: Chapter, style: TextStyle) {
    self.carrier = carrying
    self.chapter = chapter
    self.style = style
  }

  var hasOwnFunctions: Bool { carrier.functions.contains { $0.reason == nil } }

  /// The error message for when no function could be carried.
  var nothingCarried: String {
    (["There is nothing that could be carried, and nothing was changed."] + skippedLines)
      .joined(separator: "\n")
  }

  /// - Parameters:
  ///   - restored: the names of the files that were missing or empty.
  ///   - backups: the paths of the copies of all other files that were rewritten.
  func lines(adapting step: String?, restored: [String], backups: [String]) -> [String] {
    var lines = restored.flatMap { style.wrapped("\($0) is back.", indent: 0) }
    if hasOwnFunctions { lines += ["Yours, in Chapters/\(chapter.folder):"] + carriedLines }
    if !skippedLines.isEmpty { lines += ["The reference's:"] + skippedLines }
    if !backups.isEmpty {
      lines += ["Backups:"] + backups.map { "  \($0)" }
    } else if restored.isEmpty {
      lines.append("The files already had this code. Nothing was changed.")
    }
    return lines + nextSteps(adapting: step)
  }

  private var carriedLines: [String] {
    let own = carrier.functions.filter { $0.reason == nil }
    let rows = own.map(\.file).unique.map { file in
      "\(file): \(titles(of: own.filter { $0.file == file }))"
    }
    let helpers =
      carrier.helpers.isEmpty ? [] : ["helpers: \(carrier.helpers.unique.joinedWithAnd)"]
    return (rows + helpers).flatMap { style.wrapped($0, indent: 2, hanging: 4) }
  }

  /// One paragraph for each reason, with the functions that it applies to.
  private var skippedLines: [String] {
    let left = carrier.functions.compactMap { function in
      function.reason.map { (function: function, why: describe($0, for: function)) }
    }
    return left.map(\.why).unique.flatMap { why in
      let titles = titles(of: left.filter { $0.why == why }.map(\.function))
      return style.wrapped("\(titles): \(why)", indent: 2, hanging: 4)
    }
  }

  /// Lists functions by step, with names where the step has other functions as well.
  private func titles(of functions: [FunctionCarrier.Function]) -> String {
    functions.sorted {
      ($0.step.first ?? " ", $0.step.count, $0.step) < (
        $1.step.first ?? " ", $1.step.count, $1.step
      )
    }
    .map { function in
      let isWholeStep =
        functions.count { $0.step == function.step }
        == carrier.functions.count { $0.step == function.step }
      return isWholeStep && function.reason != .changed
        ? function.step : "\(function.step) \(function.name)"
    }.unique.joinedWithAnd
  }

  private func describe(
    _ reason: FunctionCarrier.SkipReason, for function: FunctionCarrier.Function
  ) -> String {
    let from = Curriculum.step(function.step)?.chapter.statePath ?? ""
    let later = "chapter \(chapter.number)"
    switch reason {
    case .missing: return "\(from) has no function with the skeleton's signature."
    case .unimplemented: return "not written yet."
    case .changed: return "\(later) changes these. You can make each change in your own version."
    case .bypasses(let name):
      return "yours doesn't call `\(name)`, which \(later) extends. Call it, and carry again."
    case .needs(let name, let line, let text):
      return "it needs `\(name)`, which \(chapter.statePath) doesn't have. Copy it there, and "
        + "carry again: `\(text)` (\(from):\(line))."
    case .nameConflict(let name, let line):
      return "it needs your `\(name)` (\(from):\(line)), and \(later) uses that name for "
        + "something else. Rename yours, and carry again."
    case .uses(let name): return "yours uses `\(name)`, which isn't the same in \(later)."
    case .redesigned(let type):
      return "your `\(type)` has other stored properties than the skeleton's, and snapshots "
        + "depend on those."
    case .incomplete(let type): return "all functions of `\(type)` have to move together."
    }
  }

  private func nextSteps(adapting step: String?) -> [String] {
    let number = chapter.number
    var commands = [("check \(number)", "grade chapter \(number) with your code")]
    guard step == nil else {
      return style.advice(
        "Now make the change that the comment above your function describes. Then:", then: commands)
    }
    let reasons = carrier.functions.compactMap(\.reason)
    if reasons.contains(where: { $0 != .changed }) {
      commands.append(("carry \(number)", "again, when there's more to carry"))
    }
    if let step = carrier.functions.first(where: { $0.reason == .changed })?.step {
      commands.append(("carry \(number) --adapt \(step)", "optional: change your own \(step)"))
    }
    return style.advice("Next:", then: commands)
  }
}

extension [String] {
  /// The strings as a list in a sentence, such as "3.1, 3.2 and 3.3".
  var joinedWithAnd: String {
    guard let last, count > 1 else { return first ?? "" }
    return dropLast().joined(separator: ", ") + " and \(last)"
  }
}
