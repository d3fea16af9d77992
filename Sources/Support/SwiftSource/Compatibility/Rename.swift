/// A name in the legacy edition of the skeletons and contracts, and its current equivalent.
package struct Rename: Sendable {
  /// A name such as `wire` or `entries(for:)`.
  package struct Name: Hashable, Sendable {
    package let base: String
    /// The argument labels, or nil if the name has no parentheses.
    package let labels: [String]?

    package var title: String { base + (labels.map { "(\($0.map { $0 + ":" }.joined()))" } ?? "") }

    /// - Parameter text: A name, with or without its labels and parameter types.
    package init(_ text: some StringProtocol) {
      base = String(text.prefix { $0 != "(" })
      let parts = text.dropFirst(base.count + 1).split { $0 == ":" }.dropLast()
      labels = base == text ? nil : parts.map { String($0.split { $0 == " " }.last ?? $0) }
    }
  }

  /// The legacy name of the enclosing type, `()` for a tuple, or nil at the top level.
  package let owner: String?
  package let old: Name
  package let new: Name

  package var isType: Bool { old.base.first?.isUppercase == true }

  package init(owner: String?, old: Name, new: Name) {
    self.owner = owner
    self.old = old
    self.new = new
  }

  private static let groups: [(chapters: [Int], renames: [Rename])] =
    table.split { $0 == ";" }.map { group in
      let words = group.split { $0.isWhitespace || $0 == "," }
      let owner = words[0] == "-" ? nil : String(words[0])
      let renames = words.indices.filter { words[$0] == "→" }.map {
        Rename(owner: owner, old: Name(words[$0 - 1]), new: Name(words[$0 + 1]))
      }
      return (words.compactMap { Int($0) }, renames)
    }

  package static func all(inChapter number: Int) -> [Rename] {
    groups.filter { $0.chapters.isEmpty || $0.chapters.contains(number) }.flatMap(\.renames)
  }

  /// Returns the legacy spelling of a function's base name, labeled name, or signature.
  package static func legacyName(ofFunction function: String, inChapter number: Int) -> String {
    let renames = all(inChapter: number)
    let name = Name(function)
    let rename = renames.first {
      $0.old.labels != nil && ($0.new == name || $0.new.base == function)
    }
    var labels = (rename?.old.labels ?? [])[...]
    var result = rename?.old.base ?? name.base
    var word = ""
    for character in function.dropFirst(name.base.count) {
      if character.isLetter || character == "_" {
        word.append(character)
        continue
      }
      let type = renames.first { $0.isType && $0.new.base == word }?.old.base
      result += ((character == ":" ? labels.popFirst() : type) ?? word) + String(character)
      word = ""
    }
    return result + word
  }
}

extension SourceFile {
  /// Whether the file makes `State` conform to a released protocol, such as `TasksChapter`.
  package var isLegacyEdition: Bool {
    outline.contains { type in
      type.isType && type.name == "State"
        && type.tokens.prefix { $0.text != "{" }.contains { $0.text.hasSuffix("Chapter") }
    }
  }
}
