internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The learner's server, S1, in a cluster whose other servers are models.
///
/// The models follow Raft's rules, so S1 sees only what a real cluster could send it. They also
/// determine what's committed, even when S1 doesn't know. All state is confined to the simulation's
/// thread.
final class ReadHistory<State: ReadsContract>: @unchecked Sendable {
  let history: RandomHistory
  /// The number of the step being checked, such as 3 for step 8.3. Later steps aren't called.
  let step: Int
  let stage: ReadStage
  let lease: Duration?
  /// It's as long as a lease, as it is in a cluster.
  let electionTimeout: Duration = .milliseconds(150)
  let peers: [ServerID]
  let quorum: Quorum
  let network: HeldNetwork
  private(set) var server: State!
  private(set) var timers: (election: RecordedTimer, heartbeat: RecordedTimer)!
  var rng: SeededGenerator
  /// Whether events go unrecorded, because they're part of a larger event.
  var isQuiet: Bool = false

  var models: [ServerID: ModelServer] = [:]
  /// When each server's promise not to vote expires.
  var promises: [ServerID: Duration] = [:]
  /// The term of the latest leader, and the index of its no-op if it's a model.
  var latestLeader: (term: Term, noOpIndex: LogIndex) = (0, 0)
  /// The contents of the store at each committed index.
  private(set) var stores: [KeyValue.Store] = [KeyValue.Store()]
  private(set) var committedLog: Log = Log()
  private var writeCount: Int = 0
  /// One in this many writes is a delete or a compare-and-set, as opposed to a put.
  private let nonPutOdds: Int

  /// S1's state when it was last observed.
  private(set) var report: ServerReport
  /// S1's log, including any entries that it has compacted.
  var log: Log = Log()
  /// The terms that S1 has won, and the last index that it had before it won the latest.
  private(set) var termsWon: [Term] = []
  private(set) var lastInheritedIndex: LogIndex = 0
  var highestTerm: Term = 0
  /// The requests outside a round whose replies have just reported a higher term.
  var deposingRPCs: [HeldNetwork.RPC] = []
  /// How many requests outside a round have failed, by the time when S1 sent them.
  var failureCounts: [Duration: Int] = [:]
  var round: Int = 0
  var isHeartbeatDue: Bool = false
  /// What S1 did to its heartbeat timer when its tasks last ran.
  var heartbeatEffect: RecordedTimer.Effect?
  /// Whether S1 has received a reply to a round from an earlier term.
  var hasOldReply: Bool = false
  var acknowledged: [ServerID: HeldNetwork.RPC] = [:]
  /// The latest round that each peer has acknowledged.
  var answered: [ServerID: Int] = [:]
  /// The latest round that a quorum had acknowledged when the election timer last started, and the
  /// peers that have since acknowledged a newer one.
  var sinceTimeout: (round: Int, peers: Set<ServerID>) = (0, [])
  /// The calls that have yet to return, oldest first.
  var calls: [ReadCall] = []
  var callCount: Int = 0
  /// How many of S1's requests have had their terms checked.
  var checkedRequestCount: Int = 0
  /// The election that S1 has started, but whose votes have been held back.
  var candidacy: RequestVote?

  var now: Duration { history.simulation.now }
  var isLeader: Bool { report.role == .leader }
  var confirmedRound: Int {
    (peers.map { answered[$0] ?? 0 } + [round]).quorumValue
  }

  init(_ history: RandomHistory, step: Int, stage: ReadStage) {
    (self.history, self.step, self.stage) = (history, step, stage)
    lease = step == 9 ? electionTimeout : nil
    rng = history.setup
    let size =
      stage == .longTerm || stage.startsAsFollower ? 3 : rng.pick(1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5)
    peers = RaftTesting.peers(of: 1, clusterSize: size)
    quorum = Quorum(of: size)
    network = HeldNetwork(history.simulation)
    report = ServerReport(persistent: PersistentState())
    nonPutOdds = rng.pick(4, 4, 1)
    for _ in 0..<(rng.oneIn(40) ? 100 : rng.pick(0, 0, 1, 1, 1, 2, 3, 12)) {
      log.append(LogEntry(term: 1, command: makeWrite()))
    }
    let saved = PersistentState(currentTerm: 1, log: log)
    let lagging = peers.suffix(stage == .stableLeader || rng.oneIn(4) ? 0 : size - quorum.size)
    for peer in peers {
      models[peer] = ModelServer(
        peer, peers: RaftTesting.peers(of: peer, clusterSize: size),
        saved: lagging.contains(peer) ? PersistentState() : saved)
    }
    commit(log, through: log.lastIndex)
    start(from: saved)
    history.recordSetup(
      "cluster",
      (size == 1 ? "1 server" : "\(size) servers")
        + (lease.map { ", leases of \(ResultFormatter.describe($0))" } ?? "")
        + (log.isEmpty ? "" : "; a leader in term 1 committed \(log.fullDescription)"))
  }

  /// Starts S1, abandoning any earlier instance along with its calls and RPCs.
  func start(from saved: PersistentState) {
    let simulation = history.simulation
    simulation.countAppliedEntriesAsProgress()
    timers = (RecordedTimer(), RecordedTimer())
    (calls, network.inFlight, isHeartbeatDue) = ([], [], false)
    report = ServerReport(persistent: saved)
    server = State(
      ServerSetup(
        id: 1, peers: peers, network: network, electionTimer: timers.election,
        heartbeatTimer: timers.heartbeat, persistedState: saved,
        lease: lease.map { Lease(duration: $0) { simulation.now } },
        clock: ServerClock { simulation.now }))
  }

  func record(_ text: @autoclosure () -> String) {
    guard !isQuiet else { return }
    history.record(lease == nil ? text() : "(\(now.nanoseconds / 1_000_000) ms) \(text())")
  }

  /// Advances the clock without running any of S1's tasks.
  func advance(by duration: Duration) { history.simulation.block(for: max(.zero, duration)) }

  /// Returns a command that usually changes the value of a or b.
  func makeWrite() -> Command {
    writeCount += 1
    let (key, value) = (rng.pick("a", "a", "a", "b"), "\(writeCount)")
    guard rng.oneIn(nonPutOdds) else {
      return KeyValue.Operation.put(key: key, value: value).command
    }
    let swap = KeyValue.Operation.compareAndSet(
      key: key, expected: self.value(of: key, at: stores.count - 1), value: value)
    return rng.pick(.delete(key: key), swap, swap).command
  }

  func value(of key: String, at index: Int) -> String? {
    var store = stores[index]
    guard case .value(let value) = store.apply(.get(key: key)) else { return nil }
    return value
  }

  /// Notes that a leader has committed `log` through `index`.
  func commit(_ log: Log, through index: LogIndex) {
    while stores.count <= index.number, let entry = log[LogIndex(stores.count)] {
      var store = stores[stores.count - 1]
      _ = store.apply(entry.command)
      stores.append(store)
      committedLog.append(entry)
    }
  }

  /// Updates the model with what S1 has appended and committed.
  func observe(_ server: isolated State) {
    let wasLeader = isLeader
    report = server.report
    if isLeader, termsWon.last != report.currentTerm {
      termsWon.append(report.currentTerm)
      lastInheritedIndex = log.lastIndex
    }
    while log.lastIndex < report.log.lastIndex {
      log.append(
        report.log[log.lastIndex.next] ?? LogEntry(term: report.log.lastTerm, command: "no-op"))
    }
    if wasLeader || isLeader { commit(log, through: report.commitIndex) }
    if isLeader, report.currentTerm > latestLeader.term { latestLeader = (report.currentTerm, 0) }
  }
}
