package import SwiftSource
internal import Synchronization

/// Works out what the declarations in some files refer to, and remembers the answers.
package final class NameIndex: Sendable {
  private let files: [String: SourceFile]
  /// The declarations that aren't local, by name.
  fileprivate let declarations: [String: [Declaration]]
  private let scopes: Mutex<[String: LocalScopes]> = Mutex([:])
  private let usages: Mutex<[String: NameUsage]> = Mutex([:])

  package init(_ files: [String: SourceFile]) {
    self.files = files
    declarations = Dictionary(grouping: files.values.flatMap(\.declarations), by: \.name)
  }

  package func usage(in declaration: Declaration, at path: String) -> NameUsage {
    let key: String = "\(declaration.tokens.startIndex) \(path)"
    if let known = usages.withLock({ $0[key] }) { return known }
    let locals: LocalScopes = scopes.withLock { scopes in
      if let known = scopes[path] { return known }
      let new: LocalScopes = LocalScopes(files[path] ?? SourceFile(""))
      scopes[path] = new
      return new
    }
    let usage: NameUsage = NameUsage(in: declaration, locals: locals, index: self)
    usages.withLock { $0[key] = usage }
    return usage
  }
}

/// The names that a declaration mentions and assigns to, as far as its tokens show.
///
/// Parameters, local variables and argument labels don't count.
package struct NameUsage: Sendable {
  private static let mutatingMethods: [String] = [
    "append", "insert", "remove", "update", "form", "subtract", "pop", "toggle", "merge",
    "truncate",
  ]

  /// The names of the enclosing types.
  private let owners: [String]
  private let declarations: [String: [Declaration]]
  /// The names that stand alone or follow `self`.
  private var ownNames: Set<String> = []
  /// The members of other values, such as `release` in `account.release()`. For each use, there
  /// are the words that declare the value, or nil if it could have any type.
  private var foreignNames: [String: [[String]?]] = [:]
  /// The first argument label of each use of a name: "" if it's called without arguments, and nil
  /// if the tokens don't tell.
  private var firstLabels: [String: Set<String?>] = [:]
  package private(set) var writtenNames: Set<String> = []

  fileprivate init(in declaration: Declaration, locals words: LocalScopes, index names: NameIndex) {
    owners = declaration.qualifiedName.split(separator: ".").map(String.init)
    declarations = names.declarations
    let end: Int = declaration.tokens.endIndex
    let start: Int = declaration.function?.tokens.startIndex ?? end
    for index in declaration.tokens.indices.dropFirst(2) where words.isWord(index) {
      let word: String = words[index]
      // The last dot of a range operator doesn't introduce a member.
      if words[index - 1] == ".", words[index - 2] != "." {
        let base: Int = words[index - 2] == "?" ? index - 3 : index - 2
        let isActor: Bool =
          owners.first == "State" && ["State", "state", "server"].contains(words[base])
        if isActor || ["self", "Self"].contains(words[base]) {
          ownNames.insert(word)
        } else {
          foreignNames[word, default: []].append(type(at: base, in: words, bodyStart: start))
        }
      } else if words.isLabel(index) || words.local(word, at: index) != nil {
        continue
      } else {
        ownNames.insert(word)
      }
      let following: [String] = (index + 1..<min(end, index + 41)).map { words[$0] }
      firstLabels[word, default: []].insert(Self.firstLabel(in: following[...]))
      let isPassedInout: Bool = words[index - 1] == "&" && words[index - 2] != "&"
      if isPassedInout || Self.isWrite(following[...]) { writtenNames.insert(word) }
    }
  }

  /// Returns the words that declare the parameter or property at a token, if they name its type.
  private func type(at base: Int, in words: LocalScopes, bodyStart: Int) -> [String]? {
    guard words.isWord(base), words[base - 1] != "." else { return nil }
    guard let local = words.local(words[base], at: base) else {
      let properties: [Declaration] = declarations[words[base], default: []]
      let isTyped: Bool = properties.allSatisfy { $0.code.dropFirst(2).first == ":" && !$0.isType }
      return properties.isEmpty || !isTyped ? nil : properties.flatMap(\.code)
    }
    guard local.index < bodyStart, words[local.index + 1] == ":" else { return nil }
    return Array((local.index..<bodyStart).map { words[$0] }.prefix { $0 != "," && $0 != ")" })
  }

  package func refers(to other: Declaration) -> Bool {
    guard let owner = other.owner?.split(separator: ".").last.map(String.init) else {
      return ownNames.contains(other.name) && mayCall(other)
    }
    if other.name == "init" { return owner != "State" && mentions(owner) }
    guard mayCall(other) else { return false }
    // What a library type's extension or a protocol applies to can't be told from its name.
    let isOwnType: Bool = declarations[owner]?.contains(where: \.isType) == true
    if ownNames.contains(other.name), owners.contains(owner) || !isOwnType { return true }
    return foreignNames[other.name, default: []].contains { words in
      guard let words, isOwnType else { return owner != "State" || !owners.contains(owner) }
      return words.contains { word in
        // An alias or a protocol may stand for the type.
        word == owner
          || declarations[word, default: []].contains {
            $0.keyword == "typealias" || $0.keyword == "protocol"
          }
      }
    }
  }

  private func mentions(_ name: String) -> Bool {
    ownNames.contains(name) || foreignNames[name] != nil
  }

  /// Tells overloads apart by their argument labels.
  private func mayCall(_ other: Declaration) -> Bool {
    guard other.isFunction, let labels = firstLabels[other.name] else { return true }
    let declared = other.title.dropFirst(other.name.count + 1).dropLast().split(separator: ":")
    let hasDefaults = other.code.prefix { $0 != "{" }.contains("=")
    return labels.contains { label in
      guard let label else { return true }
      return label.isEmpty ? declared.isEmpty || hasDefaults : declared.contains(label[...])
    }
  }

  private static func firstLabel(in following: ArraySlice<String>) -> String? {
    let words = Array(following.prefix(3))
    guard words.count == 3, words[0] == "(" else { return nil }
    if words[1] == ")" { return words[2] == "{" ? nil : "" }
    return words[2] == ":" ? words[1] : nil
  }

  private static func isWrite(_ following: ArraySlice<String>) -> Bool {
    var rest = following.prefix(40)
    while let word = rest.popFirst() {
      switch word {
      case "=": return rest.first != "="
      case "+", "-", "*", "|": return rest.first == "="
      case "?": continue
      case "[": rest = rest.drop { $0 != "]" }.dropFirst()
      case ".":
        let member = rest.popFirst() ?? ""
        if mutatingMethods.contains(where: member.hasPrefix) { return true }
      // The name is one of several that a tuple assigns to.
      case ",", ")":
        let end = ([word] + rest).prefix(12).drop { !["(", ")", "{", "="].contains($0) }
        return end.starts(with: [")", "="]) && !end.starts(with: [")", "=", "="])
      default: return false
      }
    }
    return false
  }
}
