internal import SwiftSource

/// Finds a step's code, in whichever of a chapter's files the learner has put it.
struct StepLocator {
  private typealias Match = (path: String, function: SourceFile.Function)

  /// The chapter's files, starting with `State.swift`.
  let files: [(path: String, source: SourceFile)]
  /// The files that hold earlier chapters' steps.
  var inheritedPaths: [String] = []
  /// The solution's `State.swift`, which tells a step's function from a helper of the same name.
  var solution: SourceFile = SourceFile("")
  /// The functions that start out with a placeholder instead of a `todo`.
  var placeholders: [ReferenceSolution.Region] = []

  /// The chapter's number if the answer has the legacy edition's names, and otherwise nil.
  var legacyChapter: Int?

  /// Returns a function's name as the learner's edition spells it.
  func spelling(of name: String) -> String {
    legacyChapter.map { Rename.legacyName(ofFunction: name, inChapter: $0) } ?? name
  }

  private var ownFiles: [(path: String, source: SourceFile)] {
    files.filter { !inheritedPaths.contains($0.path) }
  }

  /// Returns the position of the step's first function, or else of a use of `step.fallbackField`.
  func position(of step: Step) -> SourcePosition? {
    step.functions.lazy.flatMap(functions).first.map(position) ?? fallbackPosition(of: step)
  }

  /// Returns the position of a step function that's named in `calls`, or else of the step.
  ///
  /// - Parameter calls: Function names as a step lists them, or calls such as `stopTimer()`.
  func position(of step: Step, calls: [String]) -> SourcePosition? {
    let candidates = step.functions.flatMap(functions).sorted {
      $0.function.line < $1.function.line
    }
    let baseNames = calls.map { spelling(of: String($0.prefix { $0 != "(" })) }
    let calls = calls + calls.map(spelling)
    let called =
      candidates.first { calls.contains(where: $0.function.matches) }
      ?? candidates.first { baseNames.contains($0.function.name) }
    return called.map(position) ?? position(of: step)
  }

  /// Returns the position of a function in any file, including the inherited ones.
  func position(ofFunction name: String) -> SourcePosition? {
    files.lazy.compactMap { path, source in
      if path.isCompatibilityFile { return nil }
      // An inherited file can be from either edition.
      let line =
        source.line(of: spelling(of: name))
        ?? (inheritedPaths.contains(path) ? source.line(of: name) : nil)
      return line.map { SourcePosition(file: path, line: $0) }
    }.first
  }

  /// Returns whether the learner has yet to start the step.
  ///
  /// A step hasn't been started if all of its functions still call `todo`. An optional step
  /// also counts as not started if its functions were deleted rather than renamed.
  func isUnimplemented(_ step: Step) -> Bool {
    guard !step.functions.isEmpty else { return false }
    let matches = step.functions.flatMap(functions)
    guard !matches.isEmpty else { return step.isOptional && fallbackPosition(of: step) == nil }
    return matches.allSatisfy(\.function.tokens.callsTodo)
  }

  /// Returns the position of one of the step's functions that's still the skeleton's placeholder.
  func placeholderPosition(in step: Step) -> SourcePosition? {
    placeholders.filter { $0.step == step.number }.flatMap { region in
      functions(named: region.function).filter { region.isPlaceholder($0.function) }
    }.first.map(position)
  }

  /// Returns the unwritten step that explains why `step` doesn't pass, which may be `step` itself.
  ///
  /// Unlike `todo`, a placeholder doesn't report that it ran, so it blocks any later step.
  func unwrittenStep(blocking step: Step, prerequisites: [Step]) -> Step? {
    if isUnimplemented(step) || placeholderPosition(in: step) != nil { return step }
    return prerequisites.first {
      step.functions.isEmpty && isUnimplemented($0)
        || $0.id < step.id && placeholderPosition(in: $0) != nil
    }
  }

  private func position(_ match: Match) -> SourcePosition {
    SourcePosition(file: match.path, line: match.function.line)
  }

  /// Returns the functions with the solution's signature or, in another design, with its name.
  private func functions(named name: String) -> [Match] {
    let originals = solution.declarations.filter { $0.function?.matches(name) == true }
    let exact: [Match] = files.flatMap { path, source in
      originals.flatMap { versions(of: $0, in: source) }.compactMap(\.function).map { (path, $0) }
    }
    guard exact.isEmpty else { return exact }
    let name = spelling(of: name)
    return ownFiles.flatMap { path, source in
      source.functions.filter { $0.matches(name) }.map { (path, $0) }
    }
  }

  private func versions(of original: Declaration, in source: SourceFile) -> [Declaration] {
    let signature = original.function.map { spelling(of: $0.signature) }
    return signature == original.function?.signature
      ? source.declarations.matching(original)
      : source.declarations.filter {
        $0.owner == original.owner && $0.function?.signature == signature
      }
  }

  /// Returns the first position that reads the step's RPC field or passes it as an argument.
  private func fallbackPosition(of step: Step) -> SourcePosition? {
    guard let name = step.fallbackField else { return nil }
    for (path, source) in ownFiles {
      let tokens = source.tokens
      for index in tokens.indices.dropFirst().dropLast() where tokens[index].text == name {
        let previous = tokens[index - 1].text
        if previous == "." || ["(", ","].contains(previous) && tokens[index + 1].text == ":" {
          return SourcePosition(file: path, line: tokens[index].line)
        }
      }
    }
    return nil
  }
}
