internal import Foundation

/// Puts examples and hints in DocC's tabs.
extension BookPage {
  private typealias Tab = (title: String, body: String)

  /// Shows each example program, in Swift and Python, below the paragraph that links to it.
  ///
  /// - Parameter read: Returns the text of a file, given its path from the workbook's root.
  mutating func inlineExamples(read: (String) throws -> String) rethrows {
    let link: Regex<(Substring, Substring, Substring)> =
      #/\[([^\[\]]*)\]\(\.\./Examples/(\w+)\.swift\)/#
    text = try text.components(separatedBy: "\n\n").flatMap { paragraph -> [String] in
      let programs: [String] = try paragraph.matches(of: link).map { match in
        let snakeCase: String = match.2.replacing(/(.)([A-Z])/) { "\($0.1)_\($0.2)" }.lowercased()
        let swift: String = try read("Chapters/Examples/\(match.2).swift")
        let python: String = try read("Chapters/Examples/\(snakeCase).py")
        return Self.navigator([
          Self.listing(swift, in: "Swift"), Self.listing(python, in: "Python"),
        ])
      }
      return [paragraph.replacing(link) { $0.1 }] + programs
    }.joined(separator: "\n\n")
  }

  /// Gives each of a step's hints a tab, after an opening tab that gives nothing away.
  mutating func concealHints() {
    text = text.components(separatedBy: "\n## ").map { step -> String in
      let parts: [String] = step.components(separatedBy: "\n### ")
      guard parts.count > 1 else { return step }
      let hints: [Tab] = parts.enumerated().dropFirst().map { number, hint in
        let heading: Substring = hint.prefix { $0 != "\n" }
        return ("Hint \(number)", "**\(heading)**\n\(hint.dropFirst(heading.count))")
      }
      let cover: Tab = ("No hint", "Start with hint 1. Each one gives away more.")
      return "\(parts[0])\n\(Self.navigator([cover] + hints))\n"
    }.joined(separator: "\n## ")
  }

  private static func listing(_ code: String, in language: String) -> Tab {
    (language, "```\(language.lowercased())\n\(code.trimmingCharacters(in: .newlines))\n```")
  }

  private static func navigator(_ tabs: [Tab]) -> String {
    "@TabNavigator {\n" + tabs.map { "@Tab(\"\($0.title)\") {\n\($0.body)\n}\n" }.joined() + "}"
  }
}
