internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

extension CommandContext {
  func restoreInstructions(for file: String, from backup: String) -> [String] {
    let paths = [backup, file].map { displayPath(of: url($0)).shellQuoted }
    // Don't wrap the command, so that it can be copied and pasted.
    return console.style.wrapped(
      "Your file is backed up in \(backup). To restore it:".escapingControlCharacters, indent: 0)
      + ["  cp \(paths[0]) \(paths[1])".escapingControlCharacters]
  }

  /// Backs up a file and returns the path of the copy, or nil if the file is missing or empty.
  func backUp(_ file: String, chapter: Chapter) throws -> String? {
    guard fileExists(file) else { return nil }
    let folder = ".workbook/backups/\(chapter.folder)"
    let name = URL(fileURLWithPath: file).deletingPathExtension().lastPathComponent
    let timestamp = clock.timestamp()
    var path = "\(folder)/\(name).\(timestamp).swift"
    var number = 2
    while fileExists(path) {
      path = "\(folder)/\(name).\(timestamp)-\(number).swift"
      number += 1
    }
    do {
      let contents = try Data(contentsOf: url(file))
      guard !contents.isEmpty else { return nil }
      try FileManager.default.createDirectory(at: url(folder), withIntermediateDirectories: true)
      try contents.write(to: url(path), options: .atomic)
    } catch {
      throw WorkbookError(
        "Can't create the backup \(path), so nothing was changed. The folder may be read-only, or "
          + "the disk may be full.")
    }
    return path
  }
}
