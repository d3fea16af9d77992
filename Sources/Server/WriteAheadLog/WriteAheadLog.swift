internal import Contracts
internal import Foundation
internal import Platform
internal import Raft

/// The durable log of one server: what it must still know after a crash (Raft, Figure 2).
///
/// A file that is only appended to. Each save adds a frame that holds what has changed, and returns
/// when the disk has it. Used by one thread at a time; `GroupCommitter` sees to that.
///
/// A snapshot stands in a file beside it. With each new one, the log's file is written anew.
final class WriteAheadLog {
  /// The version of the file's format.
  static let version: UInt32 = 3

  /// What is on the disk.
  private(set) var state: PersistentState
  /// What was put right when the file was opened, in a sentence; nil where nothing was wrong.
  let repairNotice: String?
  /// How long the file is, in bytes.
  private(set) var size: Int

  private let lock: FileLock
  private var file: DurableFile
  private let id: ServerID
  /// Set once a save has failed: what the file's end is like is unknown from then on.
  private var failure: (any Error)?

  /// Opens the log in `folder`, or begins one, for the server called `id`.
  ///
  /// - Throws: `StorageError` where the file is another's or damaged, `SystemError` where the
  ///   system or the disk does not do its part.
  init(_ folder: URL, of id: ServerID) throws {
    lock = try FileLock.lockingServerFolder(in: folder)
    self.id = id
    let snapshot = try Snapshot.stored(in: folder)
    let name = folder.appendingPathComponent("log")
    let present = try DurableFile(name)
    let bytes = try present.contents()
    let reading = try ParsedLog(bytes, of: id, path: name.path, after: snapshot)
    state = reading.state
    repairNotice = reading.repairNotice
    // New entries must not stand behind old ones that a snapshot has made invalid.
    if reading.isWorthRewriting || snapshot != nil {
      (file, size) = try Self.rewrite(state, of: id, in: folder)
    } else {
      (file, size) = (present, reading.validLength)
      if size < bytes.count {
        try file.truncate(to: size)
        try file.sync()
      }
    }
  }

  /// Goes on with a file whose contents are known: so that a test may hand in a disk that is full.
  init(
    _ file: DurableFile, of id: ServerID = 1, size: Int, holding state: PersistentState,
    lock: FileLock
  ) {
    self.file = file
    self.id = id
    self.size = size
    self.state = state
    self.lock = lock
    repairNotice = nil
  }

  /// Writes what has changed since the last save, and returns once the disk has it.
  ///
  /// - Returns: whether anything had changed.
  /// - Throws: where the disk fails. From then on every save throws: after a failed fsync it is
  ///   unknown what the disk holds, and a second one that succeeds would prove nothing.
  @discardableResult
  func save(_ next: PersistentState) throws -> Bool {
    if let failure { throw failure }
    let snapshot = next.snapshot == state.snapshot ? nil : next.snapshot
    let frames = snapshot == nil ? Self.frames(from: state, to: next) : []
    do {
      if let snapshot {
        let folder = URL(fileURLWithPath: file.path).deletingLastPathComponent()
        try snapshot.store(in: folder)
        (file, size) = try Self.rewrite(next, of: id, in: folder)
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
    state = next
    return snapshot != nil || !frames.isEmpty
  }

  /// Writes a file that holds the state and nothing else, and puts it in the old one's place.
  private static func rewrite(
    _ state: PersistentState, of id: ServerID, in folder: URL
  ) throws -> (DurableFile, Int) {
    let header = ParsedLog.header(of: id)
    var size = header.count
    // Even without entries, the file says where the log begins: then a lost snapshot is noticed.
    let base: [[Change]] = state.snapshot == nil ? [] : [[.entries([], after: state.log.baseIndex)]]
    let file = try DurableFile.replace("log", in: folder) { file in
      try file.append(header)
      for changes in base + frames(from: PersistentState(), to: state) {
        let frame = WALFrame.encode(changes, at: size)
        try file.append(frame)
        size += frame.count
      }
    }
    return (file, size)
  }

  /// The frames that lead from one state to another: usually one, and none where nothing changed.
  static func frames(from before: PersistentState, to after: PersistentState) -> [[Change]] {
    var frames: [[Change]] = []
    var changes: [Change] = []
    if (after.currentTerm, after.votedFor) != (before.currentTerm, before.votedFor) {
      changes.append(.promise(term: after.currentTerm, votedFor: after.votedFor))
    }
    let change = after.log.changes(since: before.log)
    var (last, rest) = (change.kept, change.appended[...])
    if rest.isEmpty, last < before.log.lastIndex { changes.append(.entries([], after: last)) }
    while !rest.isEmpty {
      var size = 0
      let entries = rest.prefix { entry in
        defer { size += entry.command.text.utf8.count + 16 }
        return size < WALFrame.targetSize
      }
      rest = rest.dropFirst(entries.count)
      changes.append(.entries(Array(entries), after: last))
      last = LogIndex(last.number + entries.count)
      if !rest.isEmpty {
        frames.append(changes)
        changes = []
      }
    }
    return changes.isEmpty ? frames : frames + [changes]
  }
}
