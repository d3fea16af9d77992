/// The version of a server's write-ahead log. All versions have the same layout.
enum FormatVersion: Int, CaseIterable, Sendable {
  case original = 3
  /// Chapter 7's `sessions v2` entry changes which client IDs are assigned after it. Release 0.8
  /// would skip the entry, and compute a different store.
  case sessionMarker = 4

  /// Creates the version that a chapter's servers write.
  init(chapter: Int) { self = chapter == 7 ? .sessionMarker : .original }

  /// The version of the peer protocol. It changes with the log's, because servers that interpret an
  /// entry differently must never share it. Protocols 3 and 4 had no `FolderIDs`.
  var protocolVersion: Int {
    switch self {
    case .original: 5
    case .sessionMarker: 6
    }
  }

  /// The versions of the logs that a server of this version can open.
  var readableVersions: [FormatVersion] { Self.allCases.filter { $0.rawValue <= rawValue } }
}
