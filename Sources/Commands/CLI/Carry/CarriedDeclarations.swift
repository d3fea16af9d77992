internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// The learner's declarations that carried functions need, but that can't go in an extension.
///
/// Stored properties are added to the later `State.swift`. Types, global functions and extensions
/// of library types get a file of their own. Nothing is ever removed, since later code may use it.
struct CarriedDeclarations: Sendable {
  static let fileName: String = "CarriedTypes.swift"

  private typealias Item = (declaration: Declaration, lines: [String], imports: [String])

  private static let header: String =
    "// `carry` copies these from your earlier chapters, so make any changes there.\n"

  private var properties: [Item] = []
  private var globals: [Item] = []

  var isEmpty: Bool { properties.isEmpty && globals.isEmpty }

  /// Returns whether a declaration would work unchanged in a later chapter.
  static func canCarry(_ declaration: Declaration, from source: CarrySource) -> Bool {
    let alone = SourceFile(source.lines(of: declaration).joined(separator: "\n"))
    guard alone.problem == nil, alone.outline.count == 1 else { return false }
    guard declaration.owner != nil else { return true }
    // The later chapter's initializer wouldn't set a property that has no initial value.
    let head = declaration.code.prefix { $0 != "{" }
    return declaration.owner == "State" && declaration.isStoredProperty
      && (head.contains("=") || declaration.keyword == "var" && head.last?.hasSuffix("?") == true)
  }

  /// Returns whether another version of the declaration has already been added.
  func conflicts(with declaration: Declaration) -> Bool {
    declaration.keyword != "extension"
      && globals.contains {
        Self.isSame($0.declaration, declaration) && $0.declaration.code != declaration.code
      }
  }

  mutating func add(_ declaration: Declaration, from source: CarrySource) {
    guard !(properties + globals).contains(where: { Self.isSame($0.declaration, declaration) })
    else { return }
    var lines = source.lines(of: declaration)
    // The functions that use the declaration are now in another file.
    let keywordLine = declaration.line - 1 - declaration.lines.lowerBound
    lines[keywordLine].replace(/\b(?:file)?private(?:\(set\))?\s/, with: "")
    let imports = source.file.imports.map { source.file.lines[$0.line - 1].trimmed }
    let item = (declaration, lines.map { $0.replacing(/\bfileprivate\s/, with: "") }, imports)
    if declaration.owner == nil { globals.append(item) } else { properties.append(item) }
  }

  /// Returns the later chapter with the declarations added.
  func applied(to submission: Submission) -> Submission {
    var result = submission
    let chapter = submission.chapter
    if !properties.isEmpty, let text = submission.text(at: chapter.statePath) {
      result.setText(addingProperties(to: SourceFile(text)), at: chapter.statePath)
    }
    if !globals.isEmpty {
      let path = "Chapters/\(chapter.folder)/\(Self.fileName)"
      let file = SourceFile(submission.text(at: path) ?? Self.header)
      result.setText(addingGlobals(to: file), at: path)
    }
    return result
  }

  private func addingProperties(to file: SourceFile) -> String {
    guard let last = file.declarations.last(where: { $0.owner == "State" && $0.isStoredProperty })
    else { return file.text }
    var lines = file.lines
    lines.insert(contentsOf: [""] + properties.flatMap(\.lines), at: last.lines.upperBound + 1)
    return (Self.imports(of: properties, missingFrom: file) + lines).joined(separator: "\n")
  }

  private func addingGlobals(to file: SourceFile) -> String {
    var lines = file.lines.map { [$0] }
    var added: [String] = []
    for item in globals {
      if let old = file.outline.first(where: { Self.isSame($0, item.declaration) }) {
        for index in old.lines { lines[index] = [] }
        lines[old.lines.lowerBound] = item.lines
      } else {
        added += item.lines + [""]
      }
    }
    let imports = Self.imports(of: globals, missingFrom: file)
    let gap = file.imports.isEmpty && !imports.isEmpty ? [""] : []
    return (imports + gap + lines.joined() + added).joined(separator: "\n")
  }

  private static func imports(of items: [Item], missingFrom file: SourceFile) -> [String] {
    let present = file.imports.map { file.lines[$0.line - 1].trimmed }
    return items.flatMap(\.imports).unique.filter { !present.contains($0) }
  }

  /// Returns whether two declarations are versions of each other. Extensions must share a member.
  private static func isSame(_ first: Declaration, _ second: Declaration) -> Bool {
    guard first.key == second.key else { return false }
    guard first.keyword == "extension" || second.keyword == "extension" else { return true }
    return first.code == second.code
      || first.keyword == second.keyword
        && !Set(first.members.map(\.key)).isDisjoint(with: second.members.map(\.key))
  }
}
