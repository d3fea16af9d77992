internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// The files beside an answer in a folder that isn't named after a chapter, such as Downloads.
///
/// The folder can hold several chapters, and a browser renames any file whose name is taken.
struct LooseFiles {
  private let chapter: Chapter
  private let answer: SentItem
  /// The folder's own Swift files, other than answers.
  private let files: [SentItem]
  /// The other chapters that have an answer in the folder.
  private let otherChapters: [Chapter]

  init(beside answer: SentItem, to chapter: Chapter, among sent: SentFiles) {
    self.chapter = chapter
    self.answer = answer
    let folder: SentItem = answer.parent
    let siblings: [SentItem] = sent.files.filter {
      $0.depth == answer.depth && folder.contains($0.url) && $0.hasSourceName
    }
    files = siblings.filter { !$0.isAnswer }
    otherChapters = siblings.filter(\.isAnswer).compactMap(\.chapterByContract)
      .filter { $0 != chapter }
  }

  var isShared: Bool { !otherChapters.isEmpty }

  /// Returns the learner's version of an inherited file, or nil if there's none that is certainly
  /// this chapter's.
  func version(of inherited: InheritedFile) -> SentItem? {
    let otherNames: [String] = otherChapters.flatMap(\.inheritedFiles).map(\.name)
    guard !otherNames.contains(inherited.name) else { return nil }
    return files.first { $0.name == inherited.name }
      ?? files.first { $0.originalFileName == inherited.name }
  }

  /// The files that aren't among this chapter's added files.
  var excluded: [SentItem] {
    let inheritedNames: [String] = (otherChapters + [chapter]).flatMap(\.inheritedFiles).map(\.name)
    var added: [SentItem] = files.filter {
      !inheritedNames.contains($0.originalFileName) && !$0.isRetired
    }
    // A file that can't be read may well be another chapter's answer.
    added.removeAll { $0.problem != nil }
    if isShared { added = helpers(among: added) }
    return files.filter { !added.contains($0) }
  }

  /// Returns the files that declare something that the chapter needs and doesn't declare itself.
  private func helpers(among candidates: [SentItem]) -> [SentItem] {
    let start: [SentItem] = [answer] + chapter.inheritedFiles.compactMap(version)
    let stepNames: [String] = chapter.steps.flatMap(\.functions).map { name in
      String(name.prefix { $0 != "(" })
    }
    var found: [SentItem] = []
    while true {
      let sources: [SourceFile] = (start + found).map(\.source)
      let needed: Set<String> = Set(sources.flatMap(\.code) + stepNames)
        .subtracting(sources.flatMap(\.declarations).map(\.name))
      let next: SentItem? = candidates.first { file in
        file.source.declarations.contains { needed.contains($0.name) }
      }
      guard let next else { return found }
      found.append(next)
    }
  }
}

extension SentItem {
  var originalFileName: String { LearnerWork.originalName(of: name) + ".swift" }

  var isRetired: Bool { Chapter.retiredFileNames.contains(originalFileName) }
}
