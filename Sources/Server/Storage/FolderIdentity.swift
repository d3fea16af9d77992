package import Foundation
internal import Platform
internal import Raft

/// The record of which cluster a server's folder belongs to.
///
/// Raft assumes that a server never forgets its votes and entries. One that came back with an empty
/// folder, or with another cluster's, could help to elect a leader that lacks a committed entry.
package struct FolderIdentity: Equatable, Sendable {
  /// The contents of the file.
  private struct Record: Codable {
    static let currentVersion: Int = 1

    let version: Int
    let server: ServerID
    let initialConfiguration: [ServerID]
    let folderIDs: [Int: UInt64]
  }

  private static let fileName: String = ".identity"
  /// An empty file which shows that the server has saved data. `rm *` leaves hidden files behind,
  /// and such a folder would otherwise look like that of a server that has yet to save anything.
  private static let dataMarkerName: String = ".has-data"

  let server: ServerID
  let initialConfiguration: [ServerID]
  var folderIDs: FolderIDs

  /// Reads a server's identity, or makes up a new one, without changing the folder.
  ///
  /// - Throws: `StorageError` if the folder has lost its data, or belongs to another server.
  static func load(for settings: NodeSettings, newID: UInt64) throws -> FolderIdentity {
    let folder: URL = settings.folder
    if exists(dataMarkerName, in: folder), !hasData(folder) {
      throw StorageError.lostFolder(path: folder.path, server: "\(settings.id)")
    }
    guard let identity = try read(from: folder) else {
      return FolderIdentity(
        server: settings.id, initialConfiguration: settings.initialConfiguration,
        folderIDs: FolderIDs(ids: [settings.id: newID]))
    }
    guard identity.server == settings.id else {
      throw StorageError.wrongOwner(
        path: folder.path, owner: "\(identity.server)", opener: "\(settings.id)")
    }
    guard identity.initialConfiguration == settings.initialConfiguration else {
      throw StorageError.otherConfiguration(
        path: folder.path, recorded: identity.initialConfiguration.map(\.number),
        given: settings.initialConfiguration.map(\.number))
    }
    return identity
  }

  /// Returns the identity in a folder, or nil if it has none.
  static func read(from folder: URL) throws -> FolderIdentity? {
    guard exists(fileName, in: folder) else { return nil }
    let file: URL = folder.appending(path: fileName)
    let data: Data = try Data(contentsOf: file)
    guard let record = try? JSONDecoder().decode(Record.self, from: data),
      record.version == Record.currentVersion
    else {
      throw StorageError.unreadable(
        path: file.path, reason: "it's corrupt, or a newer release of the workbook wrote it")
    }
    let ids: [(ServerID, UInt64)] = record.folderIDs.map { (ServerID($0.key), $0.value) }
    return FolderIdentity(
      server: record.server, initialConfiguration: record.initialConfiguration,
      folderIDs: FolderIDs(ids: Dictionary(uniqueKeysWithValues: ids)))
  }

  /// Makes this identity durable.
  func write(to folder: URL) throws {
    let ids: [(Int, UInt64)] = folderIDs.ids.map { ($0.key.number, $0.value) }
    let record = Record(
      version: Record.currentVersion, server: server, initialConfiguration: initialConfiguration,
      folderIDs: Dictionary(uniqueKeysWithValues: ids))
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let bytes: [UInt8] = Array(try encoder.encode(record))
    try DurableFile.replace(Self.fileName, in: folder) { try $0.append(bytes) }
  }

  /// Returns why this server must stop, given the peers whose tables conflict with its own.
  ///
  /// A conflict doesn't show which side is wrong, and one stray server mustn't stop a healthy
  /// cluster. So a server gives up only if no peer has ever accepted its folder, or if the peers
  /// that reject it leave it without a quorum.
  func error(conflictingPeers: Set<ServerID>, members: [ServerID], folder: URL) -> StorageError? {
    guard !conflictingPeers.isEmpty else { return nil }
    if folderIDs.ids.count == 1 { return .lostFolder(path: folder.path, server: "\(server)") }
    let remainingCount: Int = members.count { !conflictingPeers.contains($0) }
    guard !Quorum(of: members.count).isReached(by: remainingCount) else { return nil }
    return .otherCluster(path: folder.path, peers: conflictingPeers.map(\.number).sorted())
  }
}

// MARK: - Noticing an emptied folder

extension FolderIdentity {
  /// Returns whether a folder has a file that isn't empty. Hidden files belong to the host.
  package static func hasData(_ folder: URL) -> Bool {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.contains { name in
      let values = try? folder.appending(path: name).resourceValues(forKeys: [.fileSizeKey])
      return !name.hasPrefix(".") && name != "lost+found" && values?.fileSize ?? 0 > 0
    }
  }

  package static func isRecorded(in folder: URL) -> Bool { exists(fileName, in: folder) }

  /// Records that the server must never start without data.
  package static func markAsHavingData(_ folder: URL) throws {
    guard !exists(dataMarkerName, in: folder) else { return }
    try DurableFile.createDirectory(folder)
    try DurableFile.replace(dataMarkerName, in: folder) { _ in }
  }

  /// Brings the marker up to date once the folder is open. A simulated power failure may have
  /// discarded the only file.
  static func updateDataMarker(in folder: URL) throws {
    if hasData(folder) {
      try markAsHavingData(folder)
    } else if exists(dataMarkerName, in: folder) {
      try FileManager.default.removeItem(at: folder.appending(path: dataMarkerName))
    }
  }

  private static func exists(_ name: String, in folder: URL) -> Bool {
    FileManager.default.fileExists(atPath: folder.appending(path: name).path)
  }
}
