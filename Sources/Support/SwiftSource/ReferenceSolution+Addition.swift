internal import Platform

extension ReferenceSolution {
  /// The code that does a later step's part of a function, whoever wrote the rest of it.
  ///
  /// It goes at the top of the body, and uses `defer` for whatever has to happen last.
  package struct Addition: Hashable, Sendable {
    package let step: String
    package let lines: [String]
    /// The words that it uses and the solution's previous version doesn't.
    package let newWords: Set<String>
    /// The step's TODO comment in this function, without its indentation.
    fileprivate let reminder: [String]

    fileprivate var code: [String] { Self.code(of: lines) }

    fileprivate static func code(of lines: [String]) -> [String] {
      Lexer(reading: Array(lines.joined(separator: "\n").utf8)).tokens[...].code
    }
  }
}

extension ReferenceSolution.Region {
  package typealias Addition = ReferenceSolution.Addition

  /// The additions of the steps that revisit the function, in order. A step needn't have one.
  package var additions: [Addition] {
    zip(listings, listings.dropFirst()).compactMap { previous, listing in
      guard let added = listing.addition else { return nil }
      let oldWords: [String] = Addition.code(of: lines(asOf: previous.step))
      return Addition(
        step: listing.step, lines: added,
        newWords: Set(Addition.code(of: added)).subtracting(oldWords),
        reminder: listing.comment(indent: indent).map(\.trimmed))
    }
  }

  /// Returns whether a function has an addition's code, or the solution's own code for that step.
  package func has(_ addition: Addition, in function: SourceFile.Function) -> Bool {
    if let version = version(of: function) {
      return !StepListing.isOrdered(version, before: addition.step)
    }
    return function.tokens.code.contains(addition.code)
  }

  /// Returns whether a body is one of the solution's, with no comments or layout of the learner's.
  package func isUnedited(_ function: SourceFile.Function, in file: SourceFile) -> Bool {
    guard let version = version(of: function) else { return false }
    let provided: Set<String> = Set((comments + lines(asOf: version)).map(\.trimmed))
    return provided.isSuperset(of: file.body(of: function).map(\.trimmed))
  }

  /// Returns a learner's body with some additions at the top, in place of their TODO comments.
  package func body(of declaration: Declaration, in file: SourceFile, adding additions: [Addition])
    -> [String]
  {
    guard let function = declaration.function else { return [] }
    var margin: String = file.indentation(of: declaration) + file.indentationUnit
    if let first = function.tokens.dropFirst().first, first.line > function.openBraceLine {
      margin = String(file.lines[first.line - 1].prefix(while: \.isWhitespace))
    }
    var body: [String] = file.extensibleBody(of: function, indent: margin)
    for addition in additions {
      guard let range = body.map(\.trimmed).firstRange(of: addition.reminder) else { continue }
      body.removeSubrange(range)
    }
    let added: [String] = additions.flatMap(\.lines).map { line in
      let depth: Int = line.prefix { $0 == " " }.count / 2
      return margin + String(repeating: file.indentationUnit, count: depth) + line.trimmed
    }
    let reminders: [String] = comments.map(\.trimmed)
    body.insert(contentsOf: added, at: body.prefix { reminders.contains($0.trimmed) }.count)
    return body
  }

  /// Returns whether `new` is `old` with nothing but the work of later steps added to it.
  package func isExtension(_ new: SourceFile.Function, of old: SourceFile.Function) -> Bool {
    if let oldVersion = version(of: old), let newVersion = version(of: new) {
      return StepListing.isOrdered(oldVersion, before: newVersion)
    }
    var oldCode: [String] = old.tokens.code
    if old.hasImplicitReturn { oldCode.insert("return", at: 1) }
    var newCode: [String] = new.tokens.code
    for addition in additions where !has(addition, in: old) {
      newCode.replace(addition.code, with: [], maxReplacements: 1)
    }
    return newCode == oldCode
  }

  /// Returns the last step as of which the solution has this body, if there is one.
  private func version(of function: SourceFile.Function) -> String? {
    steps.last { function.hasBody(lines(asOf: $0)) }
  }
}
