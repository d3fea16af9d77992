internal import Raft

/// The ID of each server's data folder, as far as one server knows.
///
/// A folder gets a random ID when it's first used. Servers exchange their tables when they connect,
/// and keep the first ID that they learn for each server. Two tables can therefore conflict only if
/// a folder has been lost or replaced, or if they come from different clusters.
struct FolderIDs: Hashable, Sendable {
  private(set) var ids: [ServerID: UInt64] = [:]

  /// Returns the lowest server for which the two tables have different IDs.
  func conflict(with other: FolderIDs) -> ServerID? {
    ids.filter { other.ids[$0.key, default: $0.value] != $0.value }.keys.min()
  }

  /// Returns whether the two tables have different IDs for this server.
  func conflicts(with other: FolderIDs, about server: ServerID) -> Bool {
    guard let id = ids[server], let otherID = other.ids[server] else { return false }
    return id != otherID
  }

  func merging(_ other: FolderIDs) -> FolderIDs {
    FolderIDs(ids: ids.merging(other.ids) { own, _ in own })
  }
}
