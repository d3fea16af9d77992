internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension SnapshotsChapter {
  /// Everything that a new server could know from the files on a disk: one state for each snapshot,
  /// or none, with each log that fits it.
  func recoverableStates(on contents: DiskContents) -> [PersistentState] {
    let files = contents.files.map(\.bytes)
    let snapshots = files.compactMap { try? snapshot(in: $0) }
    let logs = files.compactMap { try? records(in: $0).changes }
    return ([nil] + snapshots).flatMap { snapshot in
      logs.compactMap { changes in
        try? changes.reduce(into: RecoveredState(after: snapshot)) { try $0.apply($1) }.state
      }
    }
  }
}

extension PersistentState {
  /// Whether a server that starts with this has all that it had in an earlier state. In `LogFixture`, no
  /// entry is ever removed.
  func includes(_ earlier: PersistentState) -> Bool {
    currentTerm >= earlier.currentTerm
      && (currentTerm > earlier.currentTerm || votedFor == earlier.votedFor
        || earlier.votedFor == nil)
      && log.lastIndex >= earlier.log.lastIndex
      && log.baseIndex == snapshot?.lastIncludedIndex ?? 0
  }
}

extension DiskContents {
  init(namedFiles files: [(name: String, bytes: [UInt8])]) {
    self.init(Dictionary(uniqueKeysWithValues: files.map { ($0.name, $0.bytes) }))
  }

  /// What a power cut may leave: of the names that were given since the folder was synced, the disk
  /// may know any one, and not the others.
  var variantsWithOneRename: [DiskContents] {
    let old = afterPowerFailure()
    return withSyncedDirectory.afterPowerFailure().files.filter { old[$0.name] != $0.bytes }.map {
      new in
      DiskContents(namedFiles: old.files.filter { $0.name != new.name } + [new])
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// The disk as a power cut would leave it now.
  func disk(leaving remains: DiskContents.SurvivingWrites = .nothing) -> DiskContents {
    folder?.contents.afterPowerFailure(leaving: remains) ?? DiskContents()
  }

  /// Whether such a disk has all that the server knew in this state. Its names are what `open` sees
  /// to, in the next step.
  func isDurable(
    _ state: PersistentState, leaving remains: DiskContents.SurvivingWrites = .nothing
  ) async -> Bool {
    guard let disk = folder?.contents.withSyncedDirectory.afterPowerFailure(leaving: remains) else {
      return false
    }
    return await server.visit { $0.recoverableStates(on: disk).contains { $0.includes(state) } }
  }

  /// What S1 knows that must survive a crash.
  var persistent: PersistentState { get async { await server.report.persistent } }

  /// Another life of S1, which has opened these files.
  func restarted(on disk: DiskContents) async throws -> ServerHarness {
    try await restarted(in: SimulatedFolder(disk, in: simulation, seed: 7))
  }

  func restarted(in folder: SimulatedFolder) async throws -> ServerHarness {
    let scene = ServerHarness(simulation, servers: peers.count + 1, folder: folder) { _, _ in
      .unreachable()
    }
    try await scene.server.open()
    return scene
  }
}
