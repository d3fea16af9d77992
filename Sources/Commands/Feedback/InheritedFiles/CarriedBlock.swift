internal import Platform
package import SwiftSource

/// The marked part of a `State.swift` in which `carry` keeps an earlier chapter's properties.
package struct CarriedBlock {
  /// The file that holds the carried declarations that aren't members of `State`.
  package static let typesFileName: String = "CarriedTypes.swift"
  package static let typesHeader: String =
    "// `carry` copies these from your earlier chapters, so make any changes there."
  /// The comments that `carry` itself writes.
  package static let comments: [String] = [typesHeader, "\(opening) \(advice)", closing]

  private static let opening: String = "// MARK: Carried properties"
  private static let closing: String = "// MARK: End of carried properties"
  private static let advice: String =
    "(`carry` rewrites these, so change them in their own chapter)"

  private let file: SourceFile
  /// The zero-based lines of the two markers, or nil if the file has no complete block.
  private let markers: ClosedRange<Int>?

  package init(in file: SourceFile) {
    self.file = file
    let end: Int? = file.lines.firstIndex { $0.trimmed == Self.closing }
    let start: Int? = file.lines.prefix(end ?? 0).lastIndex { $0.trimmed.hasPrefix(Self.opening) }
    markers = if let start, let end { start...end } else { nil }
  }

  package var properties: [Declaration] {
    file.declarations.filter {
      $0.owner == "State" && $0.isStoredProperty && markers?.contains($0.line - 1) == true
    }
  }

  /// The file's text without the block. Anything else that was put between the markers stays.
  package var textWithoutBlock: String {
    guard let markers else { return file.text }
    var removed: Set<Int> = Set(
      properties.flatMap(\.lines) + [markers.lowerBound, markers.upperBound])
    if markers.lowerBound > 0, file.lines[markers.lowerBound - 1].trimmed.isEmpty {
      removed.insert(markers.lowerBound - 1)
    }
    return file.lines.indices.filter { !removed.contains($0) }.map { file.lines[$0] }
      .joined(separator: "\n")
  }

  /// Returns the file's text with these lines as its block, after the actor's stored properties.
  package func text(withProperties properties: [String]) -> String {
    let clean: SourceFile = SourceFile(textWithoutBlock)
    let actor: Declaration? = clean.outline.first { $0.keyword == "actor" && $0.name == "State" }
    guard !properties.isEmpty,
      let last = actor?.members.last(where: { $0.isStoredProperty && $0.firstToken.isActive })
    else { return clean.text }
    let indent: String = clean.indentation(of: last)
    var lines: [String] = clean.lines
    lines.insert(
      contentsOf: ["", "\(indent)\(Self.opening) \(Self.advice)"] + properties
        + [indent + Self.closing], at: last.lines.upperBound + 1)
    return lines.joined(separator: "\n")
  }
}

extension Declaration {
  /// An extension's members, or else the declaration itself.
  package var parts: [Declaration] { keyword == "extension" ? members : [self] }
}

extension SourceFile {
  /// The top-level declarations, with each extension's members in place of the extension.
  package var separableDeclarations: [Declaration] {
    outline.flatMap(\.parts)
      .filter { $0.keyword != "import" && !$0.keyword.hasPrefix("#") && $0.firstToken.isActive }
  }
}
