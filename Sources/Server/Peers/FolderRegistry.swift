internal import Foundation
internal import Raft

/// Decides which peers belong to this server's cluster, and remembers their folders.
///
/// After initialization, use only on the event loop's thread.
final class FolderRegistry: @unchecked Sendable {
  /// Called when this server has learned of another folder, which its peers should learn of too.
  var onChange: (() -> Void)?
  /// The servers that count toward a quorum, as far as this server knows.
  var members: [ServerID]
  private var identity: FolderIdentity
  private var conflictingPeers: Set<ServerID> = []
  private let folder: URL
  private let onFailure: @Sendable (any Error) -> Void

  var folderIDs: FolderIDs { identity.folderIDs }

  /// Checks a server's folder without changing it.
  ///
  /// If the peers' folders are beside it, they're consulted too, so that the answer doesn't depend
  /// on which peers are running.
  ///
  /// - Parameter onFailure: Called if this server later turns out to have the wrong folder.
  /// - Throws: `StorageError` if the server mustn't start.
  init(_ settings: NodeSettings, newID: UInt64, onFailure: @escaping @Sendable (any Error) -> Void)
    throws
  {
    identity = try FolderIdentity.load(for: settings, newID: newID)
    members = settings.initialConfiguration
    folder = settings.folder
    self.onFailure = onFailure
    var neighbors: [FolderIdentity] = []
    for peer in settings.peers {
      // A peer reports the faults of its own folder.
      guard let folder = settings.siblingFolder(of: peer),
        let other = try? FolderIdentity.read(from: folder), other.server == peer,
        other.initialConfiguration == identity.initialConfiguration
      else { continue }
      neighbors.append(other)
    }
    let conflicts: [ServerID] = neighbors.filter { folderIDs.conflict(with: $0.folderIDs) != nil }
      .map(\.server)
    let known: Set<ServerID> = Set(members + neighbors.map(\.server) + [settings.id])
    if let error = identity.error(
      conflictingPeers: Set(conflicts), members: Array(known), folder: folder)
    {
      throw error
    }
  }

  /// Records the identity in the folder, which must be open and locked.
  func claimFolder() throws {
    if !FolderIdentity.isRecorded(in: folder) { try identity.write(to: folder) }
    try FolderIdentity.updateDataMarker(in: folder)
  }

  /// Compares a peer's table with this server's, and makes anything new in it durable.
  ///
  /// - Returns: Why the two servers can't work together, or nil if they can.
  func admit(_ peer: ServerID, knowing theirs: FolderIDs) -> String? {
    if let server = folderIDs.conflict(with: theirs) {
      conflictingPeers.insert(peer)
      let error: StorageError? = identity.error(
        conflictingPeers: conflictingPeers, members: members, folder: folder)
      if let error { onFailure(error) }
      return "\(identity.server) and \(peer) know \(server) by different data folders, so a folder "
        + "has been lost, or comes from another cluster. Give each server its own folder back."
    }
    conflictingPeers.remove(peer)
    var updated: FolderIdentity = identity
    updated.folderIDs = folderIDs.merging(theirs)
    guard updated != identity else { return nil }
    do { try updated.write(to: folder) } catch {
      onFailure(error)
      return "\(identity.server) can't write to its folder."
    }
    identity = updated
    onChange?()
    return nil
  }
}
