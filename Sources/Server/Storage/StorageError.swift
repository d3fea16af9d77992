internal import Contracts
package import Foundation
package import Platform

/// An error that prevents a server from using its storage.
package enum StorageError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Another process has locked the folder.
  case inUse(folder: String)
  /// The file doesn't start with a write-ahead log header.
  case notALog(file: String)
  case unknownVersion(file: String, version: UInt32)
  /// The log or folder belongs to another server, or to another chapter.
  case wrongOwner(path: String, owner: String, opener: String)
  /// The server has run before, but not with this folder, or the folder has since been emptied.
  case lostFolder(path: String, server: String)
  /// The folder was created for a cluster that began with other servers.
  case otherConfiguration(path: String, recorded: [Int], given: [Int])
  /// So many peers reject the folder that the server could never be part of a quorum.
  case otherCluster(path: String, peers: [Int])
  /// The data at `offset` is invalid, and a torn write doesn't explain it.
  case corrupt(file: String, offset: Int, reason: String)
  /// A file or folder has lost data, for a reason that has no offset.
  case unreadable(path: String, reason: String)
  /// A single command is larger than the format allows.
  case tooLarge(file: String)
  /// The disk has no room for a write, which `description` identifies.
  case diskFull(description: String)
  /// Any other failure, such as an I/O error.
  case failed(String)

  // The remaining cases apply only to servers that manage their own files.

  /// The folder contains a file that this kind of server didn't create.
  case foreignFile(file: String, opener: String)
  /// A migration or the learner's code rejected a file or folder, which may well be intact.
  case unusable(file: String, reason: String)
  case missing(file: String)
  case invalidFileName(String)
  case tooManyFiles(folder: String)

  /// The advice for a server that was given the wrong folder.
  private static let folderAdvice: String =
    "Give the server the folder that it used before. An empty one is safe only for a server that "
    + "has never run, because the server would forget its entries and votes."

  /// The advice for a server whose files have lost data.
  private static let dataLossAdvice: String =
    "The server won't start, because it may have acknowledged data that it can no longer read. "
    + "Don't delete its files or restore older copies, because it would forget entries and votes. "
    + "Leave it down while the others carry on. \(replacementAdvice)"

  private static let replacementAdvice: String =
    "In chapter 10, replace it with a server that has a new ID: at the `cluster` prompt, `remove` "
    + "it and then `add`."

  private static let freshStartAdvice: String =
    "To start over with no data, run `cluster` without --keep, or delete every container's volume "
    + "with Compose's `--profile spare down --volumes`."

  private static func names(_ servers: [Int]) -> String {
    servers.map { "S\($0)" }.joined(separator: ", ")
  }

  package init(_ error: any Error) {
    if let error = error as? SystemError, [ENOSPC, EDQUOT].contains(error.code) {
      self = .diskFull(description: error.description)
    } else {
      self = error as? StorageError ?? .failed("\(error)")
    }
  }

  package var description: String {
    switch self {
    case .inUse(let folder):
      "Another server is running in \(folder). Only one process can use a folder at a time."
    case .notALog(let file): "\(file) doesn't start with a Raft log header. \(Self.dataLossAdvice)"
    case .unknownVersion(let file, let version):
      "\(file) uses log format version \(version), which this server can't read. It belongs to "
        + "another chapter, or to a newer release of the workbook."
    case .wrongOwner(let path, let owner, let opener):
      "\(path) belongs to \(owner), but this server is \(opener). \(Self.folderAdvice)"
    case .lostFolder(let path, let server):
      "\(server) has run before, but \(path) doesn't hold its data. It won't start, because it has "
        + "forgotten its votes and entries, and could lose an acknowledged write. Put its own "
        + "folder, with the hidden files, in place of anything that's there now, or leave it down. "
        + "\(Self.replacementAdvice) \(Self.freshStartAdvice)"
    case .otherConfiguration(let path, let recorded, let given):
      "\(path) belongs to a cluster that began with \(Self.names(recorded)), but this one begins "
        + "with \(Self.names(given)). Its quorums would differ, so it could lose an acknowledged "
        + "write. To use this data, go back to the earlier servers, as with `compose "
        + "\(recorded.count)`. \(Self.freshStartAdvice)"
    case .otherCluster(let path, let peers):
      "\(path) doesn't belong to the same cluster as \(Self.names(peers)), so the server won't "
        + "start. Give each server the folder that it used before. Keep this one, because it may "
        + "hold the only copy of its cluster's data."
    case .corrupt(let file, let offset, let reason):
      "\(file) is corrupt at byte \(offset): \(reason). A torn write can't explain this. "
        + Self.dataLossAdvice
    case .unreadable(let path, let reason):
      "Can't recover from \(path): \(reason). \(Self.dataLossAdvice)"
    case .tooLarge(let file):
      "A command is too large for \(file). The limit is \(WALFrame.maxSize >> 20) MB."
    case .diskFull(let description):
      "\(description) Free up some space without deleting the server's files, and start it again. "
        + "It needs room for a second copy of them, because it rewrites its log when it starts."
    case .failed(let message): message
    case .foreignFile(let file, let opener):
      "\(file) wasn't created by \(opener), so it's left as is. \(Self.folderAdvice)"
    case .unusable(let file, let reason):
      "The server can't use \(file) and left it untouched: \(reason)."
    case .missing(let file): "\(file) doesn't exist."
    case .invalidFileName(let name): InvalidFileName(name).description
    case .tooManyFiles(let folder):
      "Too many files in \(folder). A server may have at most \(DiskFolder.maxFileCount)."
    }
  }
}

extension FileLock {
  package static func lockServerFolder(_ folder: URL) throws -> FileLock {
    try DurableFile.createDirectory(folder)
    guard let lock = try FileLock(folder.appendingPathComponent(".lock")) else {
      throw StorageError.inUse(folder: folder.path)
    }
    return lock
  }
}
