import Curriculum
import Foundation
import SwiftSource
import Testing

@testable import Grading

/// Checks the mentor's slides in `Solutions/Slides`.
@Suite(.concurrent) struct SlideTests {
  @Test func `there are five lectures, each with a question for every other slide`() throws {
    let decks = try Deck.all()
    #expect(decks.count == 5)
    let index = try Page("\(Deck.folder)/README.md").links
    for deck in decks {
      #expect(index.contains(deck.name[...]), "The slides' README doesn't link to \(deck.name).")
      let questionCount: Int = deck.page.text.ranges(of: "\nAsk: ").count
      #expect(2 * questionCount >= deck.slides.count, "\(deck.name)")
    }
  }

  @Test func `every deck has the same Marp front matter, with its own title`() throws {
    let decks = try Deck.all()
    let settings = decks.map { $0.frontMatter.filter { !$0.hasPrefix("title: ") } }
    #expect(Set(settings).count == 1)
    for deck in decks {
      #expect(deck.frontMatter.contains("marp: true"), "\(deck.name)")
      let title = deck.slides.first?.prose.split(separator: "\n").first?.dropFirst(2) ?? ""
      #expect(deck.frontMatter.contains("title: \(title)"), "\(deck.name)")
    }
  }

  @Test func `every slide has one heading and speaker notes`() throws {
    // Marp treats a comment with such a line as a directive, and drops it from the notes.
    let directive =
      /_?(?:class|color|footer|header|lang|math|paginate|size|style|theme|title|background\w+):/
    for slide in try Deck.all().flatMap(\.slides) {
      let headings = slide.prose.split(separator: "\n").filter { $0.hasPrefix("#") }
      #expect(headings.count == 1, "\(slide.location)")
      #expect(slide.notes.count == 1, "\(slide.location)")
      let notes = slide.notes.joined()
      #expect(notes.split(whereSeparator: \.isWhitespace).count >= 10, "\(slide.location)")
      let directives = notes.split(separator: "\n").filter { $0.prefixMatch(of: directive) != nil }
      #expect(directives == [], "\(slide.location)")
    }
  }

  @Test func `a slide has at most 60 words and 10 lines of 64 columns of code`() throws {
    for slide in try Deck.all().flatMap(\.slides) {
      #expect(slide.wordCount <= 60, "\(slide.location)")
      #expect(slide.code.count <= 10, "\(slide.location)")
      #expect(slide.code.filter { $0.count > 64 } == [], "\(slide.location)")
    }
  }

  @Test func `no deck needs the network`() throws {
    for deck in try Deck.all() {
      let text = deck.page.text
      for remote in ["://", "](//", "@import", "url("] {
        #expect(!text.contains(remote), "\(deck.name) contains \(remote)")
      }
      // Marp replaces emoji with images from a CDN. Unicode also counts ASCII digits as emoji.
      let emoji = text.unicodeScalars.filter { !$0.isASCII && $0.properties.isEmoji }
      #expect(String(emoji) == "", "\(deck.name)")
      for slide in deck.slides {
        let plainText = slide.prose.replacing(/`[^`]*`/, with: "")
        let htmlMathOrShortcode = plainText.firstMatch(of: /<[A-Za-z]|\$|:[a-z_]+:/)?.0
        #expect(htmlMathOrShortcode == nil, "\(slide.location)")
      }
    }
  }

  /// Other tests compile the chapters' code, so this keeps the slides' code valid too.
  @Test func `every line of Swift on a slide comes from a chapter`() throws {
    // A learner may have edited the skeletons, but the solutions have the same provided code.
    let sources = try Curriculum.chapters.flatMap { chapter in
      [
        try Page("Chapters/\(chapter.folder)/README.md").text,
        try chapter.solution { try Page($0).text }.skeleton,
      ]
    }
    let known = Set(sources.flatMap { $0.components(separatedBy: "\n") }.map(normalized))
    var lineCount = 0
    for slide in try Deck.all().flatMap(\.slides) {
      let lines = slide.codeBlocks.filter { $0.language == "swift" }.flatMap { $0.lines }
      lineCount += lines.count
      #expect(lines.filter { !known.contains(normalized($0)) } == [], "\(slide.location)")
    }
    #expect(lineCount > 20)
  }

  /// Returns a line of Swift without its indentation and comment.
  private func normalized(_ line: String) -> String {
    line.components(separatedBy: "//")[0].trimmingCharacters(in: .whitespaces)
  }
}
