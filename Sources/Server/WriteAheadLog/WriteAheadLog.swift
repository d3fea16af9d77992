internal import Contracts
internal import Foundation
internal import Platform
internal import Raft

/// An append-only file that holds a server's persistent state (Raft, Figure 2).
///
/// Each save appends a frame of changes and returns once the frame is durable. The snapshot is
/// stored in a separate file, and the log is rewritten whenever the snapshot changes.
///
/// This class isn't thread-safe. `GroupCommitter` serializes access to it.
final class WriteAheadLog {
  private(set) var state: PersistentState
  /// A description of the torn write that was discarded during recovery, if any.
  let repairNotice: String?
  private(set) var size: Int

  private let lock: FileLock
  private var file: DurableFile
  private let header: [UInt8]
  /// The error from a failed save. After a failure, the end of the file is in an unknown state.
  private var failure: (any Error)?

  /// Opens the log of server `id` in `folder`, creating it if necessary.
  ///
  /// A log with an older version gets `version` before anything is appended to it.
  ///
  /// - Throws: `StorageError` if the log is corrupt or belongs to another server, or `SystemError`
  ///   for any other failure.
  init(_ folder: URL, server id: ServerID, version: FormatVersion = .original) throws {
    lock = try FileLock.lockServerFolder(folder)
    let header: [UInt8] = ParsedLog.header(server: id, version: version.rawValue)
    self.header = header
    let snapshot = try Snapshot.load(from: folder)
    let url = folder.appendingPathComponent("log")
    var bytes: [UInt8] = try DurableFile(existing: url)?.contents() ?? []
    let parsed = try ParsedLog(
      bytes, server: id, version: version, path: url.path, snapshot: snapshot)
    state = parsed.state
    repairNotice = parsed.repairNotice
    // If there's a snapshot, the file might still hold entries that the snapshot invalidated.
    // Rewrite the file so that new entries aren't appended after the invalid ones.
    if parsed.isWorthRewriting || snapshot != nil {
      (file, size) = try Self.rewrite(state, header: header, folder: folder)
    } else {
      // Copy the valid frames instead of truncating in place. They may be only in the page cache,
      // and if their fsync failed, no later fsync of this file would write them.
      size = parsed.validLength
      // The buffer is as large as the file, so reuse it instead of building another.
      bytes.removeLast(bytes.count - parsed.validLength)
      bytes.replaceSubrange(..<header.count, with: header)
      file = try DurableFile.replace("log", in: folder) { try $0.append(bytes) }
    }
  }

  /// Wraps a file with known contents, so that tests can inject a full disk.
  init(
    _ file: DurableFile, server id: ServerID = 1, size: Int, state: PersistentState,
    lock: FileLock
  ) {
    self.file = file
    header = ParsedLog.header(server: id)
    self.size = size
    self.state = state
    self.lock = lock
    repairNotice = nil
  }

  /// Appends the changes since the last save and returns once they're durable.
  ///
  /// - Returns: Whether anything had changed.
  /// - Throws: An error if the disk fails. Every later call throws too, because after a failed
  ///   fsync, the disk's contents are unknown and a successful retry would prove nothing.
  @discardableResult
  func save(_ newState: PersistentState) throws -> Bool {
    if let failure { throw failure }
    let snapshot = newState.snapshot == state.snapshot ? nil : newState.snapshot
    let frames = snapshot == nil ? Self.frames(from: state, to: newState) : []
    do {
      if let snapshot {
        let folder = URL(fileURLWithPath: file.path).deletingLastPathComponent()
        try snapshot.store(in: folder)
        (file, size) = try Self.rewrite(newState, header: header, folder: folder)
      }
      for changes in frames {
        let frame = WALFrame.encode(changes, at: size)
        guard frame.count <= WALFrame.maxSize else { throw StorageError.tooLarge(file: file.path) }
        try file.append(frame)
        try file.sync()
        size += frame.count
      }
    } catch {
      failure = error
      throw error
    }
    state = newState
    return snapshot != nil || !frames.isEmpty
  }

  /// Atomically replaces the log with a file that holds only `state`.
  private static func rewrite(
    _ state: PersistentState, header: [UInt8], folder: URL
  ) throws -> (DurableFile, Int) {
    var size = header.count
    // Always record the base index, so that recovery can detect a missing snapshot.
    let baseFrames: [[WALChange]] =
      state.snapshot == nil ? [] : [[.entries([], after: state.log.baseIndex)]]
    let file = try DurableFile.replace("log", in: folder) { file in
      try file.append(header)
      for changes in baseFrames + frames(from: PersistentState(), to: state) {
        let frame = WALFrame.encode(changes, at: size)
        try file.append(frame)
        size += frame.count
      }
    }
    return (file, size)
  }

  /// Returns the frames that turn one state into another. Equal states need no frames.
  static func frames(from before: PersistentState, to after: PersistentState) -> [[WALChange]] {
    var frames: [[WALChange]] = []
    var changes: [WALChange] = []
    if (after.currentTerm, after.votedFor) != (before.currentTerm, before.votedFor) {
      changes.append(.promise(term: after.currentTerm, votedFor: after.votedFor))
    }
    let change = after.log.changes(since: before.log)
    var (lastIndex, remainingEntries) = (change.lastCommonIndex, change.appended[...])
    if remainingEntries.isEmpty, lastIndex < before.log.lastIndex {
      changes.append(.entries([], after: lastIndex))
    }
    while !remainingEntries.isEmpty {
      var size = 0
      let entries = remainingEntries.prefix { entry in
        defer { size += entry.command.text.utf8.count + 16 }
        return size < WALFrame.targetSize
      }
      remainingEntries = remainingEntries.dropFirst(entries.count)
      changes.append(.entries(Array(entries), after: lastIndex))
      lastIndex = LogIndex(lastIndex.number + entries.count)
      if !remainingEntries.isEmpty { frames.append(exchange(&changes, with: [])) }
    }
    return changes.isEmpty ? frames : frames + [changes]
  }
}
