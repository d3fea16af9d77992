internal import Curriculum
package import Grading
internal import Platform
internal import SwiftSource

extension CommandContext {
  /// Reads the learner's earlier chapters, collecting an error message for each one that fails.
  package func carrySources(for chapter: Chapter) -> (
    sources: [Int: CarrySource], problems: [String]
  ) {
    var (sources, problems) = ([Int: CarrySource](), [String]())
    let numbers = Set(chapter.inheritedFiles.flatMap(\.sourceChapters))
    for earlier in Curriculum.chapters where numbers.contains(earlier.number) {
      do {
        let files = try ownFiles(of: earlier)
        let renamer = ChapterRenamer(Dictionary(uniqueKeysWithValues: files), chapter: earlier)
        sources[earlier.number] = CarrySource(
          files.map { ($0.path, renamer.files[$0.path] ?? $0.text) },
          skeleton: try solution(of: earlier).skeleton, isLegacy: renamer.isLegacy)
      } catch {
        problems.append("\(error)")
      }
    }
    return (sources, problems)
  }

  /// Returns a chapter's `State.swift`, followed by the files that the learner added.
  package func ownFiles(of chapter: Chapter) throws -> [(path: String, text: String)] {
    guard fileExists(chapter.statePath) else {
      throw WorkbookError(ChapterProblem.missing(chapter.statePath).message(for: chapter))
    }
    return try ([chapter.statePath] + addedFiles(in: chapter)).map {
      ($0, try readWellFormed($0, in: chapter))
    }
  }

  /// Returns a file's text, or throws if its declarations can't be located.
  package func readWellFormed(_ path: String, in chapter: Chapter) throws -> String {
    let text = try read(path)
    guard let problem = SourceProblem(in: text) else { return text }
    throw WorkbookError(ChapterProblem.malformed(path, problem).message(for: chapter))
  }
}
