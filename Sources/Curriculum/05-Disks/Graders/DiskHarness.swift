internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Runs the learner's server as S1, with a simulated disk and scripted peers.
///
/// The harness records the server's states so that checks can compare them with what's on disk.
final class DiskHarness<State: DisksContract>: Sendable {
  let folder: SimulatedFolder
  let base: ServerHarness<State>
  private let recordedStates = Mutex<[PersistentState]>([])
  private let lastTracedState = Mutex(PersistentState())
  /// A second server, used to decode files without disturbing the server under test.
  private let reader: State = .offline()

  /// The server's recorded states, oldest first.
  var states: [PersistentState] { recordedStates.withLock { $0 } }

  var simulation: Simulation { base.simulation }
  var server: State { base.server }

  init(
    _ simulation: Simulation, servers: Int = 3,
    _ script: @escaping ScriptedPeers.Script = { _, _ in .unreachable() }
  ) {
    folder = SimulatedFolder(
      simulation: simulation, seed: UInt64(simulation.randomInt(below: 1 << 30)))
    base = ServerHarness(simulation, servers: servers, folder: folder, script)
    folder.onOperation = { operation, isDone in
      if !isDone { simulation.record("disk", "starts \(operation)") }
      if isDone, operation.isFsync {
        simulation.record("disk", "finishes \(operation)")
      }
    }
    folder.onFault = { simulation.record("disk", $0 == .ioError ? "fails" : "loses power") }
    folder.onSync = { [weak self] in self?.traceDurableState() }
  }

  /// Calls `persist()` and records its start and end in the trace.
  func save(number: Int = 1) async throws {
    simulation.record("S1", "starts persist() call \(number)")
    do { try await server.persist() } catch {
      simulation.record("S1", "persist() call \(number) throws: \(error)")
      throw error
    }
    simulation.record("S1", "persist() call \(number) returns")
  }

  /// Records the disk's current contents for the sequence diagram.
  private func traceDurableState() {
    // This replays the whole file, so give up on a loop that keeps writing.
    guard folder.syncCount <= 500 else { return }
    let contents = folder.contents
    simulation.spawn { [self] in
      guard let diskState = await recoverState(from: contents).state else { return }
      let previousState = lastTracedState.withLock { lastTraced in
        defer { lastTraced = diskState }
        return lastTraced
      }
      if diskState != previousState { base.recordSave(diskState, before: previousState) }
    }
  }

  /// Passes a request directly to its handler. Nothing is persisted, and no reply is sent.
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

  /// Returns the state that would survive a power failure, as read by the learner's code.
  ///
  /// Directory entries count as durable here, because `recover` is responsible for syncing them.
  func durableState(
    survivingWrites: DiskContents.SurvivingWrites = .nothing
  ) async -> DiskReading {
    await recoverState(from: folder.contents, survivingWrites: survivingWrites)
  }

  /// Returns the state that `contents` would hold after a power failure, like `durableState`.
  func recoverState(
    from contents: DiskContents, survivingWrites: DiskContents.SurvivingWrites = .nothing
  ) async -> DiskReading {
    let files = contents.withSyncedDirectory.afterPowerFailure(survivingWrites: survivingWrites)
      .files
    return await reader.withIsolation { reader in
      RunLog.withSideRun {
        DiskReading {
          try reader.replay(files.flatMap { try reader.decodeRecords($0.bytes).changes })
        }
      }
    }
  }

  /// Throws a violation unless `states[index]`, or a state that supersedes it, is durable.
  func expectDurable(
    _ index: Int, _ check: CheckContext, _ summary: String, history: String? = nil
  ) async throws {
    let diskState = await durableState()
    try check.expect(
      diskState.state?.covers(stateAt: index, in: states) == true, summary,
      history.map { [Fact("history", $0)] } ?? [],
      expected: DiskReading.success(states[index]).diskDescription,
      actual: diskState.diskDescription)
  }
}
