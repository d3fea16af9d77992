internal import Curriculum
package import Foundation
package import Grading
internal import Platform

/// Where someone else's Swift files are, in whatever form they were sent.
package struct LearnerWork: Sendable {
  /// The path that the mentor gave.
  package let path: String
  /// The file or folder in which the search found the work.
  let item: SentItem
  /// The chapters' folders and files that aren't in the usual place, by their usual paths.
  private var locations: [String: URL] = [:]
  /// What's in a chapter's folder without being part of the chapter, by its usual path.
  private var excludedPaths: [String] = []
  /// Whether the work is a single chapter that doesn't say which one it is, so it stands for any.
  package private(set) var isUnidentified: Bool = false
  /// The paths of any other work that was sent along with this, and may be newer.
  package private(set) var ignoredPaths: [String] = []
  /// Whether there were too many files to look at all of them.
  private(set) var isSearchIncomplete: Bool = false

  /// The folder with the learner's `Chapters` and `.workbook`, or else whatever they sent.
  package var root: URL { item.url.realPath }

  /// Creates the work in a folder that has the workbook's layout.
  init(root: URL) {
    path = root.path
    item = SentItem(path: root.path, url: root)
  }

  /// Finds the work among some files.
  ///
  /// - Parameter workbook: The folder whose solutions supply the inherited files for a chapter that
  ///   was sent without them.
  /// - Throws: An error if there's no work, or if it's unclear which is meant.
  package init(in sent: SentFiles, workbook: URL) throws {
    let match: LearnerWorkSearch.Match = try LearnerWorkSearch(sent: sent).run()
    path = sent.start.path
    item = match.item
    if case .chapter(nil) = match.layout { isUnidentified = true }
    for chapter in Curriculum.chapters {
      guard let place = place(of: chapter, in: match.layout), place.url.exists else { continue }
      if place.url.isFolder {
        locations["Chapters/\(chapter.folder)"] = place.url
        chooseAnswer(to: chapter, in: place, among: sent)
        supplyInheritedFiles(of: chapter, from: workbook)
      } else {
        locations["Chapters/\(chapter.folder)"] = workbook.appending(
          path: "Solutions/\(chapter.folder)")
        locations[chapter.statePath] = place.url
      }
    }
    ignoredPaths = unusedPaths(among: sent)
    isSearchIncomplete = sent.isTruncated
  }

  /// Returns where a chapter would be, or nil if there's nothing to rearrange.
  private func place(of chapter: Chapter, in layout: LearnerWorkSearch.Layout) -> SentItem? {
    switch layout {
    // Grade a whole clone exactly as its owner would, even if files are missing.
    case .workbook where item.child("Package.swift").url.exists: nil
    case .workbook: item.child("Chapters").child(chapter.folder)
    case .chapters: item.child(chapter.folder)
    case .chapter(nil), .chapter(chapter): item
    case .chapter: nil
    }
  }

  /// Decides which file in a folder is the chapter's `State.swift`, and leaves out other answers.
  private mutating func chooseAnswer(
    to chapter: Chapter, in folder: SentItem, among sent: SentFiles
  ) {
    // Use the listing, because a Mac would say that State.swift exists if there's a state.swift.
    let names: [String] =
      (try? FileManager.default.contentsOfDirectory(atPath: folder.url.path)) ?? []
    let hasUsualName: Bool = names.contains("State.swift") && folder.child("State.swift").url.exists
    // A stray copy in the learner's own folder breaks their build, which the mentor should see.
    if hasUsualName, folder.chapterByName != nil { return }
    let answers: [SentItem] = sent.files.filter { folder.contains($0.url) && $0.isAnswer }
    if !hasUsualName {
      guard let renamed = answers.first, renamed.depth == folder.depth + 1 else { return }
      locations[chapter.statePath] = renamed.url
    }
    for answer in answers {
      let name: String = answer.url.pathComponents[folder.url.pathComponents.count]
      if name != "State.swift" { excludedPaths.append("Chapters/\(chapter.folder)/\(name)") }
    }
  }

  private mutating func supplyInheritedFiles(of chapter: Chapter, from workbook: URL) {
    if chapter.inheritedFiles.contains(where: { url(chapter.path(of: $0)).exists }) { return }
    for file in chapter.inheritedFiles {
      locations[chapter.path(of: file)] = workbook.appending(path: chapter.solutionPath(of: file))
    }
  }

  /// Returns the file or folder for a path that starts with `Chapters/`.
  func url(_ path: String) -> URL {
    if let url = locations[path] { return url }
    let parts: [Substring] = path.split(separator: "/", maxSplits: 2)
    guard parts.count == 3, let folder = locations["Chapters/\(parts[1])"] else {
      return item.url.appendingPathComponent(path)
    }
    return folder.appendingPathComponent(String(parts[2]))
  }

  func files(of chapter: Chapter) -> TargetFiles {
    let folder: String = "Chapters/\(chapter.folder)"
    return TargetFiles(in: url(folder), path: folder).excluding(excludedPaths)
      .including(chapter.paths.filter { locations[$0] != nil })
  }

  /// Returns the paths at which the mentor can open the chapters' folders and files.
  ///
  /// - Parameter displayPath: Returns the path of a file that the mentor's workbook supplies.
  func actualPaths(showingOthersWith displayPath: (URL) -> String) -> [String: String] {
    var paths: [String: String] = [:]
    for chapter in Curriculum.chapters {
      let folder: String = "Chapters/\(chapter.folder)"
      paths[folder] = typedPath(of: url(folder)) ?? item.path
      for file in chapter.paths {
        paths[file] = typedPath(of: url(file)) ?? displayPath(url(file))
      }
    }
    return paths.mapValues(\.escapingControlCharacters)
  }

  /// Returns a path that continues the one the mentor gave, or nil if the file wasn't sent.
  func typedPath(of file: URL) -> String? {
    guard item.contains(file) else { return nil }
    let rest = String(file.path.dropFirst(item.url.path.count + 1))
    return rest.isEmpty ? item.path : item.child(rest).path
  }

  package func includes(_ chapter: Chapter) -> Bool { url("Chapters/\(chapter.folder)").exists }

  /// Returns a message if the work doesn't include a chapter at all.
  func absence(of chapter: Chapter, among chapters: [Chapter]) -> String? {
    guard !includes(chapter) else { return nil }
    let sent: [Int] = chapters.filter(includes).map(\.number)
    let others: String = "chapter\(sent.count == 1 ? "" : "s") \(sent.joined(conjunction: "and"))"
    return "\(path) has no code for chapter \(chapter.number)"
      + (sent.isEmpty ? "." : ", only for \(others).")
  }
}
