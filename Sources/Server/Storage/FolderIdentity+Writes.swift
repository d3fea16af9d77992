internal import Contracts
package import Foundation
internal import Raft

extension FolderIdentity {
  /// Returns false only if a server's folder provably holds nothing that a client wrote.
  ///
  /// A cluster that nobody writes to still saves terms, votes, no-ops, and reads. Anything else
  /// counts as a write, including a snapshot, a torn record, and a file in an unknown format.
  package static func mayHoldWrites(_ folder: URL) -> Bool {
    guard let names = try? FileManager.default.contentsOfDirectory(atPath: folder.path),
      !hasLostData(folder)
    else { return true }
    // Releases that recorded no identity may have given the same bytes another meaning.
    guard isRecorded(in: folder) else { return hasSavedState(folder) }
    // A migration and a simulated power failure both keep copies of a log under hidden names.
    let copyPrefixes: [String] = [".original-", ".kept-"]
    return names.contains { name in
      guard !name.hasPrefix(".") || copyPrefixes.contains(where: name.hasPrefix) else {
        return false
      }
      guard let data = try? Data(contentsOf: folder.appending(path: name), options: .mappedIfSafe)
      else { return true }
      return !isLogWithoutWrites(data)
    }
  }

  /// Reads the host's frames or chapter 5's records. Both have a 12-byte header that begins with
  /// the payload's length, and they differ only in their checksums, which this ignores.
  private static func isLogWithoutWrites(_ data: Data) -> Bool {
    var offset: Int = data.starts(with: ParsedLog.magic) ? ParsedLog.headerSize : 0
    while offset + WALFrame.headerSize <= data.count {
      let start: Int = offset + WALFrame.headerSize
      var header: ByteReader = ByteReader(ArraySlice(data[offset..<start]))
      guard let length = try? header.readFixed32(), length > 0, Int(length) <= data.count - start,
        let changes = try? WALFrame.changes(in: ArraySlice(data[start..<start + Int(length)])),
        !changes.contains(where: hasWrite)
      else { return false }
      offset = start + Int(length)
    }
    return offset == data.count
  }

  private static func hasWrite(_ change: WALChange) -> Bool {
    guard case .entries(let entries, _) = change else { return false }
    return entries.contains { isWrite($0.command) }
  }

  private static func isWrite(_ command: Command) -> Bool {
    if case .get = KeyValue.Operation(command) { return false }
    // Chapter 7's leaders append the second one by themselves.
    return command != "no-op" && command != "sessions v2"
  }
}
