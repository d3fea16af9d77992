internal import Contracts
package import Foundation
internal import Grading
internal import Platform
internal import Raft
internal import Simulator
internal import Tracing

extension DisksChapter {
  /// Lists what stands in a server's files, for a person: record by record, as the server's own
  /// code reads them.
  ///
  /// - Returns: whether all files can be read to their end.
  package static func listFiles(in folder: URL, _ tell: @Sendable (String) -> Void) async throws
    -> Bool
  {
    let files = ReadOnlyFolder(folder: folder)
    // It only reads, so it needs neither peers nor time.
    let server = Self(
      ServerSetup(
        id: 1, peers: [], network: NoNetwork(), electionTimer: NoTimer(), heartbeatTimer: NoTimer(),
        folder: files))
    var isWhole = true
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    let taker = server as? any SnapshotsChapter
    // Only with its snapshot can the server read a log that was cut. The list says what is wrong.
    if taker != nil { try? await server.open() }
    for name in names.sorted() where !name.hasPrefix(".") {
      let bytes = try await files.read(name) ?? []
      tell("\(name), \(bytes.count) bytes")
      if taker != nil, name.hasSuffix(".new") {
        tell("  A draft that was not finished. A server does not read it.")
      } else if let snapshot = try? await taker?.snapshot(in: bytes) {
        tell(snapshot.summary)
      } else {
        isWhole = await server.visit { $0.listRecords(bytes, tell) } && isWhole
      }
    }
    return isWhole
  }
}

/// A folder that is only read, whatever the server asks for.
private struct ReadOnlyFolder: DataFolder {
  let folder: URL

  func read(_ file: String) async throws -> [UInt8]? {
    try DurableFile(existing: folder.appendingPathComponent(file))?.contents()
  }

  func append(_ bytes: [UInt8], to file: String) async throws {}
  func cut(_ file: String, to length: Int) async throws {}
  func sync(_ file: String) async throws {}
  func replace(_ file: String, with draft: String) async throws {}
  func syncFolder() async throws {}
}

private struct NoTimer: RestartableTimer {
  func restart() {}
  func stop() {}
  func fire() {}
}

extension DisksChapter {
  /// Hands over a line for each record, and says whether the bytes can be read to their end.
  fileprivate func listRecords(_ bytes: [UInt8], _ tell: (String) -> Void) -> Bool {
    func show(at place: Int, _ text: String) {
      tell("\(place)".rightAligned(to: 10) + "  " + text)
    }
    func tellAll(_ changes: [Change]) {
      var place = 0
      for change in changes {
        show(at: place, change.summary)
        place += record(of: change).count
      }
    }
    do {
      let (changes, length) = try records(in: bytes)
      tellAll(changes)
      if length < bytes.count {
        show(at: length, "a torn end of \(bytes.count - length) bytes, which `open` cuts off")
      }
      let state = try replay(changes)
      tell("  All in all: \(state.summary).")
      return true
    } catch let damage as Damage {
      // What stands before the damage can be read.
      if let (changes, _) = try? records(in: Array(bytes.prefix(max(0, damage.offset)))) {
        tellAll(changes)
      }
      show(at: damage.offset, "damaged: \(damage.reason)")
      tell("  No power cut does that, so a server does not start with this file.")
    } catch {
      tell("  A server does not start with this file: \(error).")
    }
    return false
  }
}

extension Change {
  fileprivate var summary: String {
    switch self {
    case .promise(let term, let votedFor): PersistentState.summary(term, votedFor)
    case .entries(let entries, let index):
      "after \(index): \(entries.summary)"
    }
  }
}

extension [LogEntry] {
  fileprivate var summary: String {
    guard let first else { return "nothing" }
    let text = "\(Trace.abbreviated(first.command).escapingControlCharacters) (term \(first.term))"
    return text + (count > 1 ? ", and \(count - 1) more" : "")
  }
}

extension PersistentState {
  fileprivate static func summary(_ term: Term, _ votedFor: ServerID?) -> String {
    "term \(term), " + (votedFor.map { "vote for \($0)" } ?? "no vote")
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
    "  All that the entries up to \(lastIncludedIndex) (term \(lastIncludedTerm)) have led to: "
      + "\(contents.count) bytes."
  }
}
