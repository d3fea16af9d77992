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
  /// The earlier chapters that don't compile.
  var ungradedChapters: [Chapter] = []
  var changesLeftBehind: [(name: String, position: SourcePosition)] = []
  var extendedFunctions: [FunctionCarrier.ExtendedFunction] = []
  /// Whether the later chapter's own compile errors kept it from being graded.
  var isUnverified: Bool = false
  private let missedFunctions: [FunctionCarrier.Function]

  init(carrier: FunctionCarrier, style: TextStyle) {
    self.carrier = carrier
    self.style = style
    chapter = carrier.chapter
    missedFunctions = carrier.findMissedFunctions()
  }

  /// A skipped function can still bring the type of a property that the learner has to copy.
  var hasCarriedCode: Bool { !steps(where: nil).isEmpty || !carrier.helpers.isEmpty }

  var nothingCarriedMessage: String {
    (["Nothing could be carried, so nothing was changed."] + skippedLines + warningLines).joined(
      separator: "\n")
  }

  /// - Parameter restored: The names of the files that were missing or empty.
  func lines(restored: [String], receipt: ChapterRewrite.Receipt) -> [String] {
    var lines: [String] = restored.flatMap { paragraph("Restored \($0).") } + carriedLines
    if !skippedLines.isEmpty { lines += ["Still using the solution's code:"] + skippedLines }
    lines += adaptingLines + keptLines + warningLines + receipt.lines(style: style)
    if receipt.changedPaths.isEmpty {
      lines.append("The files already had this code. Nothing was changed.")
    }
    return lines + nextSteps
  }

  func undoLines(receipt: ChapterRewrite.Receipt) -> [String] {
    let outcome: [String] =
      receipt.changedPaths.isEmpty
      ? ["Chapter \(chapter.number) has no carried functions. Nothing was changed."]
      : ["Chapter \(chapter.number) has the solution's functions again."] + keptLines
    return outcome + receipt.lines(style: style)
      + style.advice("Next:", commands: [Suggestion("check \(chapter.number)", "check your work")])
  }

  private func paragraph(_ text: String) -> [String] {
    style.wrapped(text.escapingControlCharacters, indent: 0)
  }

  private func item(_ text: String) -> [String] {
    style.wrapped(text.escapingControlCharacters, indent: 2, hanging: 4)
  }

  private func steps(where reason: FunctionCarrier.SkipReason?) -> [StepID] {
    carrier.functions.filter { $0.skipReason == reason }.map(\.step).unique.sorted()
  }

  private var carriedLines: [String] {
    guard hasCarriedCode else { return [] }
    let names: String = carrier.helpers.unique.joined(conjunction: "and")
    if steps(where: nil).isEmpty {
      return paragraph("Carried only \(names) into Chapters/\(chapter.folder).")
    }
    return paragraph("Carried \(steps(where: nil).rangeList) into Chapters/\(chapter.folder).")
      + (names.isEmpty ? [] : item("helpers: \(names)"))
  }

  /// What's in the functions that the later chapter changes.
  private var adaptingLines: [String] {
    let (changed, adapted) = (steps(where: .requiresAdapting), steps(where: .alreadyAdapted))
    let sentences: [String?] = [
      changed.isEmpty
        ? nil : "Changed.swift has this chapter's versions of functions from \(changed.rangeList).",
      adapted.isEmpty ? nil : "Kept Changed.swift's existing code for \(adapted.rangeList).",
    ]
    return sentences.compactMap(\.self).flatMap(paragraph)
  }

  private var keptLines: [String] {
    let names: [String] = carrier.declarations.keptNames
    guard !names.isEmpty, carrier.adaptedStep == nil else { return [] }
    return paragraph("Kept \(names.codeList), which chapter \(chapter.number) still uses.")
  }

  private var warningLines: [String] {
    var warnings = failingSteps.map(\.chapter).unique.map { number in
      let steps = failingSteps.filter { $0.chapter == number }
      return "Your chapter \(number) fails \(steps.joined(conjunction: "and")). Run "
        + "`\(style.line("check \(steps[0])"))`, fix the problem there, and carry again."
    }
    warnings += ungradedChapters.map {
      "Your chapter \($0.number) doesn't compile, so its steps weren't graded there. Fix the error "
        + "above, and carry again."
    }
    // The advice for an uninitialized property already covers the code that uses it.
    let covered: [String] = carrier.functions.flatMap { function -> [String] in
      if case .needsInitializer(let property) = function.skipReason { property.users } else { [] }
    }
    let changes = changesLeftBehind.filter {
      !covered.contains(String($0.name.prefix { $0 != "(" }))
    }
    if !changes.isEmpty {
      warnings.append(
        "Your version of \(list(changes)) wasn't carried. If your functions rely on a change "
          + "there, make it in chapter \(chapter.number) too.")
    }
    warnings += extendedFunctions.map { function in
      "To start step \(function.step) from your own `\(function.name)`, also copy "
        + "\(list(function.helpers))."
    }
    if isUnverified {
      warnings.append(
        "Chapter \(chapter.number) already had compile errors, so the result wasn't graded.")
    }
    return warnings.isEmpty ? [] : ["Warnings:"] + warnings.flatMap(item)
  }

  private func list(_ declarations: [(name: String, position: SourcePosition)]) -> String {
    declarations.map { "`\($0.name)` (\($0.position))" }.joined(conjunction: "and")
  }

  private var skippedLines: [String] {
    let skipped = missedFunctions.compactMap { function in
      function.skipReason.map { (function: function, reason: describe($0, step: function.step)) }
    }
    return skipped.map(\.reason).unique.flatMap { reason in
      item("\(titles(of: skipped.filter { $0.reason == reason }.map(\.function))): \(reason)")
    }
  }

  /// Lists functions by step number, adding their names if they make up only part of a step.
  private func titles(of functions: [FunctionCarrier.Function]) -> String {
    let partial: [FunctionCarrier.Function] = functions.filter { function in
      functions.count { $0.step == function.step }
        < carrier.functions.count { $0.step == function.step }
    }
    guard !partial.isEmpty else { return functions.map(\.step).unique.sorted().rangeList }
    return functions.sorted { $0.step < $1.step }
      .map { partial.map(\.step).contains($0.step) ? "\($0.step) \($0.name)" : "\($0.step)" }
      .unique.joined(conjunction: "and")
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
    case .needsInitializer(let property):
      return "it needs `\(property.name)`, which has no initial value. Copy `\(property.text)` "
        + "(\(property.position)) to \(chapter.statePath), along with the code that uses it in "
        + "\(property.users.codeList). Then carry again."
    case .needsCompilingChapter(let name, let position):
      return "it needs `\(name)` (\(position)), which can't be added while \(destination) has "
        + "compile errors. Fix those and carry again."
    case .isPrivate(let name, let modifier):
      return "it needs `\(name)`, which is `\(modifier)` in \(destination). Remove `\(modifier)` "
        + "there and carry again."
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

  private var nextSteps: [String] {
    let number = chapter.number
    var commands = [Suggestion("check \(number)", "grade chapter \(number) with your code")]
    guard carrier.adaptedStep == nil else {
      return style.advice(
        "Now make the change described in the comment above your function. Then:",
        commands: commands)
    }
    if !missedFunctions.isEmpty {
      commands.append(Suggestion("carry \(number)", "run this again when you have more to carry"))
    }
    if let step = steps(where: .requiresAdapting).first {
      commands.append(
        Suggestion("carry \(number) --adapt \(step)", "optional: adapt your own \(step)"))
    }
    return style.advice("Next:", commands: commands)
  }
}

extension [StepID] {
  /// The sorted steps as a list in a sentence, with a range for three or more in a row.
  fileprivate var rangeList: String {
    var runs: [[StepID]] = []
    for step in self {
      if let last = runs.last?.last, last.chapter == step.chapter,
        last.position + 1 == step.position
      {
        runs[runs.count - 1].append(step)
      } else {
        runs.append([step])
      }
    }
    return runs.flatMap {
      $0.count < 3 ? $0.map(\.description) : ["\($0[0]) to \($0[$0.count - 1])"]
    }
    .joined(conjunction: "and")
  }
}
