internal import Feedback
internal import Foundation
internal import Platform

/// Writes several files so that an error leaves all of them as they were.
///
/// Both versions of each file are first written beside it under hidden names, so committing and
/// rolling back take only renames. Symbolic links and permissions are kept. If the process is
/// killed between two renames, each file is still complete.
struct FileTransaction {
  private struct StagedFile {
    let path: String
    let destination: URL
    /// The two versions. Either is nil if the file doesn't exist in that version.
    var old: URL?
    var new: URL?
  }

  let context: CommandContext
  /// Atomically moves a file over another, and returns whether that succeeded.
  var move: (URL, URL) -> Bool = { rename($0.path, $1.path) == 0 }

  /// Writes each file, or deletes it if its data is nil.
  func apply(_ changes: [(path: String, data: Data?)]) throws {
    var staged: [StagedFile] = []
    defer {
      for file in staged.flatMap({ [$0.old, $0.new] }).compactMap(\.self) { unlink(file.path) }
    }
    for (path, data) in changes {
      // Deleting a link must leave its target alone.
      let destination = data == nil ? context.url(path) : context.url(path).realPath
      var file = StagedFile(path: path, destination: destination)
      do {
        let current = context.fileExists(path) ? try Data(contentsOf: destination) : nil
        guard current != data else { continue }
        defer { staged.append(file) }
        file.old = try current.map { try stage($0, beside: destination) }
        file.new = try data.map { try stage($0, beside: destination) }
      } catch {
        throw writeError(path, isRolledBack: true)
      }
    }
    for (index, file) in staged.enumerated() where !install(file.new, at: file.destination) {
      let failures = staged[..<index].count { !install($0.old, at: $0.destination) }
      throw writeError(file.path, isRolledBack: failures == 0)
    }
  }

  private func stage(_ data: Data, beside destination: URL) throws -> URL {
    let manager = FileManager.default
    let folder = destination.deletingLastPathComponent()
    let file = folder.appendingPathComponent(".workbook-\(UUID())")
    try manager.createDirectory(at: folder, withIntermediateDirectories: true)
    try data.write(to: file, options: .atomic)
    // Some file systems have no permissions to set.
    if let mode = try? manager.attributesOfItem(atPath: destination.path)[.posixPermissions] {
      try? manager.setAttributes([.posixPermissions: mode], ofItemAtPath: file.path)
    }
    return file
  }

  private func install(_ version: URL?, at destination: URL) -> Bool {
    version.map { move($0, destination) } ?? (unlink(destination.path) == 0)
  }

  private func writeError(_ path: String, isRolledBack: Bool) -> WorkbookError {
    WorkbookError(
      "Can't write \(path.escapingControlCharacters). The folder may be read-only, or the disk may "
        + "be full. "
        + (isRolledBack
          ? "The chapter wasn't changed."
          : "The chapter was partly changed, and your original files are in .workbook/backups."))
  }
}
