internal import Raft

/// Where a server keeps its durable state.
enum NodeStorage: Sendable {
  /// A write-ahead log that the host maintains, and the state recovered from it at startup.
  case log(GroupCommitter, PersistentState)
  /// Files that the server manages itself.
  case files(DiskFolder)

  /// Opens a server's storage, creating it if necessary.
  ///
  /// - Parameters:
  ///   - onRepair: Called with a description of any data that was discarded during recovery.
  ///   - onFailure: Called if one of the server's own files becomes unusable.
  static func open(
    _ settings: NodeSettings, _ chapter: Int, managesOwnFiles: Bool,
    onRepair: @escaping (String) -> Void, onFailure: @escaping @Sendable (any Error) -> Void
  ) throws(StorageError) -> NodeStorage {
    do {
      guard managesOwnFiles else {
        let file = try WriteAheadLog(
          settings.folder, server: settings.id, version: FormatVersion(chapter: chapter))
        if let notice = file.repairNotice { onRepair(notice) }
        try FolderIdentity.markAsHavingData(settings.folder)
        let recoveredState = file.state
        return .log(GroupCommitter(file), recoveredState)
      }
      return .files(
        try DiskFolder(
          settings.folder, owner: "\(settings.id) of chapter \(chapter)",
          onDataLoss: settings.simulatesPowerFailures ? onRepair : nil, onFailure: onFailure))
    } catch {
      throw StorageError(error)
    }
  }

  var statistics: DiskStatistics {
    switch self {
    case .log(let committer, _): committer.statistics
    case .files(let folder): folder.statistics
    }
  }

  var initialState: PersistentState {
    if case .log(_, let state) = self { state } else { PersistentState() }
  }

  var folder: DiskFolder? {
    if case .files(let folder) = self { folder } else { nil }
  }
}

/// Counts and timings of a server's fsyncs.
struct DiskStatistics: Hashable, Sendable {
  private(set) var fsyncCount = 0
  /// The total number of saves that the fsyncs made durable.
  private(set) var saveCount = 0
  private(set) var totalNanoseconds: Int64 = 0
  private(set) var maxNanoseconds: Int64 = 0

  /// Records an fsync that took `duration` nanoseconds.
  mutating func recordSync(_ duration: Int64, batchSize saves: Int) {
    fsyncCount += 1
    saveCount += saves
    totalNanoseconds += duration
    maxNanoseconds = max(maxNanoseconds, duration)
  }
}

extension PersistentState {
  /// How many bytes of obsolete changes a file must hold before a rewrite is worthwhile.
  private static let maxObsoleteBytes = 4 << 20

  /// Returns whether a file of this size would shrink substantially if it held only this state.
  func isWorthRewriting(fileSize size: Int) -> Bool {
    guard size > Self.maxObsoleteBytes else { return false }
    let liveSize = log.entries.reduce(0) { $0 + $1.command.text.utf8.count + 8 }
    return size > Self.maxObsoleteBytes + 2 * liveSize
  }
}
