internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform

/// Describes which functions `carry` copied, which it didn't and why, and what to do next.
struct CarrySummary {
  let carrier: FunctionCarrier
  let chapter: Chapter
  let style: TextStyle
  /// The steps that don't pass in their own chapters.
  var failingSteps: [StepID] = []
  /// The files whose edits were overwritten, with the names of the edited declarations.
  var removedEdits: [(file: String, names: [String])] = []
  /// Whether the later chapter's own compile errors kept it from being graded.
  var isUnverified: Bool = false
  private let unused: [FunctionCarrier.UnusedFunction]

  init(carrier: FunctionCarrier, chapter: Chapter, style: TextStyle) {
    (self.carrier, self.chapter, self.style) = (carrier, chapter, style)
    unused = carrier.unusedFunctions
  }

  var hasCarriedFunctions: Bool { carrier.functions.contains { $0.skipReason == nil } }

  var nothingCarriedMessage: String {
    (["Nothing could be carried, so nothing was changed."] + skippedLines + warningLines).joined(
      separator: "\n")
  }

  /// - Parameters:
  ///   - restored: The names of the files that were missing or empty.
  ///   - backups: The backup paths of the other files that were rewritten.
  func lines(adapting step: StepID?, restored: [String], backups: [String]) -> [String] {
    var lines = restored.flatMap { style.wrapped("Restored \($0).", indent: 0) }
    if hasCarriedFunctions { lines += ["Carried into Chapters/\(chapter.folder):"] + carriedLines }
    if !unused.isEmpty { lines += ["Not used in chapter \(chapter.number):"] + unusedLines }
    if !skippedLines.isEmpty { lines += ["Still using the solution's code:"] + skippedLines }
    let adapted = carrier.functions.filter { $0.skipReason == .alreadyAdapted }
    if let file = adapted.first?.file {
      lines += style.wrapped("Kept the existing \(titles(of: adapted)) in \(file).", indent: 0)
    }
    lines += keptLines + warningLines
    if !backups.isEmpty {
      lines += ["Backups:"] + backups.map { "  \($0)" }
    } else if restored.isEmpty {
      lines.append("The files already had this code. Nothing was changed.")
    }
    return lines + nextSteps(adapting: step)
  }

  func undoLines(backups: [String]) -> [String] {
    let outcome: [String] =
      backups.isEmpty
      ? ["Chapter \(chapter.number) has no carried functions. Nothing was changed."]
      : ["Chapter \(chapter.number) has the solution's functions again."] + keptLines + ["Backups:"]
    return outcome + backups.map { "  \($0)" }
      + style.advice("Next:", commands: [("check \(chapter.number)", "check your work")])
  }

  private var keptLines: [String] {
    let names: [String] = carrier.declarations.keptNames
    guard !names.isEmpty, carrier.adaptedStep == nil else { return [] }
    let sentence: String = "Kept \(names.codeList), which chapter \(chapter.number) still uses."
    return style.wrapped(sentence.escapingControlCharacters, indent: 0)
  }

  private var warningLines: [String] {
    var warnings = failingSteps.map(\.chapter).unique.map { number in
      let steps = failingSteps.filter { $0.chapter == number }
      return "Your chapter \(number) fails \(steps.joined(conjunction: "and")). Run "
        + "`\(Invocation.of("check \(steps[0])"))`, fix the problem there, and carry again."
    }
    let changes = carrier.changesLeftBehind.map { "`\($0.name)` (\($0.position))" }
    if !changes.isEmpty {
      warnings.append(
        "Your version of \(changes.joined(conjunction: "and")) wasn't carried. If your functions "
          + "rely on a change there, make it in chapter \(chapter.number) too.")
    }
    warnings += removedEdits.map { file, names in
      let list = names.isEmpty ? "" : " (\(names.codeList))"
      return "Edits or older code in \(file)\(list) were removed. They're in the backup."
    }
    if isUnverified {
      warnings.append(
        "Chapter \(chapter.number) already had compile errors, so the result wasn't graded.")
    }
    guard !warnings.isEmpty else { return [] }
    return ["Warnings:"]
      + warnings.flatMap { style.wrapped($0.escapingControlCharacters, indent: 2, hanging: 4) }
  }

  private var carriedLines: [String] {
    let carried = carrier.functions.filter { $0.skipReason == nil }
    let rows = carried.map(\.file).unique.map { file in
      "\(file): \(titles(of: carried.filter { $0.file == file }))"
    }
    let names = carrier.helpers.unique.joined(conjunction: "and")
    let helpers = names.isEmpty ? [] : ["helpers: \(names)"]
    return (rows + helpers).flatMap { style.wrapped($0, indent: 2, hanging: 4) }
  }

  private var skippedLines: [String] {
    let skipped = carrier.functions.filter { $0.skipReason != .alreadyAdapted }.compactMap {
      function in
      function.skipReason.map { (function: function, reason: describe($0, step: function.step)) }
    }
    return skipped.map(\.reason).unique.flatMap { reason in
      let titles = titles(of: skipped.filter { $0.reason == reason }.map(\.function))
      return style.wrapped("\(titles): \(reason)".escapingControlCharacters, indent: 2, hanging: 4)
    }
  }

  /// One paragraph for each reason why functions aren't used.
  private var unusedLines: [String] {
    unused.map(\.reason).unique.flatMap { reason in
      let titles = titles(of: unused.filter { $0.reason == reason }.map { ($0.step, $0.name) })
      let explanation =
        switch reason {
        case .replaced(let step): "replaced by step \(step)."
        case .provided(let file): "replaced by the code that's provided in \(file)."
        case .absent: "this chapter doesn't include that code."
        }
      return style.wrapped("\(titles): \(explanation)", indent: 2, hanging: 4)
    }
  }

  private func titles(of functions: [FunctionCarrier.Function]) -> String {
    titles(
      of: functions.map { ($0.step, $0.name) },
      alwaysNamed: functions.contains { $0.skipReason == .requiresAdapting })
  }

  /// Lists functions by step number, adding their names if they make up only part of a step.
  private func titles(of functions: [(step: StepID, name: String)], alwaysNamed: Bool = false)
    -> String
  {
    let allSteps = carrier.functions.map(\.step) + unused.map(\.step)
    return functions.sorted { $0.step < $1.step }
      .map { step, name in
        let isWholeStep = functions.count { $0.step == step } == allSteps.count { $0 == step }
        return isWholeStep && !alwaysNamed ? "\(step)" : "\(step) \(name)"
      }.unique.joined(conjunction: "and")
  }

  private func describe(_ reason: FunctionCarrier.SkipReason, step: StepID) -> String {
    let sourcePath = Curriculum.chapter(step.chapter)?.statePath ?? ""
    let destination = "chapter \(chapter.number)"
    switch reason {
    case .missing: return "\(sourcePath) has no function with the skeleton's signature."
    case .unimplemented: return "not implemented yet."
    case .breaks(let regression): return "with your version, \(destination) \(regression.phrase)."
    case .unclear(let name, let position):
      return "`\(name)` (\(position)) must be declared once, on lines of its own, with braces that "
        + "match its indentation."
    case .requiresAdapting, .alreadyAdapted:
      return "\(destination) changes this code. You can adapt your own version with --adapt."
    case .bypassesHook(let name):
      return "your version doesn't call `\(name)`, which \(destination) extends. Add the call and "
        + "carry again."
    case .needsDeclaration(let name, let position, let text):
      return "it needs `\(name)`, which \(chapter.statePath) doesn't declare. Copy this "
        + "declaration there and carry again: `\(text)` (\(position))."
    case .needsExtension(let name, let position):
      return "it needs `\(name)` from your extension (\(position)). Copy the extension to "
        + "\(chapter.statePath) and carry again."
    case .nameConflict(let name, let position):
      return "it needs your `\(name)` (\(position)), but \(destination) uses that name "
        + "for something else. Rename yours and carry again."
    case .usesRemovedMember(let name):
      return "your version uses `\(name)`, which is different in \(destination)."
    case .redesignedType(let type):
      return "your `\(type)` has different stored properties than the skeleton, and snapshots "
        + "depend on them."
    case .incompleteType(let type):
      return "the functions of `\(type)` can only be carried together."
    }
  }

  private func nextSteps(adapting step: StepID?) -> [String] {
    let number = chapter.number
    var commands = [("check \(number)", "grade chapter \(number) with your code")]
    guard step == nil else {
      return style.advice(
        "Now make the change described in the comment above your function. Then:",
        commands: commands)
    }
    if carrier.functions.compactMap(\.skipReason).contains(where: {
      $0 != .requiresAdapting && $0 != .alreadyAdapted
    }) {
      commands.append(("carry \(number)", "run this again when you have more to carry"))
    }
    if let step = carrier.functions.first(where: { $0.skipReason == .requiresAdapting })?.step {
      commands.append(("carry \(number) --adapt \(step)", "optional: adapt your own \(step)"))
    }
    return style.advice("Next:", commands: commands)
  }
}
