internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// The last step that a history checks.
enum NetworkStage: Comparable {
  case replies, committing, applying, clients, eagerSending

  var step: StepID {
    switch self {
    case .replies: "4.5"
    case .committing: "4.6"
    case .applying: "4.7"
    case .clients: "4.9"
    case .eagerSending: "4.11"
    }
  }
}

/// How much a history demands. The simpler kinds run first, so basic bugs get simple messages.
enum NetworkHistoryKind {
  /// The network is reliable, and each command finishes before the next event.
  case calm
  case stormy
  /// Like `stormy`, but a deposed leader must respond to its clients at once.
  case strict
  /// Like `strict`, but clients are also canceled, or arrive at the same moment as a new term.
  case racing
  /// Like `racing`, but S1 is also deposed while its tasks wait, and every timeout takes 500 ms.
  case interrupted
  /// Like `stormy`, but S1 is also deposed and reelected before any of its tasks can run.
  case reelected
  /// The history starts with a long outage, a long log, or many clients.
  case large
}

/// Takes S1 through a random history in which it sends its own requests to correct followers.
///
/// `ServerHistory` drives the handlers itself. This one runs the heartbeat timer and the `async`
/// methods, in clusters of any size. It's confined to the simulation's thread.
final class NetworkHistory<State: ReplicationContract>: @unchecked Sendable {
  private enum Event {
    case command, burst, stream, wait, link, takeover, race, cancel
    /// Only `.interrupted` histories have these.
    case interruption, idleCommands
    case reelection
  }

  /// The number of requests after which peers stop replying, so that a flood is reported with its
  /// events before it reaches the simulator's step limit. Large histories are exempt.
  static var maxRequestCount: Int { 20_000 }

  private static var commonEvents: [Event] {
    [.command, .burst, .stream, .wait, .link, .takeover, .race, .cancel]
  }

  let history: RandomHistory
  let stage: NetworkStage
  let kind: NetworkHistoryKind
  let harness: ServerHarness<State>
  let followers: ModelFollowers
  /// The log that S1 recovered from its disk.
  let initialLog: Log
  let links: SharedVariable<[ServerID: ScriptedLink]>
  private var setup: SeededGenerator
  var report: ServerReport
  /// S1's log, including any entries that it has compacted.
  var log: Log

  /// When S1 last won an election.
  var electionTime: Duration = .zero
  /// How many commands clients had submitted by then.
  var commandsBeforeElection: Int = 0
  /// The leader that S1 has heard from in its current term.
  var otherLeader: ServerID?
  /// The highest index that another leader has committed.
  var otherCommitIndex: LogIndex = 0
  /// S1's log before and after it first removed or changed an entry as the leader.
  private(set) var changedLog: (before: Log, after: Log)?
  var checkedCommitIndex: LogIndex = 0
  var checkedRequestCount: Int = 0
  var consumer: CommitConsumerModel = CommitConsumerModel()
  var clients: SubmittedCommands = SubmittedCommands()

  init(_ history: RandomHistory, stage: NetworkStage, kind: NetworkHistoryKind) {
    var setup = history.setup
    var servers =
      kind == .large ? 3 : kind == .calm ? setup.int(in: 2...3) : setup.pick(1, 2, 3, 3, 4, 5, 5)
    if kind == .interrupted || kind == .reelected { servers = setup.pick(2, 3, 3, 3, 4, 5) }
    if stage == .committing {
      servers = setup.pick(3, 5, 5, setup.int(in: 2...9), setup.int(in: 6...9))
    }
    let length = kind == .large && stage == .applying ? 12_000 : setup.pick(0, setup.int(in: 1...5))
    let entries = (0..<length).map { offset in
      LogEntry(term: Term(min(offset / 2 + 1, 3)), command: Self.inheritedCommand(at: offset))
    }
    let saved = PersistentState(currentTerm: Log(entries).lastTerm, log: Log(entries))
    let peers = RaftTesting.peers(of: 1, clusterSize: servers)
    let states = peers.map { peer in
      let count = peer == 2 || kind == .large ? length : setup.int(in: 0...length)
      return (
        peer,
        PersistentState(currentTerm: saved.currentTerm, log: Log(Array(entries.prefix(count))))
      )
    }
    let followers = ModelFollowers(peers, saved: Dictionary(uniqueKeysWithValues: states))
    let links = SharedVariable<[ServerID: ScriptedLink]>([:])
    let simulation: Simulation = history.simulation
    let timeout: Duration = .milliseconds(kind == .interrupted ? 500 : setup.pick(30, 30, 500))
    let requestCount = SharedVariable(0)
    harness = ServerHarness(simulation, servers: servers, saved: saved) { message, peer in
      requestCount.value += 1
      if kind != .large, requestCount.value > Self.maxRequestCount {
        return .unreachable(after: .seconds(3_600))
      }
      return links.value[peer, default: .fast].outcome(in: simulation, timeout: timeout) { delay in
        followers.reply(message, peer, after: delay)
      }
    }
    (self.history, self.stage, self.kind, self.setup) = (history, stage, kind, setup)
    (self.followers, self.links) = (followers, links)
    (initialLog, log, report) = (saved.log, saved.log, ServerReport(persistent: saved))
    history.recordSetup(
      "cluster",
      "\(servers) \(servers == 1 ? "server" : "servers"); S1 runs "
        + "your code, and starts with log \(saved.log.fullDescription)"
    )
  }

  /// Any earlier leader may have appended a no-op, which S1 must treat like every other entry.
  private static func inheritedCommand(at offset: Int) -> Command {
    let commands: [Command] = ["a", "no-op", "noop", ""]
    return commands[offset % commands.count]
  }

  func run() async throws {
    defer { consumer.task?.cancel() }
    var events = setup.weighted(Self.commonEvents, by: 0, 1, 1, 3) + [.command, .wait, .takeover]
    if kind == .racing { events += [.race, .race, .cancel] }
    if kind == .interrupted { events += [.interruption, .interruption, .interruption, .link] }
    if stage == .eagerSending { events += Array(repeating: .idleCommands, count: 5) }
    if kind == .reelected { events = [.reelection, .reelection, .command, .wait, .link] }
    if kind == .calm { events = [.command, .command, .command, .takeover] }
    if stage >= .applying, kind == .calm || kind != .large && !setup.oneIn(4) { startConsumer() }
    if kind == .interrupted, harness.peers.count > 1, setup.oneIn(2) {
      setLink(to: setup.pick(from: harness.peers), .down)
    } else if kind != .calm, kind != .large {
      for peer in harness.peers where setup.oneIn(2) {
        setLink(to: peer, setup.pick(.slow, .erratic, .erratic, .lossy, .down))
      }
    }
    try await check()
    if kind == .large { try await performLargeEvent(using: &setup) }
    for var rng in history.events where kind != .large {
      try await perform(rng.pick(from: events), using: &rng)
      if kind == .calm { await runTimers(for: 120) }
      try await check()
    }
    try await finish()
    if kind == .interrupted { try await checkStillWorks() }
  }

  // MARK: - Events

  private func perform(_ event: Event, using rng: inout SeededGenerator) async throws {
    if !isLeader, event != .takeover, event != .link {
      if stage >= .clients, rng.oneIn(3) { return try await submit(count: 1, using: &rng) }
      await elect()
    }
    // Clients back off while many commands are pending. Only step 4.10 lets them pile up.
    let isBusy = log.lastIndex.number >= storedIndex.number + 10
    switch event {
    case .command where !isBusy: try await submit(count: 1, using: &rng)
    case .burst where !isBusy: try await submit(count: rng.int(in: 2...5), using: &rng)
    case .stream where !isBusy:
      for _ in 1...6 {
        try await submit(count: 1, using: &rng)
        history.record("30 ms pass")
        await runTimers(for: 30)
        try await check()
      }
    case .link where !harness.peers.isEmpty:
      setLink(to: rng.pick(from: harness.peers), rng.pick(from: ScriptedLink.allCases + [.fast]))
    case .takeover where !harness.peers.isEmpty: try await takeOver(using: &rng)
    case .race where hasRaces && !harness.peers.isEmpty && !isBusy:
      try await submit(count: rng.pick(1, 2), isRacing: true, using: &rng)
    case .cancel where stage == .applying: stopConsumer()
    case .cancel where hasRaces && !isBusy:
      try await submit(count: rng.pick(1, 1, 2), using: &rng)
      // By then, the peers may have stored the entry.
      if rng.oneIn(2) {
        await wait(milliseconds: rng.pick(1, 5, 20, 60))
        try await check()
      }
      cancelClient(using: &rng)
    case .interruption where !isBusy: try await interruptReplication(using: &rng)
    case .reelection where !isBusy: try await loseAndRegainLeadership(using: &rng)
    case .idleCommands where !isBusy:
      try await checkEagerSending { try await submit(count: 1, using: &rng) }
    case .wait where kind == .interrupted && rng.oneIn(3): await wait(milliseconds: 550)
    default: await wait(milliseconds: rng.pick(1, 5, 20, 60, 150))
    }
  }

  func wait(milliseconds: Int) async {
    history.record("\(milliseconds) ms pass")
    await runTimers(for: milliseconds)
  }

  private func performLargeEvent(using rng: inout SeededGenerator) async throws {
    await elect()
    if stage == .replies { setLink(to: 2, .down) }
    try await submit(count: stage == .clients ? 1_100 : 1, using: &rng)
    if stage == .replies {
      history.record("12 s pass")
      await runTimers(for: 12_000)
    }
    try await check()
  }

  func setLink(to peer: ServerID, _ link: ScriptedLink) {
    history.record("from now on, \(peer) \(link.rawValue)")
    links.value[peer] = link
  }

  /// Repairs the network, and verifies that every peer, client, and consumer gets everything.
  private func finish() async throws {
    if !isLeader { await elect() }
    let term = report.currentTerm
    if stage == .replies, kind == .stormy {
      // A new command can hide a mistake in `nextIndex`, so let late replies arrive without one.
      history.record("500 ms pass")
      await runTimers(for: 500)
    }
    if !links.value.isEmpty {
      history.record("from now on, every peer \(ScriptedLink.fast.rawValue)")
    }
    links.value = [:]
    // The limit allows for a leader that backtracks and sends one entry per heartbeat.
    var rounds = 0
    repeat {
      await runTimers(for: 100)
      await observe()
      rounds += 1
    } while rounds < 30 + min(log.lastIndex.number, 1_100)
      && !isCaughtUp
    history.record("\(100 * rounds) ms pass")
    if stage >= .applying, consumer.task == nil { startConsumer() }
    try await check()
    try history.expect(
      isCaughtUp || isLeader || report.currentTerm > term, .keepsLeading,
      "S1 stepped down without seeing a higher term.", expected: "leader",
      actual: report.role.rawValue)
    try checkCaughtUp()
  }

  // MARK: - The model

  var isLeader: Bool { report.role == .leader }

  var hasRaces: Bool { kind == .racing || kind == .interrupted }

  private var isCaughtUp: Bool { followers.peers(differingFrom: log).isEmpty && !isAwaitingCommit }

  var isAwaitingCommit: Bool {
    stage >= .committing && log.lastTerm == report.currentTerm && report.commitIndex < log.lastIndex
      && !mayDeferCommit
  }

  /// Whether S1 has had no reason to call `advanceCommitIndex`. A server with no peers gets no
  /// replies, so its no-op may stay uncommitted until the first command arrives.
  var mayDeferCommit: Bool {
    harness.peers.isEmpty && clients.commandCount == commandsBeforeElection
  }

  /// Whether S1 has more entries from its term than clients have asked for.
  var hasAppendedNoOp: Bool {
    let ownCount: Int = log.entries.count { $0.term == report.currentTerm }
    return ownCount > clients.commandCount - commandsBeforeElection
  }

  /// The last index of S1's log that a quorum has stored, whether or not S1 knows it.
  var storedIndex: LogIndex { quorumIndex(storedIndex(on:)) }

  func storedIndex(on peer: ServerID) -> LogIndex {
    followers.log(of: peer).lastCommonIndex(with: log)
  }

  func quorumIndex(_ index: (ServerID) -> LogIndex) -> LogIndex {
    (harness.peers.map(index) + [log.lastIndex]).quorumValue
  }

  func runTimers(for milliseconds: Int) async {
    await harness.run(
      for: .milliseconds(milliseconds), pollInterval: .milliseconds(kind == .large ? 10 : 5))
  }

  /// Lets the server's tasks finish what the event started, and then reads its state.
  func observe() async {
    await harness.wait(for: .nanoseconds(1))
    // A reply may be due at this very instant.
    await Simulation.settle()
    note(await harness.server.report)
  }

  func note(_ newReport: ServerReport) {
    let (wasLeader, oldTerm, oldLog) = (isLeader, report.currentTerm, log)
    report = newReport
    if wasLeader, !isLeader {
      history.record("S1 has stepped down, and is in term \(report.currentTerm)")
    }
    log = harness.uncompacted(report.log)
    // The model copies S1's log, so nothing else would notice this.
    if wasLeader, report.currentTerm == oldTerm, changedLog == nil, !log.extends(oldLog) {
      changedLog = (oldLog, log)
    }
  }
}
