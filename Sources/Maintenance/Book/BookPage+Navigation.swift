internal import Foundation

/// Adds the links that lead a reader through a chapter.
extension BookPage {
  /// The headings that start with a step's number.
  private var steps: [(number: Substring, heading: Substring)] {
    text.matches(of: /\n###? ((\d+\.\d+) [^\n]+)/).map { ($0.2, $0.1) }
  }

  /// Lists the chapter's steps, and ends each one with a link to its hints.
  mutating func linkSteps(to hints: BookPage) throws {
    let list: [String] = steps.map { "- [\($0.heading)](#\(Self.slug($0.heading.lowercased())))" }
    try insert(list.joined(separator: "\n"), below: "## The steps")
    try insert("Every step has [three hints](Hints.md).", below: "## The steps")
    for (number, heading) in hints.steps {
      guard let start = text.range(of: "\n### \(number) ")?.upperBound else { continue }
      let end: String.Index = text[start...].firstRange(of: /\n###?\s/)?.lowerBound ?? text.endIndex
      let link: String = "[Hints for step \(number)](Hints.md#\(Self.slug(heading.lowercased())))"
      text.insert(contentsOf: "\n\(link)\n", at: end)
    }
  }
}
