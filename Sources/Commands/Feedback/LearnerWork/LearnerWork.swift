package import Foundation
internal import Grading
internal import Platform

/// Where someone else's Swift files are, in whatever form they were sent.
package struct LearnerWork: Sendable {
  /// The path that the mentor gave.
  package let path: String
  /// The folder with the learner's `Chapters` and `.workbook`, or else whatever they sent.
  package let root: URL
  /// The chapters' folders and files that aren't in the usual place, by their usual paths.
  private var locations: [String: URL] = [:]
  /// Whether the work is a single chapter that doesn't say which one it is, so it stands for any.
  package private(set) var isUnidentified: Bool = false

  /// Creates the work in a folder that has the workbook's layout.
  init(root: URL) { (path, self.root) = (root.path, root) }

  /// Finds the work at a path.
  ///
  /// - Parameter workbook: The folder whose solutions supply the inherited files for a chapter that
  ///   was sent without them.
  /// - Throws: `WorkbookError` unless there's exactly one learner's work there.
  init(at path: String, chapters: [Chapter], workbook: URL) throws {
    let found: LearnerWorkSearch.Match = try LearnerWorkSearch(path: path, chapters: chapters).run()
    (self.path, root) = (path, found.url)
    var sent: [(chapter: Chapter, url: URL)] = []
    switch found.layout {
    case .workbook:
      // Grade a whole clone exactly as its owner would, even if files are missing.
      guard !root.appending(path: "Package.swift").exists else { return }
      sent = chapters.map { ($0, root.appending(path: "Chapters/\($0.folder)")) }
    case .chapters: sent = chapters.map { ($0, root.appending(path: $0.folder)) }
    case .chapter(let chapter):
      isUnidentified = chapter == nil
      sent = (chapter.map { [$0] } ?? chapters).map { ($0, root) }
    }
    for (chapter, url) in sent where url.exists { add(chapter, at: url, workbook: workbook) }
  }

  /// - Parameter url: The chapter's folder, or its `State.swift` under any name.
  private mutating func add(_ chapter: Chapter, at url: URL, workbook: URL) {
    let folder: String = "Chapters/\(chapter.folder)"
    guard url.isFolder else {
      locations[folder] = workbook.appending(path: "Solutions/\(chapter.folder)")
      locations[chapter.statePath] = url
      return
    }
    locations[folder] = url
    guard !chapter.inheritedFiles.contains(where: { url.appending(path: $0.name).exists }) else {
      return
    }
    for file in chapter.inheritedFiles {
      locations[chapter.path(of: file)] = workbook.appending(path: chapter.solutionPath(of: file))
    }
  }

  /// Returns the file or folder for a path that starts with `Chapters/`.
  func url(_ path: String) -> URL {
    if let url = locations[path] { return url }
    let parts: [Substring] = path.split(separator: "/", maxSplits: 2)
    guard parts.count == 3, let folder = locations["Chapters/\(parts[1])"] else {
      return root.appendingPathComponent(path)
    }
    return folder.appendingPathComponent(String(parts[2]))
  }

  /// Returns the paths of a chapter's files that are somewhere other than its folder.
  func relocatedFiles(of chapter: Chapter) -> [String] {
    chapter.paths.filter { locations[$0] != nil }
  }

  /// Returns a message if the work doesn't include a chapter at all.
  func absence(of chapter: Chapter, among chapters: [Chapter]) -> String? {
    func isSent(_ chapter: Chapter) -> Bool { url("Chapters/\(chapter.folder)").exists }
    guard !isSent(chapter) else { return nil }
    let sent: [Int] = chapters.filter(isSent).map(\.number)
    let others: String = "chapter\(sent.count == 1 ? "" : "s") \(sent.joined(conjunction: "and"))"
    return "\(path) has no code for chapter \(chapter.number)"
      + (sent.isEmpty ? "." : ", only for \(others).")
  }
}

extension URL {
  var exists: Bool { FileManager.default.fileExists(atPath: path) }

  var isFolder: Bool {
    var info: stat = stat()
    return stat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
  }
}
