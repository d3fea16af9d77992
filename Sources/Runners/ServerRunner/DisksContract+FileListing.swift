internal import Contracts
package import Foundation
internal import Platform
internal import Raft
internal import Tracing

extension DisksContract {
  /// Returns a server that can only read a folder. It has no peers or timers.
  static func makeReader(of folder: URL) -> Self {
    Self(
      ServerSetup(
        id: 1, peers: [], network: NoNetwork(), electionTimer: NoTimer(), heartbeatTimer: NoTimer(),
        directory: ReadOnlyFolder(folder: folder, storeType: Store.self)))
  }

  /// Describes each record in a server's files, using the learner's code to parse them.
  ///
  /// - Returns: Whether every file could be read to the end.
  package static func listFiles(in folder: URL, _ output: @Sendable (String) -> Void) async throws
    -> Bool
  {
    let readOnlyFolder = ReadOnlyFolder(folder: folder)
    let server = makeReader(of: folder)
    var isIntact = true
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    let snapshotServer = server as? any SnapshotsContract
    // A compacted log needs its snapshot, which `recover` loads. Errors resurface in the listing.
    if snapshotServer != nil { try? await server.recover() }
    for name in names.sorted() where !name.hasPrefix(".") {
      let bytes = try await readOnlyFolder.read(name) ?? []
      output("\(name), \(bytes.count) bytes")
      if snapshotServer != nil, name.hasSuffix(".new") {
        output("  An unfinished temporary file. The server ignores it.")
      } else if let snapshot = try? await snapshotServer?.decodeSnapshot(bytes) {
        output(snapshot.summary)
      } else {
        isIntact = await server.withIsolation { $0.listRecords(bytes, output) } && isIntact
      }
    }
    return isIntact
  }
}

/// A folder that ignores all writes.
private struct ReadOnlyFolder: DataDirectory {
  let folder: URL
  /// The store to convert a first-format snapshot for, as the migration would.
  var storeType: (any StateMachine.Type)?

  func read(_ file: String) async throws -> [UInt8]? {
    let bytes = try DurableFile(existing: folder.appendingPathComponent(file))?.contents()
    guard let bytes, let storeType, file == SnapshotConversion.fileName else { return bytes }
    return SnapshotConversion(file: bytes, for: storeType)?.convertedFile ?? bytes
  }

  func append(_ bytes: [UInt8], to file: String) async throws {}
  func truncate(_ file: String, to length: Int) async throws {}
  func sync(_ file: String) async throws {}
  func rename(_ temporary: String, to file: String) async throws {}
  func syncDirectory() async throws {}
}

private struct NoTimer: RestartableTimer {
  func restart() {}
  func stop() {}
  func fire() {}
}

extension DisksContract {
  /// Outputs one line per record, and returns whether the bytes could be read to the end.
  fileprivate func listRecords(_ bytes: [UInt8], _ output: (String) -> Void) -> Bool {
    func show(at offset: Int, _ text: String) {
      output("\(offset)".rightAligned(to: 10) + "  " + text)
    }
    func showAll(_ changes: [WALChange]) {
      var offset = 0
      for change in changes {
        show(at: offset, change.summary)
        offset += encodeRecord(change).count
      }
    }
    do {
      let (changes, length) = try decodeRecords(bytes)
      showAll(changes)
      if length < bytes.count {
        show(at: length, "a torn write of \(bytes.count - length) bytes, which `recover` truncates")
      }
      let state = try replay(changes)
      output("  Recovered state: \(state.summary).")
      return true
    } catch let corruption as CorruptionError {
      // The records before the corruption are still readable.
      if let (changes, _) = try? decodeRecords(Array(bytes.prefix(max(0, corruption.offset)))) {
        showAll(changes)
      }
      show(at: corruption.offset, "corrupt: \(corruption.reason)")
      output("  A power failure can't cause this, so the server won't start with this file.")
    } catch {
      output("  The server won't start with this file: \(error).")
    }
    return false
  }
}

extension WALChange {
  fileprivate var summary: String {
    switch self {
    case .promise(let term, let votedFor): PersistentState.summary(term, votedFor)
    case .entries(let entries, let index): "after \(index): \(entries.summary)"
    }
  }
}

extension [LogEntry] {
  fileprivate var summary: String {
    guard let first else { return "no entries" }
    let text = "\(Trace.abbreviated(first.command).escapingControlCharacters) (term \(first.term))"
    return text + (count > 1 ? ", and \(count - 1) more" : "")
  }
}

extension PersistentState {
  fileprivate static func summary(_ term: Term, _ votedFor: ServerID?) -> String {
    "term \(term), " + (votedFor.map { "voted for \($0)" } ?? "no vote")
  }

  fileprivate var summary: String {
    let count = log.lastIndex.number - log.baseIndex.number
    let entries = count == 1 ? "1 entry" : "\(count) entries"
    return Self.summary(currentTerm, votedFor) + ", " + entries
      + (log.baseIndex == 0 ? "" : " after the snapshot")
  }
}

extension Snapshot {
  fileprivate var summary: String {
    "  A snapshot through index \(lastIncludedIndex) (term \(lastIncludedTerm)): "
      + "\(data.count) bytes."
  }
}
