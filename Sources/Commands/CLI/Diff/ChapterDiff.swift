internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// A step-by-step comparison of a learner's files with the reference solution.
struct ChapterDiff {
  /// The differences in one step's function bodies.
  struct StepDiff {
    enum State: Hashable {
      case same, differs, unimplemented
      /// The code isn't the solution's, but a missing or extra brace hides where a function ends.
      case unknown
    }

    let step: Step
    let state: State
    let functions: [FunctionDiff]
  }

  let chapter: Chapter
  let steps: [StepDiff]
  /// The differences outside the steps' function bodies.
  let elsewhere: LineDiff
  private let hasUnbalancedBraces: Bool
  let inherited: [CarriedFile]
  /// The files that the learner added, named by their paths within the chapter's folder.
  let added: [(name: String, source: SourceFile)]
  /// The names of the inherited files that the solution supplies.
  var notSent: [String] = []
  /// The learner's own functions that the selected step's functions use.
  var helpers: [(title: String, lines: [String])] = []

  init(
    chapter: Chapter, learner: String, solution: ReferenceSolution, inherited: [CarriedFile] = [],
    added: [(name: String, source: SourceFile)] = []
  ) {
    self.chapter = chapter
    self.inherited = inherited
    self.added = added
    let learnerSource = SourceFile(learner)
    var files = Dictionary(added + [(chapter.statePath, learnerSource)]) { first, _ in first }
    // A design of the learner's own can have a step's functions in an inherited file.
    for file in inherited { files[file.name] = file.source }
    let ownTokens: [Token] =
      learnerSource.tokens + added.flatMap(\.source.tokens)
      + inherited.flatMap(\.edited).flatMap(\.tokens)
    let unbalanced: [String: SourceFile] = files.filter { $0.value.problem == .unbalancedBraces }
    hasUnbalancedBraces = !unbalanced.isEmpty
    // Unbalanced braces may have hidden a function, or moved its end.
    func canLocate(_ region: ReferenceSolution.Region) -> Bool {
      guard let (path, declaration) = solution.implementations(of: region, in: files).first else {
        return unbalanced.isEmpty
      }
      guard let file = unbalanced[path] else { return true }
      return declaration.isFunction && file.lineWithMisplacedBrace(in: declaration) == nil
    }
    steps = chapter.steps.map { step in
      let regions = solution.regions.filter { $0.steps.contains(step.number) }
      guard regions.allSatisfy(canLocate) else {
        if regions.allSatisfy({ region in
          files.values.contains { region.isCopied(in: $0, asOf: step.number) }
        }) {
          return StepDiff(step: step, state: .same, functions: [])
        }
        let reference: [FunctionDiff] = regions.map {
          FunctionDiff($0, asOf: step.number, function: nil, in: SourceFile(""))
        }
        return StepDiff(step: step, state: .unknown, functions: reference)
      }
      let functions = regions.map { region in
        let match = solution.implementations(of: region, in: files).first
        return FunctionDiff(
          region, asOf: step.number, function: match?.declaration.function,
          in: files[match?.path ?? ""] ?? learnerSource)
      }
      let own = functions.filter { !$0.isRevisited }
      let states: [ImplementationState] = (own.isEmpty ? functions : own).compactMap(\.state)
      // It can also do without them, and then an optional step is recognized by its RPC field.
      let isStarted: Bool =
        if let state = ImplementationState(combining: states) {
          state.isStarted
        } else {
          !step.isOptional || ownTokens.contains { $0.text == step.fallbackField }
        }
      let different = (own + functions.filter(\.isRevisited)).filter { !$0.diff.isEmpty }
      return StepDiff(
        step: step, state: different.isEmpty ? .same : isStarted ? .differs : .unimplemented,
        functions: different)
    }
    let placeholders = solution.regions.flatMap { region in
      solution.implementations(of: region, in: [chapter.statePath: learnerSource])
        .compactMap { _, declaration -> (function: SourceFile.Function, lines: [String])? in
          guard let function = declaration.function else { return nil }
          let indent: String = learnerSource.indentation(of: declaration) + "  "
          return (function, [indent + Self.placeholder(region)])
        }
    }
    let learnerOutline = SourceFile(learnerSource.replacingBodies(placeholders))
    let solutionOutline = solution.replacingBodies { [$0.indent + Self.placeholder($0)] }
    elsewhere = LineDiff(
      ignoringCommentsFrom: learnerOutline.lines, to: solutionOutline.components(separatedBy: "\n"))
  }

  /// Returns the line that replaces a step's body when the rest of the file is compared.
  private static func placeholder(_ region: ReferenceSolution.Region) -> String {
    "<\(region.heading)>"
  }

  func lines(for selectedStep: Step?, style: TextStyle) -> [String] {
    var lines: [String] = []
    let shown = steps.filter { selectedStep == nil || $0.step == selectedStep }
    if shown.contains(where: { $0.state == .differs }) || (selectedStep == nil && hasOtherEdits) {
      let (minus, plus) = (style.failure("-"), style.success("+"))
      let legend = "\(minus) \(style.path(chapter.statePath))   \(plus) \(chapter.solutionPath)"
      lines += style.wrapped(legend, indent: 0) + [""]
    }
    lines += shown.flatMap { self.lines(for: $0, isSingleStep: selectedStep != nil, style: style) }
    guard selectedStep == nil else { return lines }
    lines += inherited.flatMap { self.lines(for: $0, style: style) }
    for (name, source) in added {
      lines += style.wrapped("\(name.escapingControlCharacters): added", indent: 0).map(style.bold)
      lines += Self.render(LineDiff(from: source.lines, to: []), style: style)
    }
    if hasUnbalancedBraces { return lines + ["Elsewhere: \(Self.unknownDescription)"] }
    if elsewhere.isEmpty { return lines + ["Elsewhere: same"] }
    return lines + [style.bold("Elsewhere: differs")] + Self.render(elsewhere, style: style)
  }

  private static let unknownDescription: String = "can't be compared until the braces match"

  private var hasOtherEdits: Bool {
    !elsewhere.isEmpty || !added.isEmpty
      || inherited.contains { !$0.edits.isEmpty || !$0.outdated.isEmpty }
  }

  private func lines(for file: CarriedFile, style: TextStyle) -> [String] {
    guard !notSent.contains(file.name) else { return ["\(file.name): not sent"] }
    let edits = file.edits
    var labels: [String] = []
    if !file.carriedSteps.isEmpty {
      labels.append("carried \(file.carriedSteps.map(\.description).joined(separator: ", "))")
    }
    if !file.outdated.isEmpty { labels.append("out of date") }
    if !edits.isEmpty {
      labels.append(file.diverged.isEmpty ? "edited here" : "out of date, or edited")
    }
    let heading = style.wrapped(
      "\(file.name): \(labels.isEmpty ? "same" : labels.joined(separator: "; "))", indent: 0)
    let changes = (file.outdated.map(\.diff) + [edits]).flatMap { Self.render($0, style: style) }
    return changes.isEmpty ? heading : heading.map(style.bold) + changes
  }

  private func lines(for diff: StepDiff, isSingleStep: Bool, style: TextStyle) -> [String] {
    let heading = diff.step.heading
    switch diff.state {
    case .same: return ["\(heading): same"]
    case .unimplemented where !isSingleStep: return ["\(heading): not implemented yet"]
    case .unknown where !isSingleStep: return ["\(heading): \(Self.unknownDescription)"]
    case .unknown:
      return [style.bold("\(heading): \(Self.unknownDescription)")]
        + diff.functions.flatMap { function in
          style.wrapped("\(function.name), in the solution", indent: 2)
            + Self.render(function.diff, context: 100, style: style)
        } + [""]
    case .unimplemented, .differs:
      var state: String = diff.state == .differs ? "differs" : "not implemented yet"
      if diff.state == .differs, diff.functions.contains(where: { $0.state == .callsTodo }) {
        state += ", and still has a `todo`"
      }
      return [style.bold("\(heading): \(state)")]
        + diff.functions.flatMap { function -> [String] in
          let note =
            function.isMissing ? " (missing from your file)" : ""
          return style.wrapped(function.name + note, indent: 2)
            + Self.render(function.diff, context: 100, style: style)
        }
        + helpers.flatMap { title, lines in
          style.wrapped(title.escapingControlCharacters, indent: 2)
            + Self.render(LineDiff(from: lines, to: []), style: style)
        } + [""]
    }
  }

  private static func render(_ diff: LineDiff, context: Int = 2, style: TextStyle) -> [String] {
    let lines = diff.reindented.lines(context: context)
    let margin =
      lines.filter { !$0.text.isEmpty && $0.text != "…" }
      .map { $0.text.prefix { $0 == " " }.count }.min() ?? 0
    return lines.flatMap { sign, text -> [String] in
      let code = text == "…" ? text : String(text.dropFirst(margin))
      let inert = code.split(separator: "\t", omittingEmptySubsequences: false)
        .map { String($0).escapingControlCharacters }.joined(separator: "\t")
      let wrapped = style.hardWrapped("\(sign) \(inert)", indent: 4)
      return wrapped.map { sign == "-" ? style.failure($0) : sign == "+" ? style.success($0) : $0 }
    }
  }

  struct Report: Encodable {
    struct StepSummary: Encodable {
      let step: String
      let differs: Bool
    }
    let chapter: Int
    let steps: [StepSummary]
    /// False if the rest of the file is the same, or can't be compared.
    let elsewhere: Bool
    /// Whether unbalanced braces kept the rest of the file from being compared; omitted if not.
    let unbalanced: Bool?
    /// The inherited files that were edited in this chapter; omitted if there are none.
    let edited: [String]?
    /// The files that the learner added; omitted if there are none.
    let added: [String]?
    /// The inherited files whose sources have changed since `carry`; omitted if there are none.
    let outdated: [String]?
    /// The inherited files that weren't sent, and so weren't compared; omitted if there are none.
    let notSent: [String]?
  }

  func report(for selectedStep: Step?) -> Report {
    let edited = inherited.filter { !$0.edits.isEmpty }.map(\.name)
    let outdated = inherited.filter { !$0.outdated.isEmpty }.map(\.name)
    return Report(
      chapter: chapter.number,
      steps: steps.filter { selectedStep == nil || $0.step == selectedStep }
        .map { .init(step: $0.step.number, differs: $0.state != .same) },
      elsewhere: !hasUnbalancedBraces && !elsewhere.isEmpty,
      unbalanced: hasUnbalancedBraces ? true : nil, edited: edited.isEmpty ? nil : edited,
      added: added.isEmpty ? nil : added.map(\.name), outdated: outdated.isEmpty ? nil : outdated,
      notSent: notSent.isEmpty ? nil : notSent)
  }
}
