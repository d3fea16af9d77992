internal import Simulator

/// A simulated disk's files, including the unsynced writes that a power failure can lose.
public struct DiskContents: Sendable {
  /// The unsynced writes that survive a power failure.
  public enum SurvivingWrites: Hashable, Sendable {
    case nothing, everything
    /// Each file keeps a random prefix of its writes. Writes may tear, and renames may be lost.
    case partial(UInt64)
  }

  fileprivate enum Edit: Hashable {
    case append([UInt8])
    case truncate(to: Int)
  }

  fileprivate struct File {
    var syncedBytes: [UInt8] = []
    /// The changes since the last sync, in order.
    var edits: [Edit] = []
    var syncedEditCount = 0
    /// The contents in the page cache, which is what a read returns.
    var cachedBytes: [UInt8] = []
  }

  /// The number of edits that a file had when an fsync began.
  struct Checkpoint {
    fileprivate let file: Int
    fileprivate let editCount: Int
  }

  fileprivate var inodes: [File] = []
  /// The directory as programs see it. `syncedNames` is the version that has reached the disk.
  private(set) var names: [String: Int] = [:]
  private var syncedNames: [String: Int] = [:]

  /// Creates a disk that holds the given files, all fully synced.
  public init(_ files: [String: [UInt8]] = [:]) {
    for (name, bytes) in files.sorted(by: { $0.key < $1.key }) {
      names[name] = inodes.count
      inodes.append(File(syncedBytes: bytes, cachedBytes: bytes))
    }
    syncedNames = names
  }

  /// The contents that a read would return, or nil if the file doesn't exist.
  public subscript(name: String) -> [UInt8]? { names[name].map { inodes[$0].cachedBytes } }

  public var files: [(name: String, bytes: [UInt8])] {
    names.sorted { $0.key < $1.key }.map { ($0.key, inodes[$0.value].cachedBytes) }
  }

  // MARK: - Writing

  mutating func append(_ bytes: [UInt8], to name: String) {
    let file = openOrCreate(name)
    inodes[file].edits.append(.append(bytes))
    inodes[file].cachedBytes += bytes
  }

  mutating func truncate(_ name: String, to length: Int) {
    let file = openOrCreate(name)
    inodes[file].edits.append(.truncate(to: length))
    inodes[file].cachedBytes.truncate(to: length)
  }

  private mutating func openOrCreate(_ name: String) -> Int {
    if let file = names[name] { return file }
    names[name] = inodes.count
    inodes.append(File())
    return inodes.count - 1
  }

  /// Renames `source` to `name`. Returns false if `source` doesn't exist.
  mutating func replace(_ name: String, with source: String) -> Bool {
    guard let file = names.removeValue(forKey: source) else { return false }
    names[name] = file
    return true
  }

  // MARK: - Syncing

  /// Returns whether an fsync would change nothing about a file.
  func isSynced(_ name: String) -> Bool {
    guard let file = names[name] else { return true }
    return inodes[file].edits.allSatisfy { $0 == .append([]) }
  }

  /// Returns a checkpoint after the file's latest edit, or nil if the file doesn't exist.
  func checkpoint(for name: String) -> Checkpoint? {
    names[name].map {
      Checkpoint(file: $0, editCount: inodes[$0].syncedEditCount + inodes[$0].edits.count)
    }
  }

  /// Makes the file's edits up to the checkpoint durable.
  mutating func sync(upTo checkpoint: Checkpoint) {
    inodes[checkpoint.file].sync(
      editCount: max(0, checkpoint.editCount - inodes[checkpoint.file].syncedEditCount))
  }

  /// Simulates a failed fsync. Data appended before the checkpoint is stored on disk as zeros,
  /// although reads still get it from the page cache. Later writes keep their offsets.
  mutating func loseWrites(upTo checkpoint: Checkpoint) {
    let count = max(0, checkpoint.editCount - inodes[checkpoint.file].syncedEditCount)
    for index in 0..<count {
      guard case .append(let bytes) = inodes[checkpoint.file].edits[index] else { continue }
      inodes[checkpoint.file].edits[index] = .append([UInt8](repeating: 0, count: bytes.count))
    }
  }

  mutating func syncNames(_ names: [String: Int]) { syncedNames = names }

  /// A copy of this disk with its directory synced.
  public var withSyncedDirectory: DiskContents {
    var contents = self
    contents.syncedNames = names
    return contents
  }

  // MARK: - Power failures

  /// Returns the disk as it would be after a power failure.
  public func afterPowerFailure(survivingWrites writes: SurvivingWrites = .nothing) -> DiskContents
  {
    var rng = SeededGenerator(seed: writes.seed ^ 0xD15C)
    var contents = self
    let keepsNames = writes == .everything || (writes != .nothing && rng.nextIndex(below: 2) == 0)
    contents.names = keepsNames ? names : syncedNames
    for index in inodes.indices {
      let edits = inodes[index].edits
      var count = writes == .everything ? edits.count : 0
      if case .partial = writes {
        count = rng.nextIndex(below: edits.count + 1)
        if count < edits.count, case .append(let bytes) = edits[count] {
          contents.inodes[index].edits[count] = .append(
            Array(bytes.prefix(rng.nextIndex(below: bytes.count + 1))))
          count += 1
        }
      }
      contents.inodes[index].sync(editCount: count)
      contents.inodes[index].edits = []
      contents.inodes[index].cachedBytes = contents.inodes[index].syncedBytes
    }
    contents.syncedNames = contents.names
    return contents
  }
}

extension DiskContents.SurvivingWrites {
  fileprivate var seed: UInt64 { if case .partial(let seed) = self { seed } else { 0 } }
}

extension DiskContents.File {
  fileprivate mutating func sync(editCount count: Int) {
    for edit in edits.prefix(count) {
      switch edit {
      case .append(let bytes): syncedBytes += bytes
      case .truncate(let length): syncedBytes.truncate(to: length)
      }
    }
    edits.removeFirst(count)
    syncedEditCount += count
  }
}

extension [UInt8] {
  fileprivate mutating func truncate(to length: Int) {
    removeLast(Swift.max(0, count - Swift.max(0, length)))
  }
}
