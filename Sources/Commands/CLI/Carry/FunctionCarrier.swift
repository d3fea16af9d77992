internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Copies a learner's functions from earlier chapters into a later chapter's files.
///
/// The later chapter starts out with the solution's functions. The carrier replaces each one with
/// the learner's version, matched by signature, and copies whatever that version needs. If a
/// function wouldn't compile in the later chapter, the carrier skips it and records why.
struct FunctionCarrier: Sendable {
  /// The reason why a function wasn't carried.
  enum SkipReason: Error, Hashable {
    case missing
    case unimplemented
    /// The later chapter reimplements a skeleton helper, but the learner's code never calls it.
    case bypassesHook(String)
    /// The function needs a declaration that can't be moved.
    case needsDeclaration(String, at: SourcePosition, text: String)
    /// The function needs a member that the learner added to a library type.
    case needsExtension(String, at: SourcePosition)
    /// The function needs a helper, but the later chapter already uses the helper's name.
    case nameConflict(String, at: SourcePosition)
    /// The function uses a member of the earlier skeleton that the later chapter doesn't have.
    case usesRemovedMember(String)
    /// The enclosing type's stored properties differ from the skeleton's.
    case redesignedType(String)
    /// The type's functions must be carried together, and another one of them was skipped.
    case incompleteType(String)
    /// The later chapter changes the function, so it's only copied with `--adapt`.
    case requiresAdapting
    /// The later chapter changes the function, and already has a version other than the solution's.
    case alreadyAdapted
    /// The function or a helper is declared twice, shares a line, or has a misplaced brace.
    case unclear(String, at: SourcePosition)
    /// Verification found that the function breaks the later chapter.
    case breaks(Regression)
  }

  struct Function: Sendable {
    let file: String
    let step: StepID
    let name: String
    /// The function's keys in its earlier chapter and in the later one.
    let earlierKey, key: String
    /// Why the function was skipped, or nil if it was carried.
    fileprivate(set) var skipReason: SkipReason?
    /// Whether the function was carried, and its code isn't the same as the solution's.
    fileprivate(set) var differsFromSolution: Bool = false
  }

  /// The later chapter's files by name, with the learner's functions in them.
  private(set) var files: [String: String]
  private(set) var functions: [Function] = []
  /// The names of the learner's helpers that were copied too.
  private(set) var helpers: [String] = []
  /// The properties and types that the carried functions need.
  private(set) var declarations: CarriedDeclarations = CarriedDeclarations()
  /// What was copied into each file that received any functions.
  private(set) var record: CarryRecord = CarryRecord()

  let sources: [Int: CarrySource]
  let chapter: Chapter
  let solutionSources: [String: SourceFile]
  let adaptedStep: StepID?
  /// The keys of the declarations in the whole solution, and in its `State.swift` alone.
  private let solutionKeys, solutionStateKeys: Set<String>
  /// The declarations in the later chapter's `State.swift` and added files.
  private let ownDeclarations: [Declaration]
  private let heldBack: [StepID: Regression]
  private let carriesDeclarations: Bool
  /// The helpers in the files processed so far.
  private var placedHelpers: [Declaration] = []

  /// - Parameters:
  ///   - learnerFiles: The learner's files by name, including those that they added, and
  ///     omitting missing and empty files.
  ///   - solutionFiles: The solution's files by name.
  ///   - sources: The learner's earlier chapters by number.
  ///   - adaptedStep: If given, carry only this step's functions that the later chapter changes.
  ///   - heldBack: The steps to skip, with what each one would break.
  ///   - carriesDeclarations: If false, skip the functions that need a property or a type.
  init(
    chapter: Chapter, learnerFiles: [String: String], solutionFiles: [String: String],
    sources: [Int: CarrySource], adaptedStep: StepID? = nil, heldBack: [StepID: Regression] = [:],
    carriesDeclarations: Bool = false
  ) {
    self.chapter = chapter
    self.heldBack = heldBack
    self.carriesDeclarations = carriesDeclarations
    (files, self.sources, self.adaptedStep) = (learnerFiles, sources, adaptedStep)
    self.solutionSources = solutionFiles.mapValues(SourceFile.init)
    let keys = self.solutionSources.mapValues { Set($0.declarations.map(\.key)) }
    solutionKeys = Set(keys.values.joined())
    solutionStateKeys = keys["State.swift"] ?? []
    let inherited = chapter.inheritedFiles
    let generated =
      inherited.map(\.name) + (carriesDeclarations ? [CarriedDeclarations.fileName] : [])
    let ownFiles = learnerFiles.filter { !generated.contains($0.key) }
    ownDeclarations = ownFiles.sorted { $0.key < $1.key }.flatMap {
      SourceFile($0.value).declarations
    }
    // Process Changed.swift last. It isn't regenerated, so shared helpers belong in other files.
    for file in inherited.filter(\.origins.isEmpty) + inherited.filter({ !$0.origins.isEmpty }) {
      if files[file.name] == nil { files[file.name] = solutionFiles[file.name] }
      if adaptedStep == nil || !file.origins.isEmpty {
        carry(into: file)
      } else {
        recordHelpers(SourceFile(files[file.name] ?? ""))
      }
    }
  }

  /// A function to replace, and its replacement.
  private struct Move {
    let target: Declaration
    let source: CarrySource
    let function: Declaration
    let helpers: [Declaration]
  }

  private mutating func carry(into inherited: InheritedFile) {
    let name = inherited.name
    guard let reference = solutionSources[name] else { return }
    // If this chapter changes the file's functions, edit in place to keep the learner's changes.
    let file = inherited.origins.isEmpty ? reference : SourceFile(files[name] ?? "")
    let originals = reference.declarations
    var results: [(target: Declaration, outcome: Function, move: Move?)] = []
    for target in file.declarations {
      let (origin, key) = (inherited.origin(of: target), inherited.earlierKey(of: target))
      guard let source = (origin?.step.chapter ?? inherited.chapter).flatMap({ sources[$0] }),
        let step = source.step(forKey: key), adaptedStep == nil || origin?.needsAdapting == true,
        step == adaptedStep ?? step, let original = originals.first(where: { $0.key == target.key })
      else { continue }
      var outcome = Function(
        file: name, step: step, name: source.name(forKey: key), earlierKey: key, key: target.key)
      var move: Move?
      do throws(SkipReason) {
        let needsAdapting = origin?.needsAdapting == true && adaptedStep == nil
        let function = try source.function(key)
        if needsAdapting {
          throw target.code == original.code ? .requiresAdapting : .alreadyAdapted
        }
        let helpers = try helpers(of: function, original: original, source: source, inherited)
        if let regression = heldBack[step] { throw .breaks(regression) }
        move = Move(target: target, source: source, function: function, helpers: helpers)
        outcome.differsFromSolution = function.definition != original.definition
      } catch {
        outcome.skipReason = error
      }
      results.append((target, outcome, move))
    }
    // A state machine's functions share a format or an invariant, so carry all or none of them.
    let blockedTypes = Set(
      results.filter { $0.outcome.skipReason != nil }.compactMap(\.target.owner))
    for index in results.indices where results[index].outcome.skipReason == nil {
      guard let type = results[index].target.owner, type != "State", blockedTypes.contains(type)
      else { continue }
      (results[index].outcome.skipReason, results[index].move) = (.incompleteType(type), nil)
    }
    functions += results.map(\.outcome)
    let moves = results.compactMap(\.move)
    if !moves.isEmpty {
      let text = applying(moves, to: file, inherited)
      files[name] = text
      let copies = moves.flatMap {
        [($0.target.key, $0.function)] + $0.helpers.filter(\.isMovable).map { ($0.key, $0) }
      }
      // An adapted function is meant to differ from its source.
      if adaptedStep == nil { record.files[name] = CarryRecord.File(text: text, copies: copies) }
    }
    recordHelpers(SourceFile(files[name] ?? ""))
  }

  private mutating func recordHelpers(_ file: SourceFile) {
    placedHelpers += file.declarations.filter { !solutionKeys.contains($0.key) }
  }

  /// Returns the learner's own declarations that have to be copied with a function.
  private func helpers(
    of function: Declaration, original: Declaration, source: CarrySource,
    _ inherited: InheritedFile
  ) throws(SkipReason) -> [Declaration] {
    if let type = function.owner, type != "State", !source.keepsLayout(of: type) {
      throw .redesignedType(type)
    }
    let visible = source.additions.filter { [nil, function.owner, "State"].contains($0.owner) }
    let hooks = source.skeleton.filter {
      $0.isMovable && solutionStateKeys.contains($0.key) && source.step(forKey: $0.key) == nil
    }
    var uncalledHooks = adaptedStep == nil ? hooks.used(in: original.tokens) : []
    var (helpers, pending) = ([Declaration](), [function])
    var visited: Set<Token> = []
    while let next = pending.popLast() {
      if let name = inherited.missingNames.first(where: next.code.contains) {
        throw .usesRemovedMember(name)
      }
      for member in source.extensionMembers(usedIn: next.tokens) {
        guard let existing = ownDeclarations.matching(member).first else {
          guard carriesDeclarations else {
            throw .needsExtension(member.title, at: source.position(of: member))
          }
          let blocks = source.extensions(of: member.owner).filter { block in
            block.members.contains { $0.firstToken == member.firstToken }
              && visited.insert(block.firstToken).inserted
          }
          helpers += blocks
          pending += blocks
          continue
        }
        guard existing.code == member.code else {
          throw .nameConflict(member.title, at: source.position(of: member))
        }
      }
      let called = uncalledHooks.used(in: next.tokens).map(\.key)
      uncalledHooks.removeAll { called.contains($0.key) }
      for helper in visible.used(in: next.tokens)
      where visited.insert(helper.firstToken).inserted {
        guard
          helper.owner == function.owner || helper.owner == nil
            || function.owner == "PersistingNetwork"
        else { continue }
        let isCopied = try needsCopy(helper, in: source)
        let parts = [helper] + (helper.isMovable ? [] : source.extensions(of: helper.qualifiedName))
        if isCopied { helpers += parts }
        // A property that's already there may have a carried type, which has to be kept up to date.
        let mayUseCarriedType =
          helper.isStoredProperty && files[CarriedDeclarations.fileName] != nil
        if isCopied || helper.isMovable || mayUseCarriedType { pending += parts }
      }
    }
    if let hook = uncalledHooks.first { throw .bypassesHook(hook.title) }
    return helpers
  }

  /// Returns whether the later chapter lacks the helper. Throws if the helper can't be copied.
  private func needsCopy(_ helper: Declaration, in source: CarrySource) throws(SkipReason) -> Bool {
    if helper.isMovable || helper.owner == nil, solutionKeys.contains(helper.key) {
      throw .nameConflict(helper.title, at: source.position(of: helper))
    }
    if helper.isMovable, source.additions.matching(helper).count > 1 {
      throw .unclear(helper.title, at: source.position(of: helper))
    }
    let namesakes = (ownDeclarations + placedHelpers).matching(helper)
    if let existing = namesakes.first(where: { !$0.isPrivate || !helper.isPrivate }) {
      // A stored property that differs is reported, but the later chapter may need it to differ.
      if existing.isStoredProperty, helper.isStoredProperty { return false }
      guard !existing.isPrivate, existing.code == helper.code else {
        throw .nameConflict(helper.title, at: source.position(of: helper))
      }
      return false
    }
    if declarations.conflicts(with: helper) {
      throw .nameConflict(helper.title, at: source.position(of: helper))
    }
    let canCarry = carriesDeclarations && CarriedDeclarations.canCarry(helper, from: source)
    guard helper.isMovable || canCarry else {
      // The declaration will be in a different file from the function that uses it.
      let text = source.file.lines[helper.line - 1].trimmed.replacing(
        /\b(?:file)?private(?:\(set\))?\s/, with: "")
      throw .needsDeclaration(helper.title, at: source.position(of: helper), text: text)
    }
    return true
  }

  /// Returns the file's text with the functions replaced, and their helpers and imports added.
  private mutating func applying(
    _ moves: [Move], to file: SourceFile, _ inherited: InheritedFile
  ) -> String {
    var lines = file.lines.map { [$0] }
    func replace(_ range: ClosedRange<Int>, with newLines: [String]) {
      for index in range { lines[index] = [] }
      lines[range.lowerBound] = newLines
    }
    for move in moves {
      let (target, function) = (move.target, move.function)
      var newLines = move.source.lines(of: function)
      // Other files and the graders call the function, whatever access it had in its own chapter.
      if function.isPrivate || target.has("public") && !function.has("public") {
        let index = function.line - 1 - function.lines.lowerBound
        newLines[index].replace(
          /\b(?:private|fileprivate|internal)\s/, with: "", maxReplacements: 1)
        if target.has("public") {
          newLines[index].replace(
            function.keyword, with: "public \(function.keyword)", maxReplacements: 1)
        }
      }
      guard !inherited.origins.isEmpty else {
        replace(target.lines, with: newLines)
        continue
      }
      // Keep this chapter's comment, which says what to change.
      newLines.removeFirst(function.line - 1 - function.lines.lowerBound)
      newLines[0] = newLines[0].replacing("func \(function.name)", with: "func \(target.name)")
      replace(target.line - 1...target.lines.upperBound, with: newLines)
    }
    let existing = file.declarations
    var seen: Set<[String]> = []
    let needed = moves.flatMap { move in move.helpers.map { (helper: $0, move: move) } }
    for (helper, move) in needed.sorted(by: { $0.helper.line < $1.helper.line })
    where seen.insert([helper.key] + helper.code).inserted {
      helpers += helper.keyword == "extension" ? helper.members.map(\.title) : [helper.title]
      guard helper.isMovable else {
        declarations.add(helper, from: move.source)
        continue
      }
      let newLines = move.source.lines(of: helper)
      let siblings = existing.filter { $0.owner == helper.owner }
      let lastInBlock = siblings.last { $0.ownerBraceIndex == move.target.ownerBraceIndex }
      if let old = existing.first(where: { $0.key == helper.key }) {
        replace(old.lines, with: newLines)
      } else if let last = lastInBlock ?? siblings.last {
        lines[last.lines.upperBound] += [""] + newLines
      }
    }
    let imports = moves.flatMap { move in
      move.source.file.imports.filter { !file.imports.map(\.name).contains($0.name) }
        .map { move.source.file.lines[$0.line - 1].trimmed }
    }.unique
    return (imports + lines.joined()).joined(separator: "\n")
  }
}
