internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// The carried declarations that don't go beside the functions that need them.
///
/// Stored properties go in a `CarriedBlock` of the later `State.swift`, and the rest in a file of
/// their own. Both are regenerated each time. An old copy stays only if the chapter still uses it.
struct CarriedDeclarations: Sendable {
  private struct Item: Sendable {
    let declaration: Declaration
    let file: SourceFile
    /// Whether that file is in an earlier chapter, so that this isn't an old copy.
    let isFresh: Bool

    var lines: [String] { file.copy(of: declaration, .visible) }
    var isProperty: Bool { declaration.owner == "State" && declaration.isStoredProperty }
  }

  private var items: [Item] = []

  var declarations: [Declaration] { items.map(\.declaration) }
  /// The names of the old copies that stay because the later chapter uses them.
  var keptNames: [String] {
    items.filter { !$0.isFresh && $0.declaration.keyword != "extension" }.map(\.declaration.title)
  }

  mutating func add(_ helper: Helper) {
    items.append(Item(declaration: helper.declaration, file: helper.source.file, isFresh: true))
  }

  /// Keeps the old copies that the later chapter would otherwise be missing.
  ///
  /// - Parameters:
  ///   - old: What was carried before, with the file that each declaration is in.
  ///   - files: The later chapter's new code, apart from these declarations.
  ///   - provided: The workbook's own code, which never needs anything of the learner's.
  mutating func keep(
    _ old: [(Declaration, SourceFile)], usedBy files: [String: SourceFile], provided: [SourceFile]
  ) {
    guard !old.isEmpty else { return }
    let present: [Declaration] =
      files.values.flatMap { $0.declarations + $0.outline } + declarations
      + declarations.flatMap(\.members)
    let keys: Set<String> = Set(present.filter { $0.keyword != "extension" }.map(\.key))
    var unused: [Item] = old.filter { !keys.contains($0.0.key) || $0.0.keyword == "extension" }
      .map { Item(declaration: $0, file: $1, isFresh: false) }
    let oldTypes: [Declaration] = old.map(\.0).filter { $0.isTypeName && $0.keyword != "extension" }
    var users: [Declaration] = Self.learnerCode(in: files, provided: provided) + declarations
    func keep(where isKept: (Declaration) -> Bool) {
      let kept: [Item] = unused.filter { isKept($0.declaration) }
      unused.removeAll { isKept($0.declaration) }
      items += kept
      users += kept.map(\.declaration)
    }
    let isEdited: Bool = !users.isEmpty
    // Tokens can't show whether a library type's conformance to a library protocol is used.
    keep { block in
      isEdited && block.addsConformance && !present.contains { $0.header == block.header }
        && !oldTypes.contains { block.header.contains($0.name) }
    }
    while !unused.isEmpty, let user = users.popLast() {
      let isKeptType: Bool =
        oldTypes.contains { $0.tokens == user.tokens } && !keys.contains(user.key)
      keep { old in
        guard old.keyword == "extension" else { return Self.isUsed(old, by: user, among: present) }
        // Only a protocol's members can be used without naming it.
        let extendsProtocol: Bool = oldTypes.contains {
          $0.keyword == "protocol" && $0.name == old.name && !keys.contains($0.key)
        }
        return isKeptType && old.header.contains(user.name)
          || extendsProtocol && old.members.contains { $0.isMentioned(in: user.code) }
      }
    }
    // Keep them in their old order, so that the next run changes nothing.
    let order: [ArraySlice<Token>] = old.map(\.0.tokens)
    func rank(_ item: Item) -> Int {
      item.isFresh ? -1 : order.firstIndex(of: item.declaration.tokens) ?? 0
    }
    items.sort { rank($0) < rank($1) }
  }

  /// Returns the top-level declarations and members that aren't the workbook's own.
  private static func learnerCode(in files: [String: SourceFile], provided: [SourceFile])
    -> [Declaration]
  {
    let blocks: [Declaration] = provided.flatMap(\.outline)
    let headers: Set<[String]> = Set(blocks.filter(\.isType).map(\.header))
    let known: Set<[String]> = Set((blocks + blocks.flatMap(\.members)).map(\.code))
    return files.values.flatMap(\.outline).filter { $0.keyword != "import" }
      .flatMap { headers.contains($0.header) ? $0.members : [$0] }
      .filter { !known.contains($0.code) }
  }

  private static func isUsed(
    _ old: Declaration, by user: Declaration, among present: [Declaration]
  ) -> Bool {
    // A function can share its name with a property, as `log(_:)` does with `log`.
    if old.keyword == "func", present.contains(where: { $0.name == old.name && !$0.isFunction }) {
      return zip(user.tokens, user.tokens.dropFirst())
        .contains { $0.text == old.name && $1.text == "(" && $0.line == $1.line }
    }
    guard old.owner == "State", old.isStoredProperty, old.boundNames.count == 1 else {
      return old.isMentioned(in: user.tokens.map(\.text))
    }
    return ![old].used(in: user.tokens).isEmpty
  }

  /// Returns the later chapter with these declarations in place of any earlier ones.
  func applied(to submission: Submission) -> Submission {
    var result: Submission = submission
    let chapter: Chapter = submission.chapter
    let properties: [Item] = items.filter(\.isProperty)
    if let file = submission.text(at: chapter.statePath).map(SourceFile.init) {
      let text: String = CarriedBlock(in: file).text(withProperties: properties.flatMap(\.lines))
      let imports: [String] = properties.flatMap { $0.file.importLines(missingFrom: file) }.unique
      result.setText((imports + [text]).joined(separator: "\n"), at: chapter.statePath)
    }
    let others: [Item] = items.filter { !$0.isProperty }
    if others.isEmpty {
      result.files[chapter.carriedTypesPath] = nil
    } else {
      let imports: [String] = others.flatMap { $0.file.importLines(missingFrom: SourceFile("")) }
      let parts: [[String]] =
        [imports.unique.sorted(), [CarriedBlock.typesHeader]] + others.map(Self.topLevelLines)
      let text: String = parts.joined(separator: [""]).joined(separator: "\n")
      result.setText(text + "\n", at: chapter.carriedTypesPath)
    }
    return result
  }

  /// Removes the imports that came with carried properties, if the rest is still the skeleton.
  ///
  /// Otherwise they stay, because the learner's own code may have come to rely on them.
  static func removingImports(from submission: Submission, skeleton: String) -> Submission {
    let path: String = submission.chapter.statePath
    let lines: [String] = SourceFile(submission.text(at: path) ?? "").lines
    let rest: ArraySlice<String> = lines.drop { $0.contains("import ") }
    var result: Submission = submission
    if rest.joined(separator: "\n") == skeleton { result.setText(skeleton, at: path) }
    return result
  }

  private static func topLevelLines(of item: Item) -> [String] {
    guard let owner = item.declaration.owner else { return item.lines }
    let block: Declaration? = item.file.block(containing: item.declaration)
    let clause: [Token] =
      block?.keyword == "extension" ? Array(block?.tokens.prefix { $0.text != "{" } ?? []) : []
    guard let first = clause.first, let last = clause.last else {
      return ["extension \(owner) {"] + item.lines + ["}"]
    }
    let bytes = Array(item.file.text.utf8)[first.bytes.lowerBound..<last.bytes.upperBound]
    return [String(decoding: bytes, as: UTF8.self) + " {"] + item.lines + ["}"]
  }

  /// Returns the record of what was copied into each of the two files, by file name.
  func records(in result: Submission) -> [String: CarryRecord.File] {
    var records: [String: CarryRecord.File] = [:]
    for path in [result.chapter.statePath, result.chapter.carriedTypesPath] {
      let isBlock: Bool = path == result.chapter.statePath
      let copies = items.filter { $0.isFresh && $0.isProperty == isBlock }
        .flatMap(\.declaration.parts).map { ($0.key, $0) }
      guard !copies.isEmpty, let text = result.text(at: path) else { continue }
      records[String(path.fileName)] = CarryRecord.File(text: text, copies: copies)
    }
    return records
  }
}

extension Chapter {
  var carriedTypesPath: String { "Chapters/\(folder)/\(CarriedBlock.typesFileName)" }
}
