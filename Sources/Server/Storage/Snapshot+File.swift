internal import Contracts
internal import Foundation
internal import Platform
internal import Raft

/// The snapshot file that the host maintains: a checksum followed by the encoded snapshot.
extension Snapshot {
  /// Loads the snapshot from a server's folder, or returns nil if the folder has no snapshot.
  static func load(from folder: URL) throws -> Snapshot? {
    let url = folder.appendingPathComponent("snapshot")
    guard let file = try DurableFile(existing: url) else { return nil }
    let bytes = try file.contents()
    guard bytes.count > 4, UInt32(bytes[..<4]) == checksum(bytes[4...]) else {
      throw StorageError.corrupt(file: file.path, offset: 0, reason: "checksum mismatch")
    }
    // If the process crashed right after renaming the file, the rename may not be durable yet.
    try DurableFile.sync(directory: folder)
    return try Snapshot(bytes[4...])
  }

  func store(in folder: URL) throws {
    let bytes = bytes
    try DurableFile.replace("snapshot", in: folder) { try $0.append(checksum(bytes).bytes + bytes) }
  }
}
