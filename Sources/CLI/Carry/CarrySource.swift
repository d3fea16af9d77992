public import Grading
internal import Platform
public import SwiftSource

/// A learner's code from an earlier chapter, as a source of functions to carry.
public struct CarrySource: Sendable {
  /// `State.swift` and the files that the learner added, one after another.
  let file: SourceFile
  let declarations: [Declaration]
  /// The declarations in that chapter's skeleton.
  let skeleton: [Declaration]
  /// The declarations that the learner added.
  let additions: [Declaration]
  private let skeletonLines: [String]
  /// The original position of each line in `file`.
  private let positions: [SourcePosition]

  /// Returns nil if the braces are unbalanced, which hides where each function ends.
  public init?(_ files: [(path: String, text: String)], skeleton: String) {
    let parts = files.map { SourceFile($0.text).lines }
    file = SourceFile(parts.joined().joined(separator: "\n"))
    guard file.hasBalancedBraces else { return nil }
    positions = zip(files, parts).flatMap { file, lines in
      lines.indices.map { SourcePosition(file: file.path, line: $0 + 1) }
    }
    declarations = file.declarations
    let skeleton = SourceFile(skeleton)
    (self.skeleton, skeletonLines) = (skeleton.declarations, skeleton.lines)
    let skeletonKeys = Set(self.skeleton.map(\.key))
    additions = declarations.filter { !skeletonKeys.contains($0.key) }
  }

  /// Returns the step in which the learner writes a function, or nil if the skeleton provides it.
  func step(forKey key: String) -> StepID? {
    let function = skeleton.first { $0.key == key }
    guard let function, function.isFunction else { return nil }
    let todo = skeletonLines[function.lines].joined().split(separator: "todo(\"").dropFirst().first
    return todo.flatMap(StepID.init(prefixOf:))
  }

  /// Returns a step function's name, with its first parameter's type if the step overloads it.
  func name(forKey key: String) -> String {
    guard let function = skeleton.first(where: { $0.key == key }) else { return key }
    let overloads = skeleton.filter { $0.name == function.name }
    guard overloads.count(where: { step(forKey: $0.key) == step(forKey: key) }) > 1,
      let type = key.firstMatch(of: /: ([^,)]+)/)?.1
    else { return function.name }
    return "\(function.name)(\(type))"
  }

  func position(of declaration: Declaration) -> SourcePosition { positions[declaration.line - 1] }

  /// Returns the members that `tokens` uses from the learner's extensions of library types.
  func extensionMembers(usedIn tokens: ArraySlice<Token>) -> [Declaration] {
    let ownTypes = Set(declarations.filter { $0.owner == nil }.map(\.name))
    let members = Set(zip(tokens, tokens.dropFirst()).filter { $0.0.text == "." }.map(\.1.text))
    return additions.filter { addition in
      guard let owner = addition.owner, members.contains(addition.name) else { return false }
      return !ownTypes.contains(owner) && !skeleton.contains { $0.owner == owner }
    }
  }

  /// Returns the learner's version of a function.
  func function(_ key: String) throws(FunctionCarrier.SkipReason) -> Declaration {
    let found = declarations.first { $0.key == key && $0.isMovable }
    guard let found else { throw .missing }
    guard !found.isUnimplemented else { throw .unimplemented }
    return found
  }

  /// Returns whether a type's stored properties and nested types still match the skeleton exactly.
  func keepsLayout(of type: String) -> Bool {
    let skeletonMembers = skeleton.filter { $0.owner == type && !$0.isFunction }
    return !additions.contains { $0.owner == type && !$0.isMovable && !$0.isFunction }
      && skeletonMembers.allSatisfy { member in
        declarations.contains { $0.key == member.key && $0.code == member.code }
      }
  }

  /// Returns a declaration and its comments, without any `BEGIN` and `END` markers.
  func lines(of declaration: Declaration) -> [String] {
    file.lines[declaration.lines].withoutMarkers
  }

  var imports: [String] { file.lines.filter { $0.hasPrefix("import ") } }
}

extension InheritedFile {
  /// Returns where a function of this file came from, if it's listed in `origins`.
  func origin(of function: Declaration) -> Origin? {
    function.isFunction ? origins.first { $0.function == function.name } : nil
  }

  /// Returns the key that a function of this file had in its earlier chapter.
  func earlierKey(of function: Declaration) -> String {
    guard let name = origin(of: function)?.formerName else { return function.key }
    return function.key.replacing(".\(function.name)(", with: ".\(name)(")
  }
}

extension SourceFile {
  public var hasBalancedBraces: Bool {
    var depth = 0
    for token in tokens {
      if token.text == "{" { depth += 1 }
      if token.text == "}" { depth -= 1 }
      if depth < 0 { return false }
    }
    return depth == 0
  }

  /// Restores the solution's version of each carried function that hasn't been edited since.
  ///
  /// - Returns: The carried steps in order, and the restored lines. Any remaining difference from
  ///   the solution is an edit that was made in this file.
  public func undoingCarry(
    sources: [CarrySource], solution reference: SourceFile, _ inherited: InheritedFile
  ) -> (steps: [String], lines: [String]) {
    guard hasBalancedBraces else { return ([], lines) }
    let solutionDeclarations = reference.declarations
    var (steps, result) = ([StepID](), lines)
    for function in declarations.reversed() where function.isMovable {
      let key = inherited.earlierKey(of: function)
      let source = sources.first { source in
        source.declarations.contains { $0.key == key && source.file.body($0) == body(function) }
      }
      guard let source else { continue }
      guard let original = solutionDeclarations.first(where: { $0.key == function.key }) else {
        // Remove a carried helper, along with the blank line that was inserted before it.
        let start = function.lines.lowerBound
        result.removeSubrange(
          (lines[start - 1].isEmpty ? start - 1 : start)...function.lines.upperBound)
        continue
      }
      if reference.body(original) != body(function), let step = source.step(forKey: key) {
        steps.append(step)
      }
      result.replaceSubrange(function.lines, with: reference.lines[original.lines])
    }
    return (steps.unique.sorted().map(\.description), result)
  }

  /// Returns the text after a declaration's name, with indentation and markers removed.
  private func body(_ declaration: Declaration) -> [String] {
    let bodyLines = lines[declaration.line - 1...declaration.lines.upperBound].withoutMarkers
    return [String(bodyLines[0].drop { $0 != "(" && $0 != ":" })]
      + bodyLines.dropFirst().map(\.trimmed)
  }
}

extension ArraySlice<String> {
  fileprivate var withoutMarkers: [String] {
    filter { !$0.trimmed.hasPrefix("// BEGIN ") && !$0.trimmed.hasPrefix("// END ") }
  }
}
