internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Runs the learner's server as S1, with a simulated disk and scripted peers.
///
/// The harness records each state that the server goes through, to compare with what's on disk.
final class DiskHarness<State: DisksChapter>: Sendable {
  let folder: SimulatedFolder
  let base: ServerHarness<State>
  private let recordedStates = Mutex<[PersistentState]>([])
  private let lastTracedState = Mutex(PersistentState())
  /// A second server that's used only to decode files, so the one under test isn't disturbed.
  private let reader: State

  /// The server's recorded states, oldest first.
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
      if !isDone { simulation.record("disk", "starts \(operation)") }
      if isDone, operation.hasPrefix("syncing") {
        simulation.record("disk", "finishes \(operation)")
      }
    }
    folder.onFault = { simulation.record("disk", $0 == .ioError ? "fails" : "loses power") }
    folder.onSync = { [weak self] in self?.traceDurableState() }
  }

  /// Calls `save()` and records its start and end in the trace.
  func save(_ number: Int = 1) async throws {
    simulation.record("S1", "starts save \(number)")
    do { try await server.save() } catch {
      simulation.record("S1", "save \(number) throws")
      throw error
    }
    simulation.record("S1", "save \(number) returns")
  }

  /// Records the disk's current contents for the sequence diagram.
  private func traceDurableState() {
    let contents = folder.contents
    simulation.spawn { [self] in
      guard let disk = await recoverState(from: contents) else { return }
      let before = lastTracedState.withLock { lastTraced in
        defer { lastTraced = disk }
        return lastTraced
      }
      if disk != before { base.recordSave(disk, before: before) }
    }
  }

  /// Sample requests that grant votes, raise the term, and append, replace, and restore entries.
  static var requests: [any RaftRequest] {
    func append(
      _ term: Term, from leader: ServerID, after index: LogIndex = 0, _ prevLogTerm: Term = 0,
      entries: [(Term, String)] = []
    ) -> AppendEntries {
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: index, prevLogTerm: prevLogTerm,
        entries: entries.map { DiskFixtures.entry($0.0, $0.1) })
    }
    return [
      RequestVote(term: 2, candidateID: 2),
      append(2, from: 2, entries: [(1, "a"), (2, "b"), (2, "c")]),
      append(4, from: 3, after: 1, 1, entries: [(4, "d")]),
      RequestVote(term: 6, candidateID: 2, lastLogIndex: 9, lastLogTerm: 5),
      append(7, from: 2, after: 2, 4, entries: [(7, "e")]),
      // Rejected, because the candidate's log is behind.
      RequestVote(term: 8, candidateID: 3),
      // A heartbeat, and then a vote in a term that's already durable.
      append(9, from: 2),
      RequestVote(term: 9, candidateID: 3, lastLogIndex: 9, lastLogTerm: 8),
      append(10, from: 3, after: 1, 1, entries: [(2, "b"), (2, "c"), (10, "f")]),
      // Rejected, because S1 doesn't have the previous entry.
      append(11, from: 2, after: 9, 10, entries: [(11, "g")]),
      // Changes an entry, but not the term or the length of the log.
      append(11, from: 2, after: 3, 2, entries: [(11, "h")]),
      // Shortens the log, and then restores the longer one.
      append(12, from: 3, after: 1, 1, entries: [(12, "i")]),
      append(13, from: 2, after: 1, 1, entries: [(2, "b"), (2, "c"), (11, "h"), (13, "j")]),
    ]
  }

  /// Passes a request directly to its handler, without saving or sending the reply.
  ///
  /// - Returns: The index of the resulting state in `states`.
  @discardableResult
  func deliver(_ request: any RaftRequest) async -> Int {
    _ = await base.deliver(request)
    return await recordState()
  }

  /// Appends the server's current state to `states` and returns its index.
  func recordState() async -> Int {
    let state = await server.report.persistent
    return recordedStates.withLock { states in
      states.append(state)
      return states.count - 1
    }
  }

  /// Returns the state that would survive a power failure, or nil if the learner's `records` and
  /// `replay` can't read it.
  ///
  /// Directory entries count as durable here, because syncing them is the job of `open`.
  func durableState(
    leaving survivingWrites: DiskContents.SurvivingWrites = .nothing
  ) async -> PersistentState? {
    await recoverState(from: folder.contents, leaving: survivingWrites)
  }

  private func recoverState(
    from contents: DiskContents, leaving survivingWrites: DiskContents.SurvivingWrites = .nothing
  ) async -> PersistentState? {
    let files = contents.withSyncedDirectory.afterPowerFailure(leaving: survivingWrites).files
    return await reader.visit { reader in
      try? reader.replay(files.flatMap { try reader.records(in: $0.bytes).changes })
    }
  }

  /// Returns a violation unless the disk covers `states[index]`.
  func durabilityViolation(
    at index: Int, _ check: CheckContext, _ summary: @autoclosure () -> String,
    history: @autoclosure () -> String? = nil
  ) async -> RuleViolation? {
    let disk = await durableState()
    if disk?.covers(index, of: states) == true { return nil }
    return check.violation(
      summary(), history().map { [Fact("history", $0)] } ?? [],
      expected: Optional(states[index]).diskDescription, actual: disk.diskDescription)
  }

  /// Returns a harness whose server has recovered from `contents`.
  static func opened(
    on contents: DiskContents, in simulation: Simulation
  ) async throws -> DiskHarness {
    let harness = DiskHarness(simulation, on: contents)
    try await harness.server.open()
    _ = await harness.recordState()
    return harness
  }
}
