package import Contracts
package import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Something that a server can do once the learner has finished a certain step.
package enum ServerFeature: Sendable {
  case voting, leading, replies, committing, shortBatches, applying, clients
  case disk, rewriting
  case compaction, sessions, trimming, eagerCompaction
  case sendingSnapshots, installingSnapshots, snapshotReplies
  case configurations, changes, newServers, membership
}

extension ReplicationContract {
  /// Returns the random histories for a step, or nothing if the step adds no features.
  ///
  /// - Parameter schedule: The features that each step adds, in order. A history uses only those of
  ///   its own step and earlier ones, so a bug is reported at the first step that can expose it.
  package static func serverHistories(
    for step: StepID, count: Int, schedule: KeyValuePairs<StepID, Set<ServerFeature>>
  ) -> [Check] {
    guard let position = schedule.firstIndex(where: { $0.key == step }) else { return [] }
    let features = Set(schedule[...position].flatMap(\.value))
    let newest = schedule[position].value
    return [
      .randomHistories(
        step: step,
        "The rules so far hold after any sequence of messages, elections, and restarts.",
        call: Check.wholeServer, count: count, length: 60,
        properties: RandomHistory.Property.snapshotRules
      ) { try await ServerHistory<Self>($0, features: features, newest: newest).run() }
    ]
  }
}

/// Takes one server through a random history, and compares it with a model after every event.
///
/// The history calls the handlers, and nothing that the server sends by itself arrives, so every
/// event has a predictable result. It's confined to the simulation's thread.
final class ServerHistory<State: ReplicationContract>: @unchecked Sendable {
  enum Event: CaseIterable {
    case entries, otherLeader, delayedRequest, voteRequest, snapshotRequest, pause
    case election, command, change, replicate, delayedReply, quorumReplies
    case takeSnapshot, save, crash
  }

  let history: RandomHistory
  let features: Set<ServerFeature>
  /// The features that this step added.
  let newest: Set<ServerFeature>
  /// The property that the current event tests. It's blamed for any state that the event leaves.
  var suspect: RandomHistory.Property?
  let electionTimer: RecordedTimer = RecordedTimer()
  /// Whether S1 has installed a snapshot from a leader.
  var hasInstalled: Bool = false
  /// Whether S1 was given a long log because it keeps entries that its snapshot covers.
  var keepsEntries: Bool = false
  /// The most entries that one event adds. A few histories have logs longer than one batch.
  let maxBurst: Int
  /// While S1 leads, only one in this many crashes and requests from other servers happens.
  private let interruptionOdds: Int
  private var setup: SeededGenerator
  var cluster: RestOfCluster = RestOfCluster()
  var server: State
  var folder: SimulatedFolder?
  var report: ServerReport = ServerReport(persistent: PersistentState())

  /// S1's log, including the entries that it has compacted.
  var log: [LogEntry] = []
  /// The leader that S1 has heard from since it last started, and when.
  var lastContact: (leader: ServerID, term: Term, time: Duration)?
  /// Requests from other leaders that can still arrive, late or for a second time.
  var delayedRequests: [AnyMessage] = []
  var leadership: Leadership = Leadership()
  var delayedReplies: [PeerReply] = []
  var clients: [WaitingClient] = []
  /// The state at the last save, followed by every state since. A crash can leave parts of any.
  var unsavedStates: [UnsavedState] = []
  /// The last saved state that a restart was shown to recover.
  var lastProbed: UnsavedState?
  var commits: SharedVariable<[CommittedEntry]> = SharedVariable([])
  /// The index of the last entry that S1 yielded, or skipped because it was in a snapshot.
  var lastYielded: Int = 0
  var consumer: Task<Void, Never>?

  init(_ history: RandomHistory, features: Set<ServerFeature>, newest: Set<ServerFeature>) {
    (self.history, self.features, self.newest, setup) = (history, features, newest, history.setup)
    if features.contains(.shortBatches) {
      maxBurst = 3
      interruptionOdds = 1
    } else {
      maxBurst = setup.oneIn(12) ? 130 : setup.pick(1, 2, 3)
      interruptionOdds = setup.pick(2, 4, 12)
    }
    folder = features.contains(.disk) ? SimulatedFolder(simulation: history.simulation) : nil
    if features.contains(.sessions) { cluster.workload = setup.oneIn(6) ? .reads : .sessions }
    server = Self.makeServer(history.simulation, folder: folder, timer: electionTimer)
  }

  static func makeServer(
    _ simulation: Simulation, folder: SimulatedFolder?, saved: PersistentState = PersistentState(),
    timer: RecordedTimer = RecordedTimer()
  )
    -> State
  {
    simulation.countAppliedEntriesAsProgress()
    return State(
      ServerSetup(
        id: 1, peers: [2, 3, 4, 5],
        network: ScriptedPeers(sender: 1, simulation) { _, _ in .unreachable() },
        electionTimer: timer, heartbeatTimer: RecordedTimer(), persistedState: saved,
        directory: folder, clock: ServerClock { simulation.now }))
  }

  func run() async throws {
    defer { stop() }
    history.recordSetup("cluster", "5 servers; S1 runs your code, and starts with an empty log")
    try await open()
    unsavedStates = [UnsavedState(report, log)]
    if newest.contains(.trimming) { try await sendKeptEntries() }
    let events = drawEvents()
    // A real host saves after every request, but a slow disk lets several changes pile up.
    let savesAlways = folder != nil && setup.oneIn(2)
    if savesAlways { history.recordSetup("disk", "S1 persists its state after every event") }
    let compactsAlways = savesAlways && features.contains(.eagerCompaction) && setup.oneIn(2)
    for var rng in history.events {
      // Each step gets different histories, because it has a different number of features.
      rng = SeededGenerator(seed: rng.next() &+ UInt64(features.count))
      let before = report
      suspect = nil
      guard try await perform(rng.pick(from: events), using: &rng) else { continue }
      if savesAlways { try await save() }
      if compactsAlways, report.lastApplied > before.lastApplied {
        try await takeSnapshot()
        try await save()
      }
      try await checkState(since: before, using: &rng)
    }
  }

  /// Returns the events to draw from. Each history favors a few of them, and omits others.
  private func drawEvents() -> [Event] {
    if features.contains(.shortBatches) { return Self.shortBatchEvents }
    let weighted = setup.weighted(Event.allCases, by: 0, 1, 1, 2, 5)
    return weighted + [.entries, .entries, .entries, .otherLeader, .election, .quorumReplies]
      + favoredEvents
  }

  /// Extra chances for the snapshot events that this step is about, which need a long lead-up.
  private var favoredEvents: [Event] {
    if newest == [.newServers] { return [.change, .change, .snapshotRequest, .snapshotRequest] }
    if features.contains(.configurations) { return [] }
    if newest.contains(.installingSnapshots) {
      return [.snapshotRequest, .snapshotRequest, .snapshotRequest, .delayedRequest, .election]
    }
    if favorsSendingSnapshots {
      return [.election, .command, .quorumReplies, .delayedReply, .delayedReply]
        + repeatElement(.snapshotRequest, count: 4)
    }
    return newest.isDisjoint(with: [.compaction, .trimming]) ? [] : [.takeSnapshot, .takeSnapshot]
  }

  private var favorsSendingSnapshots: Bool {
    [[.sendingSnapshots], [.snapshotReplies], [.newServers]].contains(newest)
  }

  /// Performs an event. Returns false if the event isn't possible in the current state.
  private func perform(_ event: Event, using rng: inout SeededGenerator) async throws -> Bool {
    let mayInterrupt = !isLeader || rng.oneIn(interruptionOdds)
    switch event {
    case .entries where mayInterrupt: try await sendEntries(using: &rng)
    case .otherLeader where mayInterrupt:
      cluster.electOtherLeader(using: &rng)
      try await sendEntries(using: &rng)
    case .delayedRequest where !delayedRequests.isEmpty:
      try await deliver(rng.pick(from: delayedRequests), isLate: true)
    case .voteRequest where features.contains(.voting) && mayInterrupt:
      try await requestVote(using: &rng)
    case .snapshotRequest where features.contains(.installingSnapshots) && mayInterrupt:
      return try await sendSnapshot(using: &rng)
    case .snapshotRequest where isActiveLeader && favorsSendingSnapshots:
      try await catchUpSlowestPeer(using: &rng)
    case .pause where isActiveLeader && features.contains(.shortBatches): try await loseHeartbeats()
    case .pause where features.contains(.configurations):
      let time = Duration.milliseconds(rng.pick(50, 100, 400))
      history.record("\(ResultFormatter.describe(time)) pass")
      try await history.simulation.clock.sleep(for: time)
      try await observe()
    case .election where !isLeader && isMember: try await startElection(using: &rng)
    case .command: try await propose(using: &rng)
    case .change where features.contains(.changes) && isActiveLeader:
      try await proposeChange(using: &rng)
    case .replicate where isActiveLeader:
      // Most bugs take several exchanges with the same peer, so favor the last one.
      let (peer, isDelayed) = (rng.pick(from: rng.oneIn(2) ? peers : peers.suffix(1)), rng.oneIn(3))
      for _ in 0..<rng.pick(1, 1, 2, 4) where isActiveLeader {
        try await replicate(to: peer, isDelayed: isDelayed)
      }
    case .quorumReplies where isActiveLeader && features.contains(.shortBatches):
      try await replicatePrefix(using: &rng)
    case .quorumReplies where isActiveLeader && features.contains(.replies):
      for peer in peers.shuffled(using: &rng).prefix(3) where isActiveLeader {
        try await replicate(to: peer, isDelayed: false)
      }
    case .delayedReply where !delayedReplies.isEmpty:
      try await deliverDelayedReply(using: &rng)
    case .takeSnapshot where features.contains(.compaction): try await takeSnapshot()
    case .save where folder != nil:
      history.record("S1 persists its state")
      try await save()
    case .crash where mayInterrupt && folder != nil,
      .crash where mayInterrupt && !(server is any DisksContract):
      try await crash(using: &rng)
      return false
    default: return false
    }
    return true
  }

  // MARK: - The model

  var isLeader: Bool { report.role == .leader }

  /// Whether S1 is a leader that can still reach its followers: it's neither replaced nor removed.
  var isActiveLeader: Bool { isLeader && isMember && cluster.leader == 1 }

  var commitIndex: Int { report.commitIndex.number }

  var isMember: Bool {
    log.configuration(at: commitIndex).contains(1)
      || log.dropFirst(commitIndex).contains { $0.command.configuration?.contains(1) == true }
  }

  /// Lets the server's tasks finish what the event started, and then reads its state.
  func observe() async throws {
    try await history.simulation.clock.sleep(for: .nanoseconds(1))
    report = await server.report
    cluster.highestTerm = max(cluster.highestTerm, report.currentTerm)
    let base = report.log.baseIndex.number
    try history.expect(
      base <= cluster.committedCount, suspect ?? .compaction,
      "S1 compacted entries that aren't committed.",
      expected: "baseIndex at most \(cluster.committedCount)", actual: "baseIndex \(base)")
    log = cluster.log.prefix(base) + report.log.entries
    try history.expect(
      .logBase.during(suspect ?? .compaction),
      "S1's log has the wrong term at its base, index \(base).",
      equal: ComparedValue(
        "baseTerm", expected: log.term(at: base) ?? 0, actual: report.log.baseTerm))
    unsavedStates.append(UnsavedState(report, log))
    guard isLeader, cluster.leader == 1 else { return }
    cluster.log = log
    cluster.commit(committableIndex(leadership.stored, own: log.count))
  }

  /// Verifies S1's log, which is shown as the term of each entry.
  func expectLog(_ expected: [LogEntry], _ property: RandomHistory.Property, _ summary: String)
    throws
  {
    // Otherwise, a log that's compacted at the wrong index would seem to gain or lose entries.
    let bounds = Fact(
      "S1's log",
      "baseIndex \(report.log.baseIndex), lastIndex \(report.log.lastIndex); the logs below "
        + "start at index 1, and include compacted entries")
    try history.expect(
      property, summary, report.persistent.snapshot == nil ? [] : [bounds],
      equal: ComparedValue("log", expected: expected, actual: log) { $0.shortDescription })
  }
}
