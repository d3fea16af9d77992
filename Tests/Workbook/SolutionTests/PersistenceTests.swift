import Contracts
import Raft
import Testing

@testable import Solution09

/// The state of a chapter 9 server while its disk is busy.
@Suite(.concurrent) struct PersistenceTests {
  @Test func `durableState describes the old files until both are replaced`() async throws {
    let folder = ObservedFolder()
    let server = makeServer(State.self, folder)
    await folder.observe { file in
      file == "snapshot.new" ? await server.withIsolation { ($0.log, $0.durableState.log) } : nil
    }
    let entries = (1...12).map { LogEntry(term: 1, command: Command("put k\($0 % 3) \($0)")) }
    for (lastIndex, leaderCommit) in [(8, 0), (12, 6)] {
      _ = await server.receive(
        AppendEntries(
          term: 1, leaderID: 2, entries: Array(entries.prefix(lastIndex)),
          leaderCommit: LogIndex(leaderCommit)))
      await server.takeSnapshot()
      try await server.persist()
    }
    let (log, saved) = try #require(await folder.observedLogs)
    #expect(log.baseIndex == 6 && log.lastIndex == 12)
    #expect(saved.baseIndex == 0 && saved.lastIndex == 8)
    #expect(log.lastCommonIndex(with: saved) == 8)
  }

  @Test func `a leader's term is durable before its snapshot`() async throws {
    let folder = ObservedFolder()
    let server = makeServer(State.self, folder)
    let snapshot = Snapshot(
      lastIncludedIndex: 9, lastIncludedTerm: 1, configuration: [1, 2, 3],
      data: SessionStore().serialize())
    let request = InstallSnapshot(term: 3, leaderID: 2, snapshot: snapshot)
    _ = try await server.handleRequest(AnyMessage(request))
    let first = try #require(await folder.syncs.first)
    #expect(first.file == "log")
    #expect(
      try await server.decodeRecords(first.bytes).changes == [.promise(term: 3, votedFor: nil)])
  }

  @Test func `a leader whose term is older than the snapshot can't append entries`() async {
    let server = makeServer(State.self, ObservedFolder())
    // The power failed after the server saved a leader's snapshot, but before it saved the term.
    await server.withIsolation {
      ($0.currentTerm, $0.log) = (2, Log([], baseIndex: 3, baseTerm: 5))
    }
    let entries = Array(repeating: LogEntry(term: 2, command: "no-op"), count: 4)
    let reply = await server.deliver(
      AnyMessage(AppendEntries(term: 2, leaderID: 2, entries: entries)))
    #expect((reply?.base as? AppendEntries.Reply)?.success == false)
    #expect(await server.log.isEmpty)
  }
}

/// A folder that records its fsyncs, and lets a test inspect the server before each write.
private actor ObservedFolder: DataDirectory {
  typealias Observer = @Sendable (_ file: String) async -> (log: Log, saved: Log)?

  private(set) var observedLogs: (log: Log, saved: Log)?
  /// Each fsync, with the bytes that it made durable.
  private(set) var syncs: [(file: String, bytes: [UInt8])] = []
  private var unsynced: [String: [UInt8]] = [:]
  private var observer: Observer = { _ in nil }

  func observe(_ observer: @escaping Observer) { self.observer = observer }

  func append(_ bytes: [UInt8], to file: String) async {
    observedLogs = await observer(file) ?? observedLogs
    unsynced[file, default: []] += bytes
  }
  func read(_ file: String) -> [UInt8]? { nil }
  func truncate(_ file: String, to length: Int) {}
  func sync(_ file: String) { syncs.append((file, unsynced.removeValue(forKey: file) ?? [])) }
  func rename(_ temporary: String, to file: String) {}
  func syncDirectory() {}
}
