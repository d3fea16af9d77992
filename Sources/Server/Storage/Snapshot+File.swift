internal import Contracts
internal import Foundation
internal import Platform
internal import Raft

/// The snapshot of a server whose host saves for it: its bytes behind their checksum.
extension Snapshot {
  /// The one in a server's folder; nil where there is none.
  static func stored(in folder: URL) throws -> Snapshot? {
    guard let file = try DurableFile(existing: folder.appendingPathComponent("snapshot")) else {
      return nil
    }
    let bytes = try file.contents()
    guard bytes.count > 4, UInt32(bytes[..<4]) == checksum(bytes[4...]) else {
      throw StorageError.corrupt(file: file.path, offset: 0, reason: "a checksum is wrong")
    }
    // If only the process had ended, the disk may not know the file's name yet.
    try DurableFile.sync(directory: folder)
    return try Snapshot(bytes[4...])
  }

  /// Puts this one in its place, all at once.
  func store(in folder: URL) throws {
    let bytes = bytes
    try DurableFile.replace("snapshot", in: folder) { try $0.append(checksum(bytes).bytes + bytes) }
  }
}
