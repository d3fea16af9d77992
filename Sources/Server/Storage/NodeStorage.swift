internal import Raft

/// Where a node keeps what its server must still know after a crash.
enum NodeStorage: Sendable {
  /// A log that the host writes, and what stood in it at the start.
  case log(GroupCommitter, PersistentState)
  /// Files that the server writes by itself.
  case files(DiskFolder)

  /// Opens what a server has saved, or begins it.
  ///
  /// - Parameters:
  ///   - isOwn: whether the server saves by itself.
  ///   - note: called with what was put right.
  ///   - onFailure: called when a file of the server's own cannot be used any more.
  static func open(
    _ settings: NodeSettings, _ chapter: Int, managesOwnFiles: Bool,
    onRepair: @escaping (String) -> Void,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) throws(StorageError) -> NodeStorage {
    do {
      guard managesOwnFiles else {
        let file = try WriteAheadLog(settings.folder, of: settings.id)
        if let repair = file.repairNotice { onRepair(repair) }
        let saved = file.state
        return .log(GroupCommitter(file), saved)
      }
      return .files(
        try DiskFolder(
          settings.folder, of: "\(settings.id) of chapter \(chapter)",
          onDataLoss: settings.simulatesPowerFailures ? onRepair : nil, onFailure: onFailure))
    } catch {
      throw StorageError(error)
    }
  }

  var statistics: DiskStatistics {
    switch self {
    case .log(let saver, _): saver.statistics
    case .files(let folder): folder.statistics
    }
  }

  /// What the server is given at its start.
  var saved: PersistentState {
    if case .log(_, let state) = self { state } else { PersistentState() }
  }

  var folder: DiskFolder? {
    if case .files(let folder) = self { folder } else { nil }
  }
}

/// What a disk has been asked to do, and how it did.
struct DiskStatistics: Hashable, Sendable {
  private(set) var fsyncs = 0
  /// Saves served, by how many fsyncs served them.
  private(set) var saves = 0
  private(set) var nanoseconds: Int64 = 0
  private(set) var longest: Int64 = 0

  /// Counts an fsync that took so many nanoseconds.
  mutating func add(_ time: Int64, serving saves: Int) {
    fsyncs += 1
    self.saves += saves
    nanoseconds += time
    longest = max(longest, time)
  }
}

extension PersistentState {
  /// How many bytes of outdated changes a file may hold before it is written anew.
  private static let maxObsoleteBytes = 4 << 20

  /// Whether a file of so many bytes would be much shorter if it held this state and nothing else.
  func isWorthRewriting(fileSize size: Int) -> Bool {
    guard size > Self.maxObsoleteBytes else { return false }
    return size
      > log.entries.reduce(Self.maxObsoleteBytes) { $0 + 2 * ($1.command.text.utf8.count + 8) }
  }
}
