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
    if hasLostData(folder) {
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

  /// Returns why this server can't join its peers, given those that know it by another folder.
  ///
  /// That doesn't show which side is wrong, and one stray server mustn't stop a healthy cluster.
  /// So a server gives up only if no peer has ever accepted its folder, or if the peers that
  /// dispute it leave it without a quorum.
  func error(disputingPeers: Set<ServerID>, members: [ServerID], folder: URL) -> StorageError? {
    guard !disputingPeers.isEmpty else { return nil }
    if folderIDs.ids.count == 1 { return .lostFolder(path: folder.path, server: "\(server)") }
    let remainingCount: Int = members.count { !disputingPeers.contains($0) }
    guard !Quorum(of: members.count).isReached(by: remainingCount) else { return nil }
    return .otherCluster(path: folder.path, peers: disputingPeers.map(\.number).sorted())
  }
}

// MARK: - Noticing an emptied folder

extension FolderIdentity {
  /// Returns the files that a server has written. Hidden files belong to the host.
  private static func dataFiles(in folder: URL) -> [URL] {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.filter { !$0.hasPrefix(".") && $0 != "lost+found" }
      .map { folder.appending(path: $0) }
  }

  private static func size(of file: URL) -> Int {
    (try? file.resourceValues(forKeys: [.fileSizeKey]).fileSize) ?? 0
  }

  /// Returns whether a folder has a file that isn't empty.
  private static func hasData(_ folder: URL) -> Bool {
    dataFiles(in: folder).contains { size(of: $0) > 0 }
  }

  /// Returns whether a folder has more than the log header that a server writes as it first starts.
  package static func hasSavedState(_ folder: URL) -> Bool {
    dataFiles(in: folder).contains { file in
      guard size(of: file) == ParsedLog.headerSize else { return size(of: file) > 0 }
      return (try? Data(contentsOf: file))?.starts(with: ParsedLog.magic) != true
    }
  }

  static func hasLostData(_ folder: URL) -> Bool {
    if exists(dataMarkerName, in: folder) { return !hasData(folder) }
    return exists(runMarkerName(of: folder), in: folder.deletingLastPathComponent())
      && dataFiles(in: folder).isEmpty
  }

  package static func isRecorded(in folder: URL) -> Bool { exists(fileName, in: folder) }

  /// The name of an empty file beside a folder, which shows that its server has run before.
  private static func runMarkerName(of folder: URL) -> String {
    "\(folder.lastPathComponent).has-run"
  }

  /// Keeps a server down if its folder has no files. One that had nothing to save has an empty log.
  ///
  /// The record goes beside the folder, so that nothing is in the way of putting it back.
  package static func markAsLostIfEmpty(_ folder: URL) throws {
    guard dataFiles(in: folder).isEmpty else { return }
    let parent: URL = folder.deletingLastPathComponent()
    try DurableFile.replace(runMarkerName(of: folder), in: parent) { _ in }
  }

  /// Records that the server must never start without data.
  static func markAsHavingData(_ folder: URL) throws {
    guard !exists(dataMarkerName, in: folder) else { return }
    try DurableFile.replace(dataMarkerName, in: folder) { _ in }
  }

  /// Removes the marker if the folder's only data was a write that never became durable.
  static func unmarkIfEmpty(_ folder: URL) throws {
    guard exists(dataMarkerName, in: folder), !hasData(folder) else { return }
    try FileManager.default.removeItem(at: folder.appending(path: dataMarkerName))
  }

  /// Brings the marker up to date. Call this only after recovery, which discards a torn write.
  static func updateDataMarker(in folder: URL) throws {
    if hasData(folder) { try markAsHavingData(folder) } else { try unmarkIfEmpty(folder) }
  }

  private static func exists(_ name: String, in folder: URL) -> Bool {
    FileManager.default.fileExists(atPath: folder.appending(path: name).path)
  }
}
