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
      /// The step only tests the other steps' functions, as a cluster step does.
      case noCode
    }

    let step: Step
    let state: State
    let functions: [FunctionDiff]
  }

  /// One of the learner's own functions or computed properties.
  struct Helper {
    let key: String
    let title: String
    let location: String
    let lines: [String]
    /// The steps whose functions use it.
    var users: [Step]
  }

  let chapter: Chapter
  let steps: [StepDiff]
  /// The helpers that the steps' functions use.
  let helpers: [Helper]
  /// The differences outside the steps' function bodies and the helpers that are shown with them.
  let elsewhere: LineDiff
  let hasUnbalancedBraces: Bool
  let inherited: [CarriedFile]
  /// The files that the learner added, named by their paths within the chapter's folder. Whatever
  /// is shown under a step is left out.
  let added: [(name: String, lines: [String])]
  /// The names of the inherited files that the solution supplies.
  var notSent: [String] = []
  /// The results of the last time that exactly this code was graded, if they were saved.
  var grade: [StepResult] = []
  /// The keys of the functions that its failures blamed.
  var blamedKeys: Set<String> = []

  init(
    chapter: Chapter, learner: String, solution: ReferenceSolution, inherited: [CarriedFile] = [],
    added: [(name: String, source: SourceFile)] = [], helpers: [Helper] = []
  ) {
    self.chapter = chapter
    self.helpers = helpers
    self.inherited = inherited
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
      guard !regions.isEmpty else { return StepDiff(step: step, state: .noCode, functions: []) }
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
    let shown: [Step] = steps.filter { $0.state == .differs }.map(\.step)
    let shownKeys: [String] = helpers.filter { $0.users.contains(where: shown.contains) }.map(\.key)
    func rest(of path: String) -> [String] {
      Self.outline(of: path, among: files, solution).lines(omitting: shownKeys)
    }
    self.added = added.map { ($0.name, unbalanced.isEmpty ? rest(of: $0.name) : $0.source.lines) }
    let solutionOutline = solution.replacingBodies { [$0.indent + Self.placeholder($0)] }
    elsewhere = LineDiff(
      ignoringCommentsFrom: rest(of: chapter.statePath),
      to: solutionOutline.components(separatedBy: "\n"))
  }

  /// Returns a file with a placeholder for each body that's compared under its step.
  private static func outline(
    of path: String, among files: [String: SourceFile], _ solution: ReferenceSolution
  ) -> SourceFile {
    guard let file = files[path] else { return SourceFile("") }
    var bodies: [(function: SourceFile.Function, lines: [String])] = []
    for region in solution.regions {
      let matches: [(path: String, declaration: Declaration)] =
        solution.implementations(of: region, in: files)
      // With a changed signature, `FunctionDiff` goes by the name.
      if matches.isEmpty, path.hasSuffix("/State.swift"), let function = file.find(region.function),
        solution.source.line(of: function.signature) == nil,
        !bodies.contains(where: { $0.function.line == function.line })
      {
        bodies.append((function, [region.indent + placeholder(region)]))
      }
      // Only the first file's version is compared, so a second one has to stay visible.
      guard matches.first?.path == path else { continue }
      for match in matches where match.path == path {
        guard let function = match.declaration.function else { continue }
        let indent: String = file.indentation(of: match.declaration) + "  "
        bodies.append((function, [indent + placeholder(region)]))
      }
    }
    return SourceFile(file.replacingBodies(bodies))
  }

  /// Returns the line that replaces a step's body when the rest of the file is compared.
  private static func placeholder(_ region: ReferenceSolution.Region) -> String {
    "<\(region.heading)>"
  }

  func result(of step: Step) -> StepResult? { grade.first { $0.step.id == step.id } }

  /// Returns the step whose code, or lack of it, is behind one of the results in `grade`.
  func cause(of result: StepResult) -> StepID {
    guard case .sameCause(let earlier) = result.diagnosis else { return result.nextStepID }
    return self.result(of: earlier)?.nextStepID ?? earlier.id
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
        .map { .init(step: $0.step.number, differs: $0.state != .same && $0.state != .noCode) },
      elsewhere: !hasUnbalancedBraces && !elsewhere.isEmpty,
      unbalanced: hasUnbalancedBraces ? true : nil, edited: edited.isEmpty ? nil : edited,
      added: added.isEmpty ? nil : added.map(\.name), outdated: outdated.isEmpty ? nil : outdated,
      notSent: notSent.isEmpty ? nil : notSent)
  }
}

extension SourceFile {
  /// Returns the lines without some declarations, or an extension that has nothing but those.
  fileprivate func lines(omitting keys: [String]) -> [String] {
    let extensions: [Declaration] = outline.filter { declaration in
      declaration.keyword == "extension" && !declaration.members.isEmpty
        && declaration.members.map(\.key).allSatisfy(keys.contains)
    }
    var omitted: Set<Int> = []
    for declaration in extensions + declarations.filter({ keys.contains($0.key) })
    where declaration.hasOwnLines {
      omitted.formUnion(declaration.lines)
      let above: Int = declaration.lines.lowerBound - 1
      if above >= 0, lines[above].trimmed.isEmpty { omitted.insert(above) }
    }
    return lines.indices.filter { !omitted.contains($0) }.map { lines[$0] }
  }
}
