internal import Foundation
internal import Grading
internal import Platform
internal import SwiftSource

/// Looks for a learner's work at a path, or inside the wrapper folders that unzipping leaves.
package struct LearnerWorkSearch {
  enum Layout {
    /// A folder that contains `Chapters`.
    case workbook
    /// A folder that contains chapters' folders.
    case chapters
    /// One chapter's folder or `State.swift`. The chapter is nil if it can't be identified.
    case chapter(Chapter?)
  }

  struct Match {
    /// The path as the mentor would type it.
    let path: String
    let url: URL
    let layout: Layout
  }

  /// The files and folders that macOS and Windows leave behind.
  package static let clutter: Set<String> = ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"]

  /// The limits keep a wrong path, such as a home folder, from starting a long search.
  private static let maxDepth: Int = 3
  private static let maxFolderCount: Int = 200
  private static let maxFileSize: Int = 1_000_000

  let path: String
  let chapters: [Chapter]

  /// Returns the work that's nearest to the path.
  func run() throws -> Match {
    let start: URL = URL(fileURLWithPath: path).realPath
    guard start.exists else { throw error("doesn't exist.") }
    guard start.isFolder else { return try match(file: start) }
    var level: [(path: String, url: URL)] = [(path, start)]
    for _ in 0...Self.maxDepth where level.count <= Self.maxFolderCount {
      let matches: [Match] = level.compactMap { match(folder: $0.url, path: $0.path) }
      if matches.count == 1 { return matches[0] }
      guard matches.isEmpty else {
        let candidates: [String] = matches.map(\.path.shellQuoted)
        throw error("has more than one answer. Choose \(candidates.joined(conjunction: "or")).")
      }
      level = level.flatMap { path, url in
        entries(of: url).map {
          (path + (path.hasSuffix("/") ? "" : "/") + $0, url.appending(path: $0))
        }
      }.filter(\.url.isFolder)
    }
    throw error("has no Chapters folder, chapter's folder or State.swift.")
  }

  private func match(folder: URL, path: String) -> Match? {
    func hasChapters(_ parent: URL) -> Bool {
      chapters.contains { parent.appending(path: $0.folder).isFolder }
    }
    let url: URL = folder.realPath
    let state: URL = url.appending(path: "State.swift")
    if hasChapters(url.appending(path: "Chapters")) {
      return Match(path: path, url: url, layout: .workbook)
    }
    if hasChapters(url) { return Match(path: path, url: url, layout: .chapters) }
    let named: Chapter? = chapters.first { $0.folder == url.lastPathComponent }
    guard named != nil || state.exists else { return nil }
    return Match(path: path, url: url, layout: .chapter(named ?? chapter(ofFile: state)))
  }

  private func match(file: URL) throws -> Match {
    let (name, folder): (String, URL) = (file.lastPathComponent, file.deletingLastPathComponent())
    // A State.swift that's still in its chapter's folder may need the files beside it.
    if name == "State.swift",
      let chapter = chapters.first(where: { $0.folder == folder.lastPathComponent })
    {
      return Match(path: path, url: folder, layout: .chapter(chapter))
    }
    if [".zip", ".tar", ".gz", ".tgz"].contains(where: name.lowercased().hasSuffix) {
      throw error("is an archive. Unpack it, and give the folder instead.")
    }
    let chapter: Chapter? = chapter(ofFile: file)
    guard chapter != nil || name.hasSuffix(".swift") else {
      throw error("isn't a folder or a Swift file.")
    }
    return Match(path: path, url: file, layout: .chapter(chapter))
  }

  /// Identifies a `State.swift` by the contract that it adopts, in either edition.
  private func chapter(ofFile file: URL) -> Chapter? {
    var info: stat = stat()
    // Reading a named pipe or a device could block forever.
    guard stat(file.path, &info) == 0, info.st_mode & S_IFMT == S_IFREG,
      info.st_size <= Self.maxFileSize, let data = try? Data(contentsOf: file)
    else { return nil }
    let words: Set<String> = Set(SourceFile(String(decoding: data, as: UTF8.self)).code)
    return chapters.last {
      words.contains($0.contractName) || words.contains("\($0.folder.dropFirst(3))Chapter")
    }
  }

  private func entries(of folder: URL) -> [String] {
    let names: [String]? = try? FileManager.default.contentsOfDirectory(atPath: folder.path)
    return (names ?? []).filter { !$0.hasPrefix(".") && !Self.clutter.contains($0) }.sorted()
  }

  private func error(_ predicate: String) -> WorkbookError {
    WorkbookError("\(path) \(predicate)".escapingControlCharacters)
  }
}
