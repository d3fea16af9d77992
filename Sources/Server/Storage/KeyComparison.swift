internal import Foundation
internal import Platform

/// Which Unicode spellings a cluster treats as the same key. A cluster never changes this.
enum KeyComparison: Sendable {
  /// Keys are equal only if their bytes are.
  case exact
  /// A few equivalent spellings share a key, as in the releases up to 0.3.
  ///
  /// Their data can't be converted. A snapshot doesn't record which spelling wrote a value, so a
  /// server that has compacted its log would disagree with one that hasn't.
  case lenient

  /// The empty file that marks a folder as `exact`. It's durable before any data is written.
  static let markerName: String = ".exact-keys"

  /// Reads a server's setting. A new server follows the peers beside it, and records the result.
  static func load(for settings: NodeSettings) throws(StorageError) -> KeyComparison {
    if let recorded = recorded(in: settings.folder) { return recorded }
    let peers = settings.servers.keys.compactMap(settings.siblingFolder).map(recorded)
    if settings.writtenBy != nil || peers.contains(.lenient) { return .lenient }
    do {
      try DurableFile.createDirectory(settings.folder)
      try DurableFile.replace(markerName, in: settings.folder) { _ in }
    } catch {
      throw StorageError(error)
    }
    return .exact
  }

  /// Returns a folder's setting, or nil if the folder is still unused.
  private static func recorded(in folder: URL) -> KeyComparison? {
    // Look for the marker last, because a peer may be creating its folder right now.
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    let marker = folder.appending(path: markerName)
    if FileManager.default.fileExists(atPath: marker.path) { return .exact }
    return names.contains { !$0.hasPrefix(".") && $0 != "lost+found" } ? .lenient : nil
  }
}
