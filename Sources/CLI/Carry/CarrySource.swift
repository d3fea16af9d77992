internal import Grading
internal import Platform
internal import SwiftSource

/// A learner's code from an earlier chapter, as a source of functions to carry.
struct CarrySource: Sendable {
  /// `State.swift` and the files that the learner added, one after another.
  let file: SourceFile
  let declarations: [Declaration]
  /// The declarations in that chapter's skeleton.
  let skeleton: [Declaration]
  /// The declarations that the learner added.
  let additions: [Declaration]
  /// Whether the code was renamed from the legacy edition.
  private let isLegacy: Bool
  private let skeletonLines: [String]
  /// The original position of each line in `file`.
  private let positions: [SourcePosition]

  /// - Parameter files: Files that have no `SourceProblem`.
  init(_ files: [(path: String, text: String)], skeleton: String, isLegacy: Bool = false) {
    self.isLegacy = isLegacy
    let parts = files.map { SourceFile($0.text).lines }
    file = SourceFile(parts.joined().joined(separator: "\n"))
    positions = zip(files, parts).flatMap { file, lines in
      lines.indices.map { SourcePosition(file: file.path, line: $0 + 1) }
    }
    declarations = file.declarations
    let skeleton = SourceFile(skeleton)
    (self.skeleton, skeletonLines) = (skeleton.declarations, skeleton.lines)
    let provided = Set(skeleton.declarations.flatMap(declarations.matching).map(\.firstToken))
    additions = declarations.filter { !provided.contains($0.firstToken) }
  }

  /// Returns the step in which the learner writes a function, or nil if the skeleton provides it.
  func step(forKey key: String) -> StepID? {
    let function = skeleton.first { $0.key == key }
    guard let function, function.isFunction else { return nil }
    let todo = skeletonLines[function.lines].joined().split(separator: "// TODO: ").dropFirst()
      .first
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
    let ownTypes = Set(declarations.filter(\.isType).map(\.qualifiedName))
    let members = Set(zip(tokens, tokens.dropFirst()).filter { $0.0.text == "." }.map(\.1.text))
    return additions.filter { addition in
      guard let owner = addition.owner, members.contains(addition.name) else { return false }
      return !ownTypes.contains(owner) && !skeleton.contains { $0.owner == owner }
    }
  }

  /// Returns the learner's version of a function.
  func function(_ key: String) throws(FunctionCarrier.SkipReason) -> Declaration {
    let candidates = skeleton.first { $0.key == key }.map(declarations.matching) ?? []
    guard let found = candidates.first else { throw .missing }
    guard candidates.count == 1, found.isMovable, file.lineWithMisplacedBrace(in: found) == nil
    else {
      throw .unclear(found.title, at: position(of: found))
    }
    let isPlaceholder =
      skeleton.matching(found).first?.function?.tokens.code == found.function?.tokens.code
    guard !found.isUnimplemented, !isPlaceholder else { throw .unimplemented }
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
    file.lines[declaration.lines.lowerBound..<declaration.line]
      + file.lines[declaration.line..<declaration.lines.upperBound + 1].withoutMarkers
  }

  /// The skeleton's properties, initializers, and provided functions that the learner has changed.
  var changedDeclarations: [Declaration] {
    skeleton.filter { !$0.isType && step(forKey: $0.key) == nil }.flatMap { original in
      declarations.matching(original).filter {
        // The legacy skeletons had other function bodies, and several properties on a line.
        $0.code != original.code && !(isLegacy && ($0.isFunction || $0.code.contains(",")))
      }
    }
  }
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

extension ArraySlice<String> {
  var withoutMarkers: [String] {
    filter { !$0.trimmed.hasPrefix("// BEGIN ") && !$0.trimmed.hasPrefix("// END ") }
  }
}
