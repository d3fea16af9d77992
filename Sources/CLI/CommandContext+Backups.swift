internal import Foundation
internal import Grading
internal import Platform

extension CommandContext {
  /// Writes one of the learner's files anew, and puts a copy of what stood there aside, where no
  /// build finds it.
  ///
  /// - Returns: where that is, and what to type to have it back; nothing if there was none.
  func replace(_ file: String, of chapter: Chapter, with text: String) throws -> [String] {
    let backup = try backUp(file, of: chapter)
    try write(text, to: file)
    guard let backup else { return [] }
    // The command stands on one line, for copying.
    return console.style.wrapped("Your file is kept in \(backup). To get it back:", indent: 0)
      + ["  cp \(backup) \(file)"]
  }

  /// Backs up a file and returns the path of the copy, or nil if the file is missing or empty.
  func backUp(_ file: String, of chapter: Chapter) throws -> String? {
    guard fileExists(file) else { return nil }
    let folder = ".workbook/backups/\(chapter.folder)"
    let name = URL(fileURLWithPath: file).deletingPathExtension().lastPathComponent
    let stamp = clock.timestamp()
    var path = "\(folder)/\(name).\(stamp).swift"
    var number = 2
    while fileExists(path) {
      path = "\(folder)/\(name).\(stamp)-\(number).swift"
      number += 1
    }
    do {
      let old = try Data(contentsOf: url(file))
      guard !old.isEmpty else { return nil }
      try FileManager.default.createDirectory(at: url(folder), withIntermediateDirectories: true)
      try old.write(to: url(path), options: .atomic)
    } catch {
      throw WorkbookError(
        "The backup \(path) cannot be made, so nothing was changed: the folder may be "
          + "read-only, or the disk full.")
    }
    return path
  }
}
