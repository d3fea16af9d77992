internal import Foundation
internal import Platform
package import Raft

/// Why a server cannot use its disk, in a sentence.
package enum StorageError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Another process has the folder.
  case inUse(folder: String)
  /// The file begins like no log.
  case notALog(file: String)
  case unknownVersion(file: String, version: UInt32)
  case wrongLogOwner(file: String, owner: ServerID, asked: ServerID)
  /// What stands at the offset is neither whole nor the unfinished end of a write.
  case corrupt(file: String, offset: Int, reason: String)
  /// One command is longer than the format allows.
  case tooLarge(file: String)
  /// The system or the disk does not do its part, in a sentence.
  case failed(String)

  // About the files of a server that saves by itself.

  /// Another server's folder, or one of another chapter.
  case wrongFolderOwner(folder: String, owner: String, asked: String)
  /// A file that no server of this kind has begun.
  case foreignFile(file: String, asked: String)
  /// The server cannot go on with what it has read.
  case unusable(file: String, reason: String)
  case missing(file: String)
  case invalidFileName(String)
  case tooManyFiles(folder: String)

  init(_ error: any Error) { self = error as? StorageError ?? .failed("\(error)") }

  package var description: String {
    switch self {
    case .inUse(let folder):
      "Another server is running in \(folder). A folder belongs to one process at a time."
    case .notALog(let file):
      "\(file) is not a server's log: it begins with something else."
    case .unknownVersion(let file, let version):
      "\(file) has version \(version) of the log's format, and this program reads "
        + "version \(WriteAheadLog.version)."
    case .wrongLogOwner(let file, let owner, let asked):
      "\(file) is the log of \(owner), and this server is \(asked). "
        + "Give each server its own folder."
    case .corrupt(let file, let offset, let reason):
      "\(file) is damaged at byte \(offset): \(reason). This is not the end of a write that "
        + "a crash cut short, so the server does not start: it may have promised what it "
        + "cannot read. Restore the file from a copy."
    case .tooLarge(let file):
      "A command is too long for \(file): \(WALFrame.maxSize >> 20) MB is the most."
    case .failed(let sentence): sentence
    case .wrongFolderOwner(let folder, let owner, let asked):
      "\(folder) belongs to \(owner), and this server is \(asked). Give each its own folder."
    case .foreignFile(let file, let asked):
      "\(file) was there before \(asked), and is left as it is. Give the server an empty folder."
    case .unusable(let file, let reason):
      "The server cannot go on with \(file), and leaves it as it is: \(reason)."
    case .missing(let file): "There is no file \(file)."
    case .invalidFileName(let name):
      "\"\(name)\" cannot be the name of a file: it must have no slash, and not begin with a dot."
    case .tooManyFiles(let folder):
      "A server may have \(DiskFolder.maxFileCount) files, and there are more in \(folder)."
    }
  }
}

extension FileLock {
  /// Makes a server's folder, and keeps it for this process.
  static func lockingServerFolder(in folder: URL) throws -> FileLock {
    try DurableFile.createDirectory(folder)
    guard let lock = try FileLock(folder.appendingPathComponent(".lock")) else {
      throw StorageError.inUse(folder: folder.path)
    }
    return lock
  }
}
