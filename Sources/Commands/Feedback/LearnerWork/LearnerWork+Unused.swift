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

  /// Returns what a mentor should do if some unused files may hold newer work, or else nil.
  func advice(about unused: [SentItem]) -> String? {
    let graded: [SentItem] = usedFiles.map { SentItem(path: $0.path, url: $0) }
    let hasOtherVersion: Bool = unused.contains { isOtherVersion($0, of: graded) }
    let archiveCount: Int = unused.count(where: \.isArchive)
    var sentences: [String] = []
    if archiveCount == 1 {
      sentences.append("Unpack the archive if it's the newest work, and then remove it.")
    } else if archiveCount > 1 {
      sentences.append("Unpack the archive that has the newest work, and then remove them all.")
    }
    if hasOtherVersion {
      sentences.append("Keep the newest version of a file, and remove the rest.")
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  /// Returns whether a file could take the place of a graded one, and differs from all of those.
  private func isOtherVersion(_ file: SentItem, of graded: [SentItem]) -> Bool {
    guard !file.isArchive else { return false }
    let isAnswer: Bool = file.isAnswer || file.declaresState
    guard isAnswer || graded.contains(where: { $0.originalFileName == file.originalFileName })
    else { return false }
    guard let contents = file.data else { return true }
    return !graded.contains { $0.data == contents }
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
