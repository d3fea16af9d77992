internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// The learner's server with a disk of its own: S1 of three, whose peers follow a script.
///
/// It goes through one state after the other, and the check remembers them all.
final class DiskHarness<State: DisksChapter>: Sendable {
  let folder: SimulatedFolder
  let base: ServerHarness<State>
  private let recordedStates = Mutex<[PersistentState]>([])
  private let lastTracedState = Mutex(PersistentState())
  /// A server that never starts. Its rules read the files, and the other one is not disturbed.
  private let reader: State

  /// What the server knew, in order.
  var states: [PersistentState] { recordedStates.withLock { $0 } }

  var simulation: Simulation { base.simulation }
  var server: State { base.server }

  init(
    _ simulation: Simulation, on contents: DiskContents = DiskContents(), servers: Int = 3,
    _ script: @escaping ScriptedPeers.Script = { _, _ in .unreachable() }
  ) {
    folder = SimulatedFolder(
      contents, in: simulation, seed: UInt64(simulation.randomInt(below: 1 << 30)))
    base = ServerHarness(simulation, servers: servers, folder: folder, script)
    let timer = RecordedTimer()
    reader = State(
      ServerSetup(
        id: 1, peers: [], network: NoNetwork(), electionTimer: timer, heartbeatTimer: timer))
    folder.onOperation = { operation, isDone in
      if !isDone { simulation.record("disk", "begins \(operation)") }
      if isDone, operation.hasPrefix("syncing") { simulation.record("disk", "ends \(operation)") }
    }
    folder.onFault = { simulation.record("disk", $0 == .ioError ? "fails" : "has no power") }
    folder.onSync = { [weak self] in self?.traceDurableState() }
  }

  /// Has the server save, and shows in the story when.
  func save(_ number: Int = 1) async throws {
    simulation.record("S1", "begins save \(number)")
    do { try await server.save() } catch {
      simulation.record("S1", "save \(number) throws")
      throw error
    }
    simulation.record("S1", "save \(number) returns")
  }

  /// Notes for the picture what the disk has now.
  private func traceDurableState() {
    let contents = folder.contents
    simulation.spawn { [self] in
      guard let disk = await recoverState(from: contents) else { return }
      let before = lastTracedState.withLock { shown in
        defer { shown = disk }
        return shown
      }
      if disk != before { base.recordSave(disk, before: before) }
    }
  }

  /// What its peers may tell it: votes, later terms, entries, others in their place, and the first
  /// ones once more.
  static var requests: [any RaftRequest] {
    func entries(
      _ term: Term, of leader: ServerID, after index: LogIndex = 0, _ before: Term = 0,
      are new: [(Term, String)] = []
    ) -> AppendEntries {
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: index, prevLogTerm: before,
        entries: new.map { DiskFixtures.entry($0.0, $0.1) })
    }
    return [
      RequestVote(term: 2, candidateID: 2),
      entries(2, of: 2, are: [(1, "a"), (2, "b"), (2, "c")]),
      entries(4, of: 3, after: 1, 1, are: [(4, "d")]),
      RequestVote(term: 6, candidateID: 2, lastLogIndex: 9, lastLogTerm: 5),
      entries(7, of: 2, after: 2, 4, are: [(7, "e")]),
      // Its log is too short for a vote.
      RequestVote(term: 8, candidateID: 3),
      // A heartbeat, and then a vote in a term that is saved.
      entries(9, of: 2),
      RequestVote(term: 9, candidateID: 3, lastLogIndex: 9, lastLogTerm: 8),
      entries(10, of: 3, after: 1, 1, are: [(2, "b"), (2, "c"), (10, "f")]),
      // S1 lacks the entry before this one, and refuses.
      entries(11, of: 2, after: 9, 10, are: [(11, "g")]),
      // As many entries as before, and the same term.
      entries(11, of: 2, after: 3, 2, are: [(11, "h")]),
      // A shorter log, and then the longer one again.
      entries(12, of: 3, after: 1, 1, are: [(12, "i")]),
      entries(13, of: 2, after: 1, 1, are: [(2, "b"), (2, "c"), (11, "h"), (13, "j")]),
    ]
  }

  /// Has the server learn something, without its answer leaving it.
  ///
  /// - Returns: the place of its state among the known ones.
  @discardableResult
  func deliver(_ request: any RaftRequest) async -> Int {
    _ = await base.deliver(request)
    return await recordState()
  }

  /// Remembers what the server knows now.
  func recordState() async -> Int {
    let state = await server.report.persistent
    return recordedStates.withLock { notes in
      notes.append(state)
      return notes.count - 1
    }
  }

  /// What a new server would know after a power cut, read with the rules of 5.2 and 5.4; nil where
  /// they cannot read it. Names are what `open` sees to.
  func durableState(leaving remains: DiskContents.SurvivingWrites = .nothing) async
    -> PersistentState?
  {
    await recoverState(from: folder.contents, leaving: remains)
  }

  private func recoverState(
    from contents: DiskContents, leaving remains: DiskContents.SurvivingWrites = .nothing
  ) async -> PersistentState? {
    let files = contents.withSyncedDirectory.afterPowerFailure(leaving: remains).files
    return await reader.visit { reader in
      try? reader.replay(files.flatMap { try reader.records(in: $0.bytes).changes })
    }
  }

  /// Whether the disk has what the server knew at this place.
  func isDurable(_ offset: Int) async -> Bool {
    await durableState()?.covers(offset, of: states) ?? false
  }

  /// The facts of a finding: what the server knew, and what is left of it.
  func facts(at offset: Int, label: String = "S1 knew") async -> [Fact] {
    [
      Fact(label, states[offset].shortDescription),
      Fact(
        "after a power cut", await durableState()?.shortDescription ?? "a file that cannot be read"),
    ]
  }

  /// A server that starts on these files: it has opened them when this returns.
  static func opened(
    on contents: DiskContents, in simulation: Simulation
  ) async throws -> DiskHarness {
    let scene = DiskHarness(simulation, on: contents)
    try await scene.server.open()
    _ = await scene.recordState()
    return scene
  }
}
