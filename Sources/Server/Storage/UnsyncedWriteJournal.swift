internal import Foundation
internal import Platform

/// What a folder would still hold after a power cut, so that one can be played.
///
/// The system keeps what a process has written, however the process ends. So this notes how far
/// each file was synced, and which names the disk knows. When the server starts again, its files
/// are cut back to that. Used by one thread at a time.
final class UnsyncedWriteJournal {
  private struct Record: Codable {
    /// How many times the server has started.
    var starts = 0
    /// How many bytes of a file the disk has, by the file's number.
    var synced: [Int: Int] = [:]
    /// Names that were given since the folder was synced, and whether another file had the name:
    /// that one is kept.
    var given: [String: Bool] = [:]
  }

  private let folder: URL
  private var record = Record()
  /// Gets a line with all notes whenever they change, so that the last whole line is right.
  private let file: DurableFile
  private let manager = FileManager.default

  /// Plays the power cut that has ended the server's last life.
  ///
  /// - Parameter tell: called with a sentence about each file that lost something.
  init(_ folder: URL, onDataLoss: (String) -> Void) throws {
    self.folder = folder
    file = try DurableFile(folder.appendingPathComponent(".synced"))
    let last = try file.contents().split(separator: 10).reversed().lazy.compactMap { line in
      try? JSONDecoder().decode(Record.self, from: Data(line))
    }.first
    if let last {
      record = last
      try revertDirectoryChanges()
      try tearUnsyncedWrites(onDataLoss)
    }
    record = Record(starts: record.starts + 1)
    for name in try serverFileNames() {
      guard let file = try DurableFile(existing: url(name)) else { continue }
      record.synced[try file.inode] = try file.size
    }
    try write()
  }

  /// Whether the server is to write its file anew at this start. Not after the first power cut:
  /// what the server did with a torn end would be gone with the old file.
  var wantsRewrite: Bool { record.starts % 2 == 1 }

  // MARK: - What happens to the files

  func didCreate(_ file: DurableFile, as name: String) throws {
    record.synced[try file.inode] = 0
    if record.given[name] == nil { record.given[name] = false }
    try write()
  }

  /// Called before the file is cut.
  func willTruncate(_ file: DurableFile, to length: Int) throws {
    record.synced[try file.inode] = min(record.synced[try file.inode] ?? 0, length)
    try write()
  }

  func didSync(_ file: DurableFile) throws {
    record.synced[try file.inode] = try file.size
    try write()
  }

  /// Called before a file gets the name of another.
  func willReplace(_ name: String, with draft: String) throws {
    for name in [name, draft] where record.given[name] == nil {
      let isThere = manager.fileExists(atPath: url(name).path)
      if isThere { try manager.linkItem(at: url(name), to: backupURL(name)) }
      record.given[name] = isThere
    }
    try write()
  }

  func didSyncFolder() throws {
    let given = record.given
    record.given = [:]
    try write()
    for (name, isKept) in given where isKept { try manager.removeItem(at: backupURL(name)) }
  }

  private func write() throws {
    try file.append(Array(try JSONEncoder().encode(record)) + [10])
  }

  // MARK: - The power cut

  private func url(_ name: String) -> URL { folder.appendingPathComponent(name) }
  private func backupURL(_ name: String) -> URL { url(".kept-" + name) }

  /// The server's own files.
  private func serverFileNames() throws -> [String] {
    try manager.contentsOfDirectory(atPath: folder.path).filter { !$0.hasPrefix(".") }.sorted()
  }

  /// The disk does not know the names that were given since the folder was synced.
  private func revertDirectoryChanges() throws {
    for (name, isKept) in record.given {
      try? manager.removeItem(at: url(name))
      if isKept { try manager.moveItem(at: backupURL(name), to: url(name)) }
    }
    for name in try manager.contentsOfDirectory(atPath: folder.path) where name.hasPrefix(".kept-")
    {
      try manager.removeItem(at: url(name))
    }
  }

  /// Of what was not synced, the disk has the first half: so the last write is torn.
  private func tearUnsyncedWrites(_ tell: (String) -> Void) throws {
    for name in try serverFileNames() {
      guard let file = try DurableFile(existing: url(name)) else { continue }
      let (size, synced) = (try file.size, record.synced[try file.inode] ?? 0)
      guard size > synced else { continue }
      let left = synced + (size - synced) / 2
      try file.truncate(to: left)
      tell("A power cut took \(size - left) bytes of \(name) that were not synced.")
    }
  }
}
