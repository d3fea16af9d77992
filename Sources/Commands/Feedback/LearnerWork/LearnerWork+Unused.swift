internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

extension LearnerWork {
  /// Returns a warning that names what else was sent, since it may be newer.
  func unusedWorkWarnings(among sent: SentFiles) -> [String] {
    let used: [URL] = Curriculum.chapters.flatMap { files(of: $0).swiftFiles.map(url) }
    let usedPaths: Set<String> = Set(used.map(\.realPath.path))
    let unused: [SentItem] = sent.files.filter { !usedPaths.contains($0.url.realPath.path) }
    var warnings: [String] = []
    if !unused.isEmpty {
      let names: [String] = Self.summarize(unused, in: sent, keepingApartFrom: used)
      warnings.append(
        "Using `\(usedPath)`, and ignoring \(names.map { "`\($0)`" }.joined(conjunction: "and")). "
          + "To use other work, give its own path.")
    }
    if sent.isTruncated {
      warnings.append(
        "Only the first \(SentFiles.maxCount) files and folders in `\(path)` were searched, so it "
          + "may hold other work.")
    }
    return warnings
  }

  /// The path of the only `State.swift` that's used, or else of the folder with the chapters.
  private var usedPath: String {
    let answers: [URL] = Curriculum.chapters.map { url($0.statePath) }.filter(\.exists).unique
    guard let first = answers.first else { return item.path }
    let chapters: URL = first.deletingLastPathComponent().deletingLastPathComponent()
    return typedPath(of: answers.count == 1 ? first : chapters) ?? item.path
  }

  /// Returns the files' paths, with one folder standing for several if nothing in it is used.
  private static func summarize(
    _ files: [SentItem], in sent: SentFiles, keepingApartFrom used: [URL]
  ) -> [String] {
    var remaining: [SentItem] = files
    var paths: [String] = []
    for folder in sent.folders.dropFirst() where !used.contains(where: folder.contains) {
      guard remaining.count(where: { folder.contains($0.url) }) > 1 else { continue }
      remaining.removeAll { folder.contains($0.url) }
      paths.append(folder.path)
    }
    return (paths + remaining.map(\.path)).sorted()
  }
}
