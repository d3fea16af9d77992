internal import Foundation
internal import Platform

/// A listing of everything at a path that could be a learner's work, with the nearest items first.
///
/// Making one reads no files. Two listings are equal if nothing has been added, removed or edited.
package struct SentFiles: Equatable, Sendable {
  /// The files and folders that macOS and Windows leave behind.
  package static let clutter: Set<String> = ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"]
  /// The folders beside `Chapters` that hold the workbook's own code.
  private static let workbookFolders: [String] = ["Solutions", "Sources", "Tests"]

  /// The limit keeps a wrong path, such as a home folder, from starting a long search.
  static let maxCount: Int = 1_000

  let start: SentItem
  private(set) var folders: [SentItem] = []
  /// The Swift files and archives.
  private(set) var files: [SentItem] = []
  /// The other text files. A chat app can turn a long paste into one, such as `message.txt`.
  private(set) var textFiles: [SentItem] = []
  private(set) var isTruncated: Bool = false
  private var stamps: [String?] = []

  package init(at path: String) {
    start = SentItem(path: path, url: URL(fileURLWithPath: path).realPath)
    if start.url.isFolder { listFolders() }
    stamps = ([start] + files + textFiles).map { FileStamp.stamp(forFile: $0.url.path) }
  }

  /// Returns the answers in a folder and its subfolders, with the nearest first.
  func answers(in folder: SentItem) -> [SentItem] {
    files.filter { folder.contains($0.url) && $0.isAnswer }
  }

  private mutating func listFolders() {
    folders = [start]
    var visited: Set<String> = [start.url.path]
    var next: Int = 0
    while next < folders.count {
      for item in Self.contents(of: folders[next]) {
        guard folders.count + files.count + textFiles.count < Self.maxCount else {
          isTruncated = true
          return
        }
        if item.url.isFolder {
          // A link can lead back to a folder that's already listed, or to one above the start.
          let target = SentItem(path: item.path, url: item.url.realPath)
          if !target.contains(start.url), visited.insert(target.url.path).inserted {
            folders.append(item)
          }
        } else if item.hasSourceName || item.isArchive {
          files.append(item)
        } else if item.isText {
          textFiles.append(item)
        }
      }
      next += 1
    }
  }

  /// Returns a folder's visible items, apart from the workbook's own code and Xcode's bundles.
  private static func contents(of folder: SentItem) -> [SentItem] {
    let names: [String] =
      (try? FileManager.default.contentsOfDirectory(atPath: folder.url.path)) ?? []
    var skipped: Set<String> = clutter.union(["Package.swift"])
    if names.contains("Chapters") { skipped.formUnion(workbookFolders) }
    if names.contains("Examples"), folder.hasChapters { skipped.insert("Examples") }
    return names.filter { !isHiddenOrBundle($0) && !skipped.contains($0) }.sorted().map(
      folder.child)
  }

  private static func isHiddenOrBundle(_ name: String) -> Bool {
    name.hasPrefix(".")
      || [".playground", ".xcodeproj", ".xcworkspace"].contains(where: name.hasSuffix)
  }
}
