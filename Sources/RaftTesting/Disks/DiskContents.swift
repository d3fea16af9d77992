internal import Simulator

/// What is on a disk: what was synced, and behind it what a power cut forgets.
public struct DiskContents: Sendable {
  /// What a power cut leaves of everything that was not synced.
  public enum SurvivingWrites: Hashable, Sendable {
    case nothing, everything
    /// Of each file a beginning, up to any byte, and the names as they are or were, by the seed.
    case partial(UInt64)
  }

  fileprivate enum Edit: Hashable {
    case append([UInt8])
    case truncate(to: Int)
  }

  fileprivate struct File {
    var synced: [UInt8] = []
    /// What was done to it since, in order.
    var edits: [Edit] = []
    /// How many edits came before these.
    var syncedEditCount = 0
    /// What a program reads.
    var cached: [UInt8] = []
  }

  /// How far a file had come when it was to be synced.
  struct Mark {
    fileprivate let file: Int
    fileprivate let edits: Int
  }

  fileprivate var stored: [File] = []
  /// Which file has which name, as programs see it, and as the disk knows it.
  private(set) var names: [String: Int] = [:]
  private var syncedNames: [String: Int] = [:]

  /// A disk with these files, synced.
  public init(_ files: [String: [UInt8]] = [:]) {
    for (name, bytes) in files.sorted(by: { $0.key < $1.key }) {
      names[name] = stored.count
      stored.append(File(synced: bytes, cached: bytes))
    }
    syncedNames = names
  }

  /// What a program reads in the file; nil where there is none.
  public subscript(name: String) -> [UInt8]? { names[name].map { stored[$0].cached } }

  /// The files that a program sees, by their names, in order.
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

  /// The number of the file, which is begun if it is not there.
  private mutating func openOrCreate(_ name: String) -> Int {
    if let file = names[name] { return file }
    names[name] = stored.count
    stored.append(File())
    return stored.count - 1
  }

  /// False where there is no such draft.
  mutating func replace(_ name: String, with draft: String) -> Bool {
    guard let file = names.removeValue(forKey: draft) else { return false }
    names[name] = file
    return true
  }

  // MARK: - Syncing

  /// Where the file is now; nil where there is none.
  func mark(_ name: String) -> Mark? {
    names[name].map { Mark(file: $0, edits: stored[$0].syncedEditCount + stored[$0].edits.count) }
  }

  /// The disk has everything that was done to the file up to the mark.
  mutating func sync(upTo mark: Mark) {
    let count = max(0, mark.edits - stored[mark.file].syncedEditCount)
    stored[mark.file].sync(first: count)
  }

  /// What was done to the file up to the mark is lost, though programs still read it. What is
  /// written behind it keeps its place.
  mutating func lose(upTo mark: Mark) {
    let count = max(0, mark.edits - stored[mark.file].syncedEditCount)
    for index in 0..<count {
      guard case .append(let bytes) = stored[mark.file].edits[index] else { continue }
      stored[mark.file].edits[index] = .append([UInt8](repeating: 0, count: bytes.count))
    }
  }

  mutating func syncNames(_ names: [String: Int]) { syncedNames = names }

  /// The same disk, if it knew every name.
  public var withSyncedDirectory: DiskContents {
    var contents = self
    contents.syncedNames = names
    return contents
  }

  // MARK: - A power cut

  /// The disk as it is found when the power is back.
  public func afterPowerFailure(leaving remains: SurvivingWrites = .nothing) -> DiskContents {
    var random = SeededGenerator(seed: remains.seed ^ 0xD15C)
    var contents = self
    let keepsNames = remains == .everything || (remains != .nothing && random.pick(from: 2) == 0)
    contents.names = keepsNames ? names : syncedNames
    for index in stored.indices {
      let edits = stored[index].edits
      var count = 0
      if remains == .everything { count = edits.count }
      if case .partial = remains {
        count = random.pick(from: edits.count + 1)
        if count < edits.count, case .append(let bytes) = edits[count] {
          contents.stored[index].edits[count] = .append(
            Array(bytes.prefix(random.pick(from: bytes.count + 1))))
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
