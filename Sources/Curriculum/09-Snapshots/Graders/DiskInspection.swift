internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import ServerHistories
internal import Simulator

extension SnapshotsContract {
  /// Returns every state that a server could recover from a disk.
  ///
  /// Solutions choose their own file names, so this tries every file that decodes as a log, both on
  /// its own and with every file that decodes as a snapshot.
  func recoverableStates(from contents: DiskContents) -> [PersistentState] {
    let (snapshots, logs) = decodeFiles(of: contents)
    return ([nil] + snapshots).flatMap { snapshot in
      logs.compactMap { try? replay($0, on: snapshot).get() }
    }
  }

  /// Describes what a server would recover instead of `expected`, or the error that it would get.
  func describeRecovery(from contents: DiskContents, comparedWith expected: PersistentState)
    -> String
  {
    switch likeliestRecovery(from: contents) {
    case .success(let state): state.summary(comparedWith: expected)
    case .failure(let error): "the files can't be replayed: \(error)"
    case nil: "no file that decodes as a log"
    }
  }

  /// Replays the most recent log on the most recent snapshot, or returns nil if there's no log.
  ///
  /// A temporary file may decode too, but it's usually empty or incomplete.
  func likeliestRecovery(from contents: DiskContents) -> Result<PersistentState, any Error>? {
    func recency(of changes: [WALChange]) -> (term: Term, count: Int) {
      var latest: Term = 0
      for case .promise(let term, _) in changes { latest = term }
      return (latest, changes.count)
    }
    let (snapshots, logs) = decodeFiles(of: contents)
    guard let log = logs.max(by: { recency(of: $0) < recency(of: $1) }) else { return nil }
    return replay(log, on: snapshots.max { $0.lastIncludedIndex < $1.lastIncludedIndex })
  }

  private func decodeFiles(of contents: DiskContents) -> (
    snapshots: [Snapshot], logs: [[WALChange]]
  ) {
    let files = contents.files.map(\.bytes)
    let snapshots = RunLog.withSideRun { files.compactMap { try? decodeSnapshot($0) } }
    let logs = RunLog.withSideRun { files.compactMap { try? decodeRecords($0).changes } }
    return (snapshots, logs)
  }

  private func replay(_ changes: [WALChange], on snapshot: Snapshot?)
    -> Result<PersistentState, any Error>
  {
    Result {
      try changes.reduce(into: RecoveredState(snapshot: snapshot)) { try $0.apply($1) }.state
    }
  }

  func fileFacts(of contents: DiskContents) -> [Fact] {
    let facts = contents.files.map { Fact("on disk", "\($0.name): \(describeFile($0.bytes))") }
    return facts.isEmpty ? [Fact("on disk", "no files")] : facts
  }

  private func describeFile(_ bytes: [UInt8]) -> String {
    if bytes.isEmpty { return "empty" }
    if let snapshot = try? decodeSnapshot(bytes) {
      return "a snapshot through index \(snapshot.lastIncludedIndex)"
    }
    let changes: [WALChange]
    do { changes = try decodeRecords(bytes).changes } catch {
      return "neither a snapshot nor a log (\(error))"
    }
    if changes.isEmpty { return "neither a snapshot nor a complete record" }
    var metadata = "no term or vote"
    var indexes = 0..<0
    var lastIndex: LogIndex?
    var gaps: String = ""
    for change in changes {
      switch change {
      case .promise(let term, let votedFor):
        metadata = "term \(term), votedFor \(votedFor.shortDescription)"
      case .entries(let entries, let index):
        if let lastIndex, index > lastIndex { gaps += ", with a gap after index \(lastIndex)" }
        lastIndex = index + entries.count
        let next = index.next.number
        indexes = (indexes.isEmpty ? next : min(indexes.lowerBound, next))..<next + entries.count
      }
    }
    guard let first = indexes.first, let last = indexes.last else {
      return "\(metadata), no entries"
    }
    return "\(metadata), " + (first == last ? "entry \(first)" : "entries \(first) through \(last)")
      + gaps
  }
}

extension PersistentState {
  /// Returns whether this state preserves everything in `earlier`.
  ///
  /// Comparing the logs by length is enough, because `LogFixture` never overwrites an entry.
  func includes(_ earlier: PersistentState) -> Bool {
    currentTerm >= earlier.currentTerm
      && (currentTerm > earlier.currentTerm || votedFor == earlier.votedFor
        || earlier.votedFor == nil)
      && log.lastIndex >= earlier.log.lastIndex && log.baseIndex == snapshot?.lastIncludedIndex ?? 0
  }

  /// Returns whether two states have the same term, vote and entries. Their snapshots may differ.
  func isEquivalent(to other: PersistentState) -> Bool {
    durableSummary == other.durableSummary && log.lastCommonIndex(with: other.log) == log.lastIndex
  }

  /// Verifies that a recovered log has the term of the snapshot's last entry.
  func expectBaseTerm(_ facts: [Fact]) throws {
    guard let snapshot, log.baseIndex == snapshot.lastIncludedIndex,
      log.baseTerm != snapshot.lastIncludedTerm
    else { return }
    throw RandomHistory.Property.logBase.violation(
      at: "9.6", "S1 recovered a log with the wrong term at its base, index \(log.baseIndex).",
      facts,
      expected: "baseTerm \(snapshot.lastIncludedTerm)", actual: "baseTerm \(log.baseTerm)")
  }

  var durableSummary: String {
    "term \(currentTerm), votedFor \(votedFor.shortDescription), "
      + "last entry \(log.lastIndex) (term \(log.lastTerm))"
  }

  /// Returns `durableSummary`, plus any difference from `expected` that the summary omits.
  func summary(comparedWith expected: PersistentState) -> String {
    let snapshotIndex = snapshot?.lastIncludedIndex ?? 0
    if log.baseIndex != snapshotIndex {
      return "\(durableSummary), baseIndex \(log.baseIndex), snapshot at index \(snapshotIndex)"
    }
    guard durableSummary == expected.durableSummary else { return durableSummary }
    return "\(durableSummary), but entry \(log.lastCommonIndex(with: expected.log).next) differs"
  }
}

extension DiskContents {
  typealias File = (name: String, bytes: [UInt8])

  init(namedFiles files: [File]) {
    self.init(Dictionary(uniqueKeysWithValues: files.map { ($0.name, $0.bytes) }))
  }

  /// The possible disk contents if exactly one of the unsynced renames survives a power failure.
  var variantsWithOneRename: [DiskContents] {
    let old = afterPowerFailure()
    let renamed = withSyncedDirectory.afterPowerFailure().files.filter { old[$0.name] != $0.bytes }
    return renamed.map { renamedFile in
      DiskContents(namedFiles: old.files.filter { $0.name != renamedFile.name } + [renamedFile])
    }
  }
}

extension ServerHarness where State: SnapshotsContract {
  /// Returns the disk as it would be after a power failure right now.
  func disk(survivingWrites writes: DiskContents.SurvivingWrites = .nothing) -> DiskContents {
    folder?.contents.afterPowerFailure(survivingWrites: writes) ?? DiskContents()
  }

  /// Returns whether `state` would survive a power failure right now.
  ///
  /// This assumes that the directory has been fsynced, because that's the job of `recover` (step
  /// 9.6).
  func isDurable(
    _ state: PersistentState, survivingWrites writes: DiskContents.SurvivingWrites = .nothing
  ) async -> Bool {
    guard let disk = folder?.contents.withSyncedDirectory.afterPowerFailure(survivingWrites: writes)
    else {
      return false
    }
    return await server.withIsolation {
      $0.recoverableStates(from: disk).contains { $0.includes(state) }
    }
  }

  var persistentState: PersistentState { get async { await server.report.persistent } }

  /// Returns a new incarnation of S1 that has recovered from the given disk.
  func restarted(disk: DiskContents) async throws -> ServerHarness {
    try await restarted(folder: SimulatedFolder(disk, simulation: simulation, seed: 7))
  }

  func restarted(folder: SimulatedFolder) async throws -> ServerHarness {
    let harness = ServerHarness(simulation, servers: peers.count + 1, folder: folder) { _, _ in
      .unreachable()
    }
    try await harness.server.recover()
    return harness
  }
}
