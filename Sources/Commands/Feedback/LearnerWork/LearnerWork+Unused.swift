internal import Curriculum
internal import Foundation
package import Grading
internal import Platform

extension LearnerWork {
  /// Sentences that name any other work at the same path.
  var warnings: [String] {
    var warnings: [String] = fileProblems
    if !ignoredPaths.isEmpty {
      let list: String = ignoredPaths.map { "`\($0)`" }.joined(conjunction: "and")
      warnings.append(
        "Using \(usedList), and ignoring \(list). To use other work, give its own path.")
    }
    if isSearchIncomplete {
      warnings.append(
        "Only the first \(SentFiles.maxCount) files and folders in `\(path)` were searched, so it "
          + "may hold other work.")
    }
    return warnings
  }

  /// The path of the only `State.swift` that's used, or else those of everything that is.
  private var usedList: String {
    let answers: [URL] = Curriculum.chapters.map { url($0.statePath) }.filter(\.exists).unique
    let paths: [String] = answers.count == 1 ? answers.compactMap(typedPath) : usedPaths.unique
    return paths.map { "`\($0)`" }.joined(conjunction: "and")
  }

  /// Returns a warning if the solution supplies some of these chapters' files.
  func warning(aboutSuppliedFilesOf chapters: [Chapter]) -> String? {
    let numbers: [Int] = chapters.filter { !suppliedFiles(of: $0).isEmpty }.map(\.number)
    guard let sentence = Self.suppliedFilesNotice(for: [self], chapters: chapters) else {
      return nil
    }
    return "\(sentence) To use the learner's, give a folder with all of their files for "
      + "\(numbers.chapterList), and no other answer."
  }

  /// Returns a sentence that says which files the solution supplies, and for whom, if it does.
  package static func suppliedFilesNotice(for works: [LearnerWork], chapters: [Chapter]) -> String?
  {
    let affected: [LearnerWork] = works.filter { !chapters.flatMap($0.suppliedFiles).isEmpty }
    guard !affected.isEmpty else { return nil }
    let names: [String] = affected.flatMap { chapters.flatMap($0.suppliedFiles) }.unique
    let paths: [String] = affected.map { "`\($0.path)`" }
    return "Using the solution's \(names.joined(conjunction: "and")) for "
      + "\(paths.joined(conjunction: "and"))."
  }

  private var usedFiles: [URL] { Curriculum.chapters.flatMap { files(of: $0).swiftFiles.map(url) } }

  /// Returns the files that no chapter uses, and that aren't among a chapter's rival answers.
  func unusedFiles(among sent: SentFiles) -> [SentItem] {
    let used: Set<String> = Set(usedFiles.map(\.realPath.path))
    let rivalPaths: Set<String> = Set(rivals.values.joined())
    let unpacked: Set<SentItem> = sent.unpackedArchives()
    return (sent.files + sent.textFiles.filter(\.declaresState)).filter { file in
      !used.contains(file.url.realPath.path) && !unpacked.contains(file)
        && !rivalPaths.contains { (file.path + "/").hasPrefix($0 + "/") }
    }
  }

  /// Returns whether an unused file may be newer than the answer that's graded instead.
  func mayBeNewer(_ unused: SentItem) -> Bool {
    if unused.isArchive { return true }
    let chapter: Chapter? = unused.parent.chapterByName ?? unused.chapterByContract
    let chapters: [Chapter] = chapter.map { [$0] } ?? Curriculum.chapters
    return chapters.contains { unused.isAsNew(as: url($0.statePath)) }
  }

  /// Returns the paths of unused files. A folder stands for several if nothing in it is used.
  func paths(of unused: [SentItem], in sent: SentFiles) -> [String] {
    let used: [URL] = usedFiles
    var remaining: [SentItem] = unused
    var paths: [String] = []
    for folder in sent.folders.dropFirst() where !used.contains(where: folder.contains) {
      guard remaining.count(where: { folder.contains($0.url) }) > 1 else { continue }
      remaining.removeAll { folder.contains($0.url) }
      paths.append(folder.path)
    }
    return (paths + remaining.map(\.path)).sorted()
  }
}
