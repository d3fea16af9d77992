internal import SwiftSource

/// The names that a declaration mentions and assigns to, as far as its tokens show.
struct NameUsage: Sendable {
  private static let mutatingMethods: [String] = [
    "append", "insert", "remove", "update", "form", "subtract", "pop", "toggle", "merge",
    "truncate",
  ]

  private let owner: String?
  /// The names that stand alone or follow `self`.
  private var ownNames: Set<String> = []
  /// The names of members of other values, such as `release` in `account.release()`.
  private var foreignNames: Set<String> = []
  /// The first argument label of each use of a name: "" if it's called without arguments, and nil
  /// if the tokens don't tell.
  private var firstLabels: [String: Set<String?>] = [:]
  private(set) var writtenNames: Set<String> = []

  init(in declaration: Declaration) {
    owner = declaration.owner
    let words = Array(declaration.code.dropFirst(2))
    for (index, word) in words.enumerated() {
      let before = words[..<index].reversed().lazy.filter { $0 != "?" }
      // The last dot of a range operator doesn't introduce a member.
      let isMember = before.prefix { $0 == "." }.count == 1
      if isMember, !["self", "Self", "state", "server"].contains(before.dropFirst().first) {
        foreignNames.insert(word)
      } else {
        ownNames.insert(word)
      }
      firstLabels[word, default: []].insert(Self.firstLabel(in: words[(index + 1)...]))
      let isPassedInout = before.first == "&" && before.dropFirst().first != "&"
      let isLocal = ["let", "var"].contains(before.first)
      if isPassedInout || !isLocal && Self.isWrite(words[(index + 1)...]) {
        writtenNames.insert(word)
      }
    }
  }

  func mentions(_ name: String) -> Bool { ownNames.contains(name) || foreignNames.contains(name) }

  func refers(to other: Declaration) -> Bool {
    if other.name == "init" { return other.owner != "State" && mentions(other.owner ?? "") }
    guard mayCall(other) else { return false }
    guard other.owner == "State" else { return mentions(other.name) }
    // A helper type can reach the actor only through a value of its own.
    return owner == "State" ? ownNames.contains(other.name) : foreignNames.contains(other.name)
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

  /// Returns whether the words after a name assign to it, or to a part of it.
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
