internal import Foundation
internal import Raft

/// Decides which peers belong to this server's cluster, and remembers their folders.
///
/// After initialization, use only on the event loop's thread.
final class FolderRegistry: @unchecked Sendable {
  /// Called when this server has learned of another folder, which its peers should learn of too.
  var onChange: (() -> Void)?
  /// Called when a peer that this server has never met knows it by another folder.
  var onDisputeByStranger: (() -> Void)?
  /// The servers that count toward a quorum, as far as this server knows.
  var members: [ServerID]
  private var identity: FolderIdentity
  /// The peers that know this server by another folder.
  private var disputingPeers: Set<ServerID> = []
  /// The servers that have accepted this folder since this process started, including this one.
  private var acceptingServers: Set<ServerID>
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
    acceptingServers = [settings.id]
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
    let disputes: [ServerID] = neighbors.filter { isDisputed(by: $0.folderIDs) }.map(\.server)
    let known: Set<ServerID> = Set(members + neighbors.map(\.server) + [settings.id])
    if let error = identity.error(
      disputingPeers: Set(disputes), members: Array(known), folder: folder)
    {
      throw error
    }
  }

  /// Records the identity in the folder, which must be open and locked.
  func claimFolder() throws {
    if !FolderIdentity.isRecorded(in: folder) { try identity.write(to: folder) }
  }

  /// Compares a peer's table with this server's, and makes anything new in it durable.
  ///
  /// - Returns: Why the two servers can't work together, or nil if they can.
  func admit(_ peer: ServerID, knowing theirs: FolderIDs) -> String? {
    if let server = folderIDs.conflict(with: theirs) {
      if isDisputed(by: theirs) { handleDispute(by: peer) }
      return "\(identity.server) and \(peer) know \(server) by different data folders, so a folder "
        + "has been lost, or comes from another cluster. \(advice(for: peer, knowing: theirs))"
    }
    disputingPeers.remove(peer)
    acceptingServers.insert(peer)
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

  /// Says how to resolve a conflict with a peer's table.
  ///
  /// A spare that met an emptied server first has recorded the wrong folder for it, and no other
  /// server's folder can fix that. Only the spare itself gives this advice, because a peer with an
  /// outdated configuration could take a member for a spare.
  private func advice(for peer: ServerID, knowing theirs: FolderIDs) -> String {
    let own: ServerID = identity.server
    guard !members.contains(own), !identity.initialConfiguration.contains(own),
      theirs.ids[own] == nil, !folderIDs.conflicts(with: theirs, about: peer)
    else { return "Give each server its own folder back." }
    return "If \(own) has never been a member and can't be added, stop it and the server that "
      + "lost its folder, empty \(own)'s volume, and start \(own) again. If other spares say this "
      + "too, empty theirs at the same time."
  }

  /// Stops the server, because its folder has taken the place of the one that had its data.
  func reportLostFolder() {
    onFailure(StorageError.lostFolder(path: folder.path, server: "\(identity.server)"))
  }

  /// Returns whether a peer knows this server by another folder. A conflict about any other server,
  /// such as a peer that has come back empty, says nothing against this one.
  private func isDisputed(by theirs: FolderIDs) -> Bool {
    folderIDs.conflicts(with: theirs, about: identity.server)
  }

  private func handleDispute(by peer: ServerID) {
    disputingPeers.insert(peer)
    let hasJoined: Bool = Quorum(of: members.count).isReached(
      by: members.count(where: acceptingServers.contains))
    if !hasJoined,
      let error = identity.error(disputingPeers: disputingPeers, members: members, folder: folder)
    {
      onFailure(error)
    } else if folderIDs.ids[peer] == nil {
      onDisputeByStranger?()
    }
  }
}

extension NodeSettings {
  /// Checks that the server may start with its folder, without changing anything.
  package func checkFolder() throws(StorageError) {
    // This ID is never recorded, so it only has to differ from the random one that peers know.
    do { _ = try FolderRegistry(self, newID: 0) { _ in } } catch { throw StorageError(error) }
  }
}
