internal import BuildAdvice
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

extension CommandContext {
  /// Returns how to restore a backup, without losing what's been written since it was made.
  func restoreInstructions(for file: String, from backup: String) -> [String] {
    let current: String = displayPath(of: url(file))
    let paths: String = "\(displayPath(of: url(backup)).shellQuoted) \(current.shellQuoted)"
    var sentence: String = "To restore it:"
    var command: String = "cp -n \(paths)"
    if fileExists(file) {
      let folder: String = displayPath(of: url(backup).deletingLastPathComponent())
      sentence = "To restore it, and keep a copy of the file that it replaces:"
      command = "\(BackupCommand.copying([current], below: folder)) && cp \(paths)"
    }
    // Don't wrap the command, so that it can be copied and pasted.
    return console.style.wrapped(
      "Your file is backed up in \(backup). \(sentence)".escapingControlCharacters, indent: 0)
      + ["  \(command)".escapingControlCharacters]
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
