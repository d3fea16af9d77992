internal import Foundation
internal import Platform

/// Tracks which writes to a folder are durable, so that a power failure can be simulated.
///
/// Killing a process loses nothing, because the page cache survives. This journal records how much
/// of each file has been fsynced and which directory entries aren't durable yet. When the server
/// restarts, the folder is rolled back accordingly. This class isn't thread-safe.
final class UnsyncedWriteJournal {
  private struct Record: Codable {
    var startCount = 0
    /// The durable length of each file, keyed by inode.
    var syncedLengths: [Int: Int] = [:]
    /// The file names created or replaced since the folder's last fsync. Each name maps to whether
    /// the file that previously had that name was backed up.
    var changedNames: [String: Bool] = [:]

    private enum CodingKeys: String, CodingKey {
      case startCount = "starts"
      case syncedLengths = "synced"
      case changedNames = "given"
    }
  }

  private let folder: URL
  private var record = Record()
  /// The journal file. Each change appends a whole `Record`; only the last complete one counts.
  private let file: DurableFile
  private let fileManager = FileManager.default

  /// Opens the journal and rolls the folder back as if the previous run ended in a power failure.
  ///
  /// - Parameter onDataLoss: Called with a message for each file that lost data.
  init(_ folder: URL, onDataLoss: (String) -> Void) throws {
    self.folder = folder
    file = try DurableFile(folder.appendingPathComponent(".synced"))
    let lastRecord = try file.contents().split(separator: 10).reversed().lazy.compactMap { line in
      try? JSONDecoder().decode(Record.self, from: Data(line))
    }.first
    if let lastRecord {
      record = lastRecord
      try revertDirectoryChanges()
      try tearUnsyncedWrites(onDataLoss)
    }
    record = Record(startCount: record.startCount + 1)
    for name in try serverFileNames() {
      guard let file = try DurableFile(existing: url(name)) else { continue }
      record.syncedLengths[try file.inode] = try file.size
    }
    try write()
  }

  /// Whether the server should rewrite its write-ahead log. This is true on odd-numbered startups.
  ///
  /// Rewriting right after the first power failure would hide how the server handled a torn write.
  var forcesRewrite: Bool { record.startCount % 2 == 1 }

  func didCreate(_ file: DurableFile, as name: String) throws {
    record.syncedLengths[try file.inode] = 0
    if record.changedNames[name] == nil { record.changedNames[name] = false }
    try write()
  }

  func willTruncate(_ file: DurableFile, to length: Int) throws {
    record.syncedLengths[try file.inode] = min(record.syncedLengths[try file.inode] ?? 0, length)
    try write()
  }

  func didSync(_ file: DurableFile) throws {
    record.syncedLengths[try file.inode] = try file.size
    try write()
  }

  func willReplace(_ name: String, with temporary: String) throws {
    for name in [name, temporary] where record.changedNames[name] == nil {
      let exists = fileManager.fileExists(atPath: url(name).path)
      if exists { try fileManager.linkItem(at: url(name), to: backupURL(name)) }
      record.changedNames[name] = exists
    }
    try write()
  }

  func didSyncFolder() throws {
    let changedNames = exchange(&record.changedNames, with: [:])
    try write()
    for (name, hasBackup) in changedNames where hasBackup {
      try fileManager.removeItem(at: backupURL(name))
    }
  }

  private func write() throws { try file.append(Array(try JSONEncoder().encode(record)) + [10]) }

  private func url(_ name: String) -> URL { folder.appendingPathComponent(name) }
  private func backupURL(_ name: String) -> URL { url(".kept-" + name) }

  private func serverFileNames() throws -> [String] {
    try fileManager.contentsOfDirectory(atPath: folder.path).filter { !$0.hasPrefix(".") }.sorted()
  }

  /// Undoes any file creation or rename that happened after the folder's last fsync.
  private func revertDirectoryChanges() throws {
    for (name, hasBackup) in record.changedNames {
      try? fileManager.removeItem(at: url(name))
      if hasBackup { try fileManager.moveItem(at: backupURL(name), to: url(name)) }
    }
    for name in try fileManager.contentsOfDirectory(atPath: folder.path)
    where name.hasPrefix(".kept-") {
      try fileManager.removeItem(at: url(name))
    }
  }

  /// Keeps only the first half of each file's unsynced bytes, which tears the last write.
  private func tearUnsyncedWrites(_ onDataLoss: (String) -> Void) throws {
    for name in try serverFileNames() {
      guard let file = try DurableFile(existing: url(name)) else { continue }
      let (size, syncedSize) = (try file.size, record.syncedLengths[try file.inode] ?? 0)
      guard size > syncedSize else { continue }
      let newSize = syncedSize + (size - syncedSize) / 2
      try file.truncate(to: newSize)
      onDataLoss("Power failure: \(name) lost \(size - newSize) unsynced bytes.")
    }
  }
}
