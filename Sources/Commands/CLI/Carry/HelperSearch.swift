internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// One of the learner's own declarations that a carried function needs.
struct Helper: Sendable {
  let declaration: Declaration
  let source: CarrySource
  /// Whether code in another file will use it, so that it can't stay private.
  var isShared: Bool

  /// Whether it belongs beside the function, as a member of one of the skeleton's types.
  var isSibling: Bool {
    !declaration.isStoredProperty && source.skeleton.contains { $0.owner == declaration.owner }
      && declaration.owner != nil
  }

  var lines: [String] { source.file.copy(of: declaration, isShared ? .visible : .none) }

  func isSame(as other: Helper) -> Bool {
    source.names === other.source.names && declaration.firstToken == other.declaration.firstToken
  }
}

/// Finds everything of the learner's that has to be copied along with a function.
struct HelperSearch {
  typealias SkipReason = FunctionCarrier.SkipReason

  /// The function's chapter, followed by the earlier ones, whose code may have been carried there.
  let sources: [CarrySource]
  /// The keys of the declarations in the later chapter's solution.
  let solutionKeys: Set<String>
  /// What the later chapter has besides its solution's declarations, including its extensions.
  let existing: [Declaration]
  /// Whether the later chapter can be given properties and types, or only siblings.
  let carriesDeclarations: Bool

  /// Returns the declarations to copy, and all of the code that the function uses.
  func helpers(of function: Declaration) throws(SkipReason)
    -> (copies: [Helper], used: [Declaration])
  {
    // Nothing has to name a conformance in order to use it.
    let found: [Helper] = dependencies(
      of: function, adding: carriesDeclarations ? conformances(of: sources[0]) : [])
    var copies: [Helper] = []
    for helper in found.dropFirst() {
      try requireAccess(to: helper.declaration, by: found)
      if try needsCopy(helper) { copies.append(helper) }
    }
    return (copies, found.map(\.declaration))
  }

  /// Returns the function, followed by all of the learner's declarations that it uses.
  func dependencies(of function: Declaration, adding roots: [Helper] = []) -> [Helper] {
    var found: [Helper] =
      [Helper(declaration: function, source: sources[0], isShared: false)] + roots
    var next: Int = 0
    while next < found.count {
      let user: Helper = found[next]
      next += 1
      for var helper in candidates(for: user, owner: function.owner) {
        let declaration: Declaration = helper.declaration
        helper.isShared = !user.isSibling || !helper.isSibling || declaration.isTypeName
        if let index = found.firstIndex(where: { $0.isSame(as: helper) }) {
          found[index].isShared = found[index].isShared || helper.isShared
        } else if isNeeded(helper, by: user) {
          found += [helper] + extensions(of: helper)
        }
      }
    }
    return found
  }

  /// Throws if the later chapter has its own version of a property, which the copies couldn't use.
  private func requireAccess(to property: Declaration, by users: [Helper]) throws(SkipReason) {
    guard property.isStoredProperty, property.owner == "State",
      let namesake = existing.matching(property).first(where: \.isStoredProperty),
      let level = namesake.modifiers.first(where: { ["private", "fileprivate"].contains($0.text) })
    else { return }
    if namesake.isPrivate { throw .isPrivate(property.name, modifier: level.text) }
    let isWritten: Bool = users.contains {
      $0.source.names.usage(in: $0.declaration, at: "").writtenNames.contains(property.name)
    }
    if isWritten { throw .isPrivate(property.name, modifier: "\(level.text)(set)") }
  }

  /// Returns the learner's declarations whose names appear in some code.
  private func candidates(for user: Helper, owner: String?) -> [Helper] {
    let code: [String] = user.declaration.tokens.dropFirst(2).map(\.text)
    var mentioned: [Helper] = []
    for source in sources {
      for addition in source.additions where addition.isMentioned(in: code) {
        // The function's own chapter may have given the name to something that it provides.
        if sources[0].skeleton.contains(where: { $0.key == addition.key }) { continue }
        guard let unit = source.unit(containing: addition, forMembersOf: owner) else { continue }
        mentioned.append(Helper(declaration: unit, source: source, isShared: true))
      }
    }
    // A name means the nearest chapter's declaration, and a copy stands for its original.
    return mentioned.filter { helper in
      let versions: [Helper] = mentioned.filter { $0.declaration.key == helper.declaration.key }
      let best: Helper = versions.first { !$0.source.isCopy($0.declaration) } ?? versions[0]
      return best.source.names === helper.source.names
    }
  }

  /// Returns whether a name that's mentioned really refers to a declaration.
  ///
  /// Tokens can't always tell. A doubtful declaration is copied, unless that would be a problem.
  private func isNeeded(_ helper: Helper, by user: Helper) -> Bool {
    let declaration: Declaration = helper.declaration
    if user.source.names.usage(in: user.declaration, at: "").refers(to: declaration) { return true }
    let isPlausible: Bool =
      !declaration.isStoredProperty || declaration.boundNames.count > 1
      || ![declaration].used(in: user.declaration.tokens).isEmpty
    return isPlausible && (try? needsCopy(helper)) != nil
  }

  private func extensions(of helper: Helper) -> [Helper] {
    guard helper.declaration.isTypeName, helper.declaration.keyword != "extension" else {
      return []
    }
    let name: String = helper.declaration.qualifiedName
    return helper.source.file.outline
      .filter { $0.keyword == "extension" && ($0.name == name || $0.name.hasPrefix(name + ".")) }
      .map { Helper(declaration: $0, source: helper.source, isShared: true) }
  }

  /// Returns the extensions that make a library type conform to a protocol.
  private func conformances(of source: CarrySource) -> [Helper] {
    source.file.outline.filter { block in
      block.addsConformance && source.isLibraryType(block.name) && block.firstToken.isActive
        && !existing.contains { $0.keyword == "extension" && $0.header == block.header }
    }.map { Helper(declaration: $0, source: source, isShared: true) }
  }

  /// Returns whether the later chapter lacks the helper. Throws if the helper can't be copied.
  private func needsCopy(_ helper: Helper) throws(SkipReason) -> Bool {
    let declaration: Declaration = helper.declaration
    let position: SourcePosition = helper.source.position(of: declaration)
    let code: [String] = declaration.codeWithoutAccessLevels
    guard declaration.keyword != "extension" else {
      if existing.contains(where: { $0.codeWithoutAccessLevels == code }) { return false }
      guard carriesDeclarations else {
        throw .needsCompilingChapter(declaration.name, at: position)
      }
      return true
    }
    let isProperty: Bool = declaration.isStoredProperty && declaration.owner == "State"
    if !isProperty, solutionKeys.contains(declaration.key) {
      throw .nameConflict(declaration.title, at: position)
    }
    if helper.isSibling, helper.source.additions.matching(declaration).count > 1 {
      throw .unclear(declaration.title, at: position)
    }
    let staysPrivate: Bool = declaration.isPrivate && !helper.isShared
    let namesakes: [Declaration] = existing.matching(declaration)
    if let namesake = namesakes.first(where: { !$0.isPrivate || !staysPrivate }) {
      // A stored property that differs is reported, but the later chapter may need it to differ.
      if namesake.isStoredProperty, isProperty { return false }
      guard !namesake.isPrivate, namesake.codeWithoutAccessLevels == code else {
        throw .nameConflict(declaration.title, at: position)
      }
      return false
    }
    if helper.isSibling || carriesDeclarations && declaration.needsNoInitializer { return true }
    guard carriesDeclarations else { throw .needsCompilingChapter(declaration.title, at: position) }
    let line: String? = helper.lines.first { !$0.trimmed.hasPrefix("//") }
    let users: [Declaration] = helper.source.changedDeclarations.filter {
      $0.tokens.contains { $0.text == declaration.name }
    }
    throw .needsInitializer(
      FunctionCarrier.UninitializedProperty(
        name: declaration.title, position: position, text: line?.trimmed ?? "",
        users: (["init"] + users.map(\.name)).unique))
  }
}

extension CarrySource {
  /// Returns whether a type is declared neither by the learner nor by the skeleton.
  fileprivate func isLibraryType(_ name: String) -> Bool {
    !declarations.contains { $0.isTypeName && $0.qualifiedName == name }
      && !skeleton.contains { $0.owner == name }
  }

  /// Returns what has to be copied to get a declaration, or nil if it comes with its own type.
  ///
  /// - Parameter owner: The type whose function is being carried.
  fileprivate func unit(containing addition: Declaration, forMembersOf owner: String?)
    -> Declaration?
  {
    guard let type = addition.owner, type != owner else { return addition }
    // The network is the only other type that calls into the actor.
    if type == "State" { return owner == "PersistingNetwork" ? addition : nil }
    guard isLibraryType(type) else { return nil }
    return file.block(containing: addition)?.addsConformance == true ? nil : addition
  }
}

extension SourceFile {
  /// Returns the top-level type or extension that has this member.
  func block(containing member: Declaration) -> Declaration? {
    outline.first { $0.members.contains { $0.firstToken == member.firstToken } }
  }
}

extension Declaration {
  /// The code before the opening brace.
  var header: [String] { Array(code.prefix { $0 != "{" }) }
  var isTypeName: Bool { isType || keyword == "typealias" || keyword == "protocol" }
  var addsConformance: Bool {
    keyword == "extension" && header.prefix { $0 != "where" }.contains(":")
  }

  /// Whether it works without the initializer of its own chapter's `State`.
  fileprivate var needsNoInitializer: Bool {
    guard isStoredProperty, owner != nil, !has("static") else { return true }
    let isOptional: Bool = keyword == "var" && ["?", "!"].contains(header.last)
    return owner == "State" && (header.contains("=") || isOptional)
  }
}
