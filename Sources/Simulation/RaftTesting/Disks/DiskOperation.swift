/// An operation that changes a simulated disk or makes its changes durable.
public enum DiskOperation: Hashable, Sendable, CustomStringConvertible {
  case write(file: String)
  case truncate(file: String)
  case rename(source: String)
  case fsync(file: String)
  case fsyncFolder

  public var isFsync: Bool {
    switch self {
    case .fsync, .fsyncFolder: true
    case .write, .truncate, .rename: false
    }
  }

  public var isRename: Bool { if case .rename = self { true } else { false } }

  /// The operation as part of a sentence, such as "writing log".
  public var description: String {
    switch self {
    case .write(let file): "writing \(file)"
    case .truncate(let file): "truncating \(file)"
    case .rename(let source): "renaming \(source)"
    case .fsync(let file): "syncing \(file)"
    case .fsyncFolder: "syncing the folder"
    }
  }
}
