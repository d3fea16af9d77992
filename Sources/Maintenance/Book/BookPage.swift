internal import Foundation
internal import Platform

/// A Markdown page of the book, which is written for GitHub and translated for DocC.
struct BookPage {
  struct Heading {
    let title: String
    /// The fragment that DocC gives the heading, with its "#".
    let fragment: String
    var subheadings: [Heading] = []
  }

  /// The path relative to the workbook's root.
  let path: String
  /// The name of the DocC article, which is also the last part of its URL.
  let name: String
  var text: String

  /// Returns the text with DocC's links in place of relative ones, and without advice for GitHub.
  ///
  /// - Parameters:
  ///   - pages: The site's pages.
  ///   - url: Returns the URL of any other file. A link to a file without one becomes plain text.
  /// - Throws: `WorkbookError` for a broken anchor, or for HTML, which DocC would silently drop.
  func translated(among pages: [BookPage], url: (String) -> String?) throws -> String {
    // Code is matched too, so that anything in it that looks like a link is skipped.
    let syntax = /(?s)```.*?```|`([^`]*)`|(<[A-Za-z]+[ >])|(!?)\[([^\[\]]*)\]\(([^)\s]+)\)/
    // DocC would show the backticks of code in a heading.
    let text = text.replacing(/\n##+ [^\n]+/) { $0.0.filter { $0 != "`" } }
      .replacing(/\s\(On\s+GitHub,[^)]*\)/, with: "")
    return try text.replacing(syntax) { match in
      if let tag = match.2 { throw WorkbookError("\(path): The site can't show HTML: \(tag)") }
      if let code = match.1, code.hasSuffix(".md"), code.contains("/") {
        let page: String? = pages.first { $0.path == code }.map { "doc:\($0.name)" }
        if let link = page ?? url(String(code)) { return "[\(match.0)](\(link))" }
      }
      guard let label = match.4?.replacing("\n", with: " "), let link = match.5,
        !link.hasPrefix("/"), !link.contains(":")
      else { return String(match.0) }
      let parts = link.split(separator: "#", omittingEmptySubsequences: false)
      let file: URL = URL(fileURLWithPath: "/\(path)/../\(parts[0])").standardized
      if match.3 == "!" { return "![\(label)](\(file.lastPathComponent))" }
      let target: String = parts[0].isEmpty ? path : String(file.path.dropFirst())
      guard let page = pages.first(where: { $0.path == target }) else {
        if let url = url(target) { return "[\(label)](\(url)\(link.dropFirst(parts[0].count)))" }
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
      return line.starts(with: "# ".utf8) ? "" : Self.fragment(forHeading: heading)
    }
    return nil
  }

  private static func fragment(forHeading heading: String) -> String {
    "#" + slug(heading.replacing("–", with: "-"))
  }

  /// Returns a heading without its punctuation, and with hyphens for spaces.
  static func slug(_ heading: String) -> String {
    heading.replacing(" ", with: "-").filter { $0.isLetter || $0.isNumber || "-_".contains($0) }
  }

  /// The headings that start with a step's number.
  private var steps: [(number: Substring, heading: Substring)] {
    text.matches(of: /\n###? ((\d+\.\d+) [^\n]+)/).map { ($0.2, $0.1) }
  }

  /// The page's sections, each with its subsections.
  var outline: [Heading] {
    var sections: [Heading] = []
    for match in text.matches(of: /\n(###?) ([^\n]+)/) {
      let heading = Heading(
        title: match.2.filter { $0 != "`" }, fragment: Self.fragment(forHeading: String(match.2)))
      if match.1 == "###", !sections.isEmpty {
        sections[sections.count - 1].subheadings.append(heading)
      } else {
        sections.append(heading)
      }
    }
    return sections
  }

  /// Gives each of the glossary's terms a heading, because only a heading can be linked to.
  mutating func promoteTerms() {
    text.replace(/\n- \[([^\]]+)\]\(([^):]+)\):((?:[^\n]|\n  )+)/) { match in
      "\n\n### \(match.1)\n\n\(match.3.trimmed) [More](\(match.2))"
    }
  }

  /// Lists the chapter's steps, and ends each one with a link to its hints.
  mutating func linkSteps(to hints: BookPage) throws {
    let list: [String] = steps.map { "- [\($0.heading)](#\(Self.slug($0.heading.lowercased())))" }
    try insert(list.joined(separator: "\n"), below: "## The steps")
    try insert("Every step has [three hints](Hints.md).", below: "## The steps")
    for (number, heading) in hints.steps {
      guard let start = text.range(of: "\n### \(number) ")?.upperBound else { continue }
      let end: String.Index = text[start...].firstRange(of: /\n###?\s/)?.lowerBound ?? text.endIndex
      let puzzle: Substring = heading.firstMatch(of: /, puzzle \d+$/)?.output ?? ""
      let link: String =
        "[Hints for step \(number)\(puzzle)](Hints.md#\(Self.slug(heading.lowercased())))"
      text.insert(contentsOf: "\n\(link)\n", at: end)
    }
  }

  mutating func insert(_ paragraph: String, below heading: String) throws {
    guard let range = text.firstRange(of: "\n\(heading)\n") else {
      throw WorkbookError("\(path): The site needs the heading '\(heading)'.")
    }
    text.insert(contentsOf: "\n\(paragraph)\n", at: range.upperBound)
  }
}
