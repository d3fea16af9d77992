import Foundation

/// A slide deck in Marp's Markdown.
struct Deck {
  static let folder: String = "Solutions/Slides"

  let page: Page
  /// The lines of the front matter, or none if the deck doesn't start with it.
  let frontMatter: [String]
  let slides: [Slide]

  init(_ page: Page) {
    self.page = page
    let lines = page.text.components(separatedBy: "\n")
    let parts = lines.split(separator: "---", omittingEmptySubsequences: false).map { Array($0) }
    let hasFrontMatter = parts.count > 2 && parts[0].isEmpty
    frontMatter = hasFrontMatter ? parts[1] : []
    slides = parts.dropFirst(hasFrontMatter ? 2 : 0).enumerated().map { index, lines in
      Slide(lines, location: "\(page.path), slide \(index + 1)")
    }
  }

  /// Returns every lecture.
  static func all() throws -> [Deck] {
    try Page.files(in: folder, withExtension: "md").filter { $0 != "\(folder)/README.md" }
      .map { Deck(try Page($0)) }
  }

  /// The file's name, such as `Lecture2-Raft.md`.
  var name: String { String(page.path.dropFirst(Self.folder.count + 1)) }

  /// How long the lecture takes, by the method in the slides' README.
  var minutes: Double {
    let words: [Substring] = slides.flatMap(\.notes)
      .flatMap { $0.split(whereSeparator: \.isWhitespace) }
    let activities: Int = slides.map(\.activityMinutes).reduce(0, +)
    return Double(words.count) / 130 + Double(words.count { $0 == "Ask:" } + activities)
  }
}

/// One slide of a deck.
struct Slide {
  /// The deck's path and the slide's number, for failure messages.
  let location: String
  /// The text of each comment.
  let notes: [String]
  /// The projected text outside code blocks, including the Markdown for figures.
  let prose: String
  let codeBlocks: [(language: String, lines: [String])]

  init(_ lines: [String], location: String) {
    self.location = location
    let text = lines.joined(separator: "\n")
    let comment = /(?s)<!--(.*?)-->/
    notes = text.matches(of: comment).map { String($0.1) }
    let parts = text.replacing(comment, with: "").components(separatedBy: "```").enumerated()
    prose = parts.filter { $0.offset.isMultiple(of: 2) }.map(\.element).joined()
    codeBlocks = parts.filter { !$0.offset.isMultiple(of: 2) }.map { part in
      let lines = part.element.components(separatedBy: "\n")
      return (language: lines[0], lines: Array(lines.dropFirst().dropLast()))
    }
  }

  var code: [String] { codeBlocks.flatMap { $0.lines } }

  /// The time that the notes set aside for exercises and demonstrations.
  var activityMinutes: Int {
    notes.joined().matches(of: /\((\d+) minutes?\):/).compactMap { Int($0.1) }.reduce(0, +)
  }

  /// The number of projected words outside code blocks and figures.
  var wordCount: Int {
    prose.replacing(/!\[[^\]]*\]\([^)]*\)/, with: "").split(whereSeparator: \.isWhitespace)
      .count { $0.contains(where: \.isLetter) }
  }
}
