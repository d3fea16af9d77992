internal import Simulator

/// A simulated disk's files, including the unsynced writes that a power failure can lose.
public struct DiskContents: Sendable {
  /// The unsynced writes that survive a power failure.
  public enum SurvivingWrites: Hashable, Sendable {
    case nothing, everything
    /// A random prefix of each file's writes survives, possibly torn. Renames may be undone.
    case partial(UInt64)
  }

  fileprivate enum Edit: Hashable {
    case append([UInt8])
    case truncate(to: Int)
  }

  fileprivate struct File {
    var synced: [UInt8] = []
    /// The changes since the last sync, in order.
    var edits: [Edit] = []
    var syncedEditCount = 0
    /// The contents in the page cache, which is what a read returns.
    var cached: [UInt8] = []
  }

  /// The number of edits that a file had when a sync began.
  struct Mark {
    fileprivate let file: Int
    fileprivate let edits: Int
  }

  fileprivate var stored: [File] = []
  /// The directory as programs see it. `syncedNames` is the directory on the disk.
  private(set) var names: [String: Int] = [:]
  private var syncedNames: [String: Int] = [:]

  /// Creates a disk that holds the given files, all fully synced.
  public init(_ files: [String: [UInt8]] = [:]) {
    for (name, bytes) in files.sorted(by: { $0.key < $1.key }) {
      names[name] = stored.count
      stored.append(File(synced: bytes, cached: bytes))
    }
    syncedNames = names
  }

  /// The contents that a read would return, or nil if the file doesn't exist.
  public subscript(name: String) -> [UInt8]? { names[name].map { stored[$0].cached } }

  /// The visible files, sorted by name.
  public var files: [(name: String, bytes: [UInt8])] {
    names.sorted { $0.key < $1.key }.map { ($0.key, stored[$0.value].cached) }
  }

  // MARK: - Writing

  mutating func append(_ bytes: [UInt8], to name: String) {
    let file = openOrCreate(name)
    stored[file].edits.append(.append(bytes))
    stored[file].cached += bytes
  }

  mutating func truncate(_ name: String, to length: Int) {
    let file = openOrCreate(name)
    stored[file].edits.append(.truncate(to: length))
    stored[file].cached.keep(first: length)
  }

  private mutating func openOrCreate(_ name: String) -> Int {
    if let file = names[name] { return file }
    names[name] = stored.count
    stored.append(File())
    return stored.count - 1
  }

  /// Renames `source` to `name`. Returns false if `source` doesn't exist.
  mutating func replace(_ name: String, with source: String) -> Bool {
    guard let file = names.removeValue(forKey: source) else { return false }
    names[name] = file
    return true
  }

  // MARK: - Syncing

  /// Returns a checkpoint after the file's latest edit, or nil if the file doesn't exist.
  func mark(_ name: String) -> Mark? {
    names[name].map { Mark(file: $0, edits: stored[$0].syncedEditCount + stored[$0].edits.count) }
  }

  /// Makes the file's edits up to the checkpoint durable.
  mutating func sync(upTo checkpoint: Mark) {
    stored[checkpoint.file].sync(
      first: max(0, checkpoint.edits - stored[checkpoint.file].syncedEditCount))
  }

  /// Simulates a failed fsync: appends up to the checkpoint reach the disk as zeros, although reads
  /// still see the data. Later writes keep their offsets.
  mutating func lose(upTo checkpoint: Mark) {
    let count = max(0, checkpoint.edits - stored[checkpoint.file].syncedEditCount)
    for index in 0..<count {
      guard case .append(let bytes) = stored[checkpoint.file].edits[index] else { continue }
      stored[checkpoint.file].edits[index] = .append([UInt8](repeating: 0, count: bytes.count))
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
  public func afterPowerFailure(leaving writes: SurvivingWrites = .nothing) -> DiskContents {
    var rng = SeededGenerator(seed: writes.seed ^ 0xD15C)
    var contents = self
    let keepsNames = writes == .everything || (writes != .nothing && rng.pick(from: 2) == 0)
    contents.names = keepsNames ? names : syncedNames
    for index in stored.indices {
      let edits = stored[index].edits
      var count = writes == .everything ? edits.count : 0
      if case .partial = writes {
        count = rng.pick(from: edits.count + 1)
        if count < edits.count, case .append(let bytes) = edits[count] {
          contents.stored[index].edits[count] = .append(
            Array(bytes.prefix(rng.pick(from: bytes.count + 1))))
          count += 1
        }
      }
      contents.stored[index].sync(first: count)
      contents.stored[index].edits = []
      contents.stored[index].cached = contents.stored[index].synced
    }
    contents.syncedNames = contents.names
    return contents
  }
}

extension DiskContents.SurvivingWrites {
  fileprivate var seed: UInt64 { if case .partial(let seed) = self { seed } else { 0 } }
}

extension DiskContents.File {
  fileprivate mutating func sync(first count: Int) {
    for edit in edits.prefix(count) {
      switch edit {
      case .append(let bytes): synced += bytes
      case .truncate(let length): synced.keep(first: length)
      }
    }
    edits.removeFirst(count)
    syncedEditCount += count
  }
}

extension [UInt8] {
  fileprivate mutating func keep(first length: Int) {
    removeLast(Swift.max(0, count - Swift.max(0, length)))
  }
}
