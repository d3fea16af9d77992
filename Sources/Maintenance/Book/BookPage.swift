internal import Foundation
internal import Platform

/// A Markdown page of the book, which is written for GitHub and translated for DocC.
struct BookPage {
  /// The path relative to the workbook's root.
  let path: String
  /// The name of the DocC article, which is also the last part of its URL.
  let name: String
  var text: String

  /// Returns the text with DocC's links in place of relative ones.
  ///
  /// - Parameters:
  ///   - pages: The site's pages. A link to a file that the site lacks becomes text that names it.
  ///   - copies: The URL of each file that the site serves as is, keyed by its path.
  /// - Throws: `WorkbookError` for a broken anchor, or for HTML, which DocC would silently drop.
  func translated(among pages: [BookPage], copies: [String: String]) throws -> String {
    // Code is matched too, so that anything in it that looks like a link is skipped.
    let syntax = /(?s)```.*?```|`[^`]*`|(<[A-Za-z]+[ >])|(!?)\[([^\[\]]*)\]\(([^)\s:]+)\)/
    // DocC would show the backticks of code in a heading.
    let text = text.replacing(/\n##+ [^\n]+/) { $0.0.filter { $0 != "`" } }
    return try text.replacing(syntax) { match in
      if let tag = match.1 { throw WorkbookError("\(path): The site can't show HTML: \(tag)") }
      guard let label = match.3?.replacing("\n", with: " "), let link = match.4,
        !link.hasPrefix("/")
      else { return String(match.0) }
      let parts = link.split(separator: "#", omittingEmptySubsequences: false)
      let target = parts[0].isEmpty ? path : resolve(parts[0])
      if match.2 == "!" { return "![\(label)](\(URL(fileURLWithPath: target).lastPathComponent))" }
      if let url = copies[target] { return "[\(label)](\(url)\(link.dropFirst(parts[0].count)))" }
      guard let page = pages.first(where: { $0.path == target }) else {
        return label.contains(target) ? String(label) : "\(label) (`\(target)`)"
      }
      guard let fragment = parts.count == 1 ? "" : page.fragment(forAnchor: parts[1]) else {
        throw WorkbookError("\(path): The link to \(link) matches no heading.")
      }
      return "[\(label)](doc:\(page.name)\(fragment))"
    }
  }

  /// Converts GitHub's anchor for a heading to DocC's fragment, which is empty for the title.
  private func fragment(forAnchor anchor: Substring) -> String? {
    for line in text.utf8.split(separator: UInt8(ascii: "\n")) where line.first == UInt8(ascii: "#")
    {
      let heading = String(Substring(line).drop { $0 == "#" }.dropFirst())
      guard Self.slug(heading.lowercased()) == anchor else { continue }
      return line.starts(with: "# ".utf8) ? "" : "#" + Self.slug(heading.replacing("–", with: "-"))
    }
    return nil
  }

  /// Returns a heading without its punctuation, and with hyphens for spaces.
  static func slug(_ heading: String) -> String {
    heading.replacing(" ", with: "-").filter { $0.isLetter || $0.isNumber || "-_".contains($0) }
  }

  private func resolve(_ link: Substring) -> String {
    link.split(separator: "/").reduce(path.split(separator: "/").dropLast()) { names, name in
      name == ".." ? names.dropLast() : name == "." ? names : names + [name]
    }.joined(separator: "/")
  }

  mutating func insert(_ paragraph: String, below heading: String) throws {
    guard let range = text.firstRange(of: "\n\(heading)\n") else {
      throw WorkbookError("\(path): The site needs the heading '\(heading)'.")
    }
    text.insert(contentsOf: "\n\(paragraph)\n", at: range.upperBound)
  }
}
