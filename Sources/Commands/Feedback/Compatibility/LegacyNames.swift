internal import Foundation
package import Grading
internal import Platform
internal import SwiftSource

/// The old names in a legacy chapter, for translating what the workbook says about it.
package struct LegacyNames {
  private let chapter: Chapter
  /// The renames of the members that the learner's files declare under their old names.
  private let renames: [Rename]

  /// Returns nil if the learner's chapter is in the current edition.
  package init?(_ chapter: Chapter, context: CommandContext) {
    self.init(Submission(chapter: chapter, context: context))
  }

  package init?(_ submission: Submission) {
    chapter = submission.chapter
    // Checking the bytes first saves parsing a current chapter.
    let contract = Data(chapter.legacyContractName.utf8)
    let files = submission.files.learnerFiles
    guard files.values.contains(where: { $0.range(of: contract) != nil }),
      submission.isLegacyEdition
    else { return nil }
    let declarations = submission.sourceFiles.filter { files[$0.key] != nil }.values
      .flatMap(\.declarations)
    renames = Rename.all(inChapter: chapter.number).filter { rename in
      rename.old.base != "init" && declarations.hasOldName(of: rename)
    }
  }

  /// The advice for a learner who would rather have the current names.
  package var updateSuggestion: Suggestion {
    Suggestion("update \(chapter.number)", "give your files the current names")
  }

  /// Returns a sentence that gives the old names for those in some text, or nil if it has none.
  ///
  /// - Parameters:
  ///   - prose: Text in which an ordinary word, such as "timeout", isn't taken for a name.
  ///   - code: Text in which any word may be a name.
  package func note(forProse prose: String = "", code: String = "") -> String? {
    let names = Self.words(in: prose).filter { word in
      word.dropFirst().contains(where: \.isUppercase) || prose.contains(word + "(")
        || prose.contains("`\(word)`")
    }.union(Self.words(in: code))
    let pairs = renames.filter { names.contains($0.new.base) }
      .map { "`\($0.new.title)` is `\($0.old.title)`" }.unique
    return pairs.isEmpty ? nil : "In your edition, \(pairs.joined(conjunction: "and"))."
  }

  /// Returns the note, wrapped and followed by a blank line.
  package func lines(code: String, style: TextStyle) -> [String] {
    note(code: code).map { style.wrapped($0, indent: 0) + [""] } ?? []
  }

  /// Returns a comment with the old name in place of each current name that's in backticks.
  package func translated(_ comment: String) -> String {
    renames.reduce(comment) { text, rename in
      text.replacing("`\(rename.new.title)`", with: "`\(rename.old.title)`")
        .replacing("`\(rename.new.base)`", with: "`\(rename.old.base)`")
    }
  }

  private static func words(in text: String) -> Set<String> {
    Set(text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
  }
}
