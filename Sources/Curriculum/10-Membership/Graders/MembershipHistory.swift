internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The model's view of a configuration. `new` is empty unless it's a joint configuration.
struct Configuration: Equatable {
  let old: Set<ServerID>
  var new: Set<ServerID> = []
  /// The index of its entry, or 0 for the initial configuration.
  var index: Int = 0

  var isJoint: Bool { !new.isEmpty }
  var voters: Set<ServerID> { old.union(new) }

  var command: Command {
    isJoint
      ? Command(jointConfigurationFrom: old.sorted(), to: new.sorted())
      : Command(configuration: old.sorted())
  }

  func isQuorum(_ servers: some Sequence<ServerID>) -> Bool {
    [old, new].allSatisfy { $0.isEmpty || 2 * $0.intersection(servers).count > $0.count }
  }
}

/// Takes S1 through random configurations of one to six servers, and compares it with a model.
///
/// Unlike `ServerHistory`, it also fires S1's timers. S1 always has its leader's whole log. The
/// history is confined to the simulation's thread.
final class MembershipHistory<State: MembershipContract>: @unchecked Sendable {
  enum Event: CaseIterable {
    case entries, snapshot, election, command, save, acknowledgment, commit, change, catchUp, pause
    case heartbeats, voteRequest, preVote, timeout, read

    /// The first step in which the event can happen, and the later steps that favor it.
    var steps: [Int] {
      switch self {
      case .entries: [1, 5, 10]
      case .snapshot: [1, 10]
      case .election, .command, .save, .acknowledgment: [2, 4, 10]
      case .commit: [2, 3, 4, 10, 11]
      case .change: [3, 5, 10, 11]
      case .catchUp, .pause: [4]
      case .heartbeats: [5, 10]
      case .voteRequest: [6]
      case .preVote: [7, 10]
      case .timeout: [8, 10]
      case .read: [11]
      }
    }
  }

  static var allServers: [ServerID] { [1, 2, 3, 4, 5, 6] }

  let history: RandomHistory
  /// The step's number within the chapter. The history calls only the code up to that step.
  let step: Int
  /// Whether to leave out snapshots, outsiders' pre-votes, and most joint configurations.
  let isBasic: Bool
  /// Whether a leader's peers fall silent for most of each election timeout.
  let hasLulls: Bool
  let harness: ServerHarness<State>
  /// How the peers reply during the current event.
  let script: SharedVariable<ScriptedPeers.Script>
  var report: ServerReport = ServerReport(persistent: PersistentState())
  /// The term of each entry in S1's log, including the entries that it has compacted.
  var terms: [Term] = []
  var configurations: [Configuration]
  /// The last configuration that was overwritten.
  var overwritten: Configuration?
  /// How many entries are committed, durable on S1, and covered by a snapshot from a leader.
  var committedCount: Int = 0, durableCount: Int = 0, installedCount: Int = 0
  /// The last leader that S1 heard from, and when. S1's election timeout clears the time.
  var contact: (leader: ServerID, term: Term, time: Duration?)?
  var candidacy: RequestVote?
  var leadership: MembershipLeaderModel = MembershipLeaderModel()
  /// The outcomes of the reads that may still be waiting, oldest first.
  var reads: [TaskResults<Contracts.Outcome>] = []
  /// How many more times an event may add over a thousand entries.
  var longBursts: Int

  var server: State { harness.server }
  var now: Duration { harness.simulation.now }
  var isLeader: Bool { report.role == .leader }
  var commitIndex: Int { report.commitIndex.number }
  var latest: Configuration { configurations[configurations.count - 1] }
  var isMember: Bool { voters(from: commitIndex).contains(1) }

  init(_ history: RandomHistory, step: Int, isBasic: Bool, hasLulls: Bool) {
    var setup = history.setup
    let initialConfiguration = Self.randomServers(using: &setup).union([
      step < 10 ? setup.pick(1, 1, 1, 2) : setup.pick(1, 2)
    ])
    let script = SharedVariable<ScriptedPeers.Script> { _, _ in .unreachable() }
    (self.history, self.step, self.isBasic, self.script) = (history, step, isBasic, script)
    self.hasLulls = hasLulls
    configurations = [Configuration(old: initialConfiguration)]
    longBursts = [1, 3, 5].contains(step) && setup.oneIn(12) ? (step == 3 ? 1 : 2) : 0
    let folder = SimulatedFolder(simulation: history.simulation)
    folder.syncLatency = 50...100
    harness = ServerHarness(
      history.simulation, servers: 6, folder: folder,
      initialConfiguration: initialConfiguration.sorted()
    ) { await script.value($0, $1) }
    history.recordSetup("initial configuration", initialConfiguration.listed)
  }

  static func randomServers(using rng: inout SeededGenerator) -> Set<ServerID> {
    if rng.oneIn(8) { return [1] }
    return Set(allServers.shuffled(using: &rng).prefix(rng.pick(1, 2, 2, 3, 3, 4, 5)))
  }

  func run() async throws {
    var setup = history.setup
    let possible = Event.allCases.filter { $0.steps[0] <= step }
    let favored = possible.filter { $0.steps.contains(step) }
    let events = setup.weighted(possible, by: 0, 1, 1, 2) + favored + favored + [.entries]
    try await askQuestions(using: &setup)
    // Reach a joint configuration early, so that most events happen in one.
    for _ in 0..<(step >= 10 ? setup.pick(0, 4) : 0) where !latest.isJoint {
      _ = try await sendEntries(using: &setup)
    }
    for var rng in history.events {
      guard try await perform(rng.pick(from: events), using: &rng) else { continue }
      try await askQuestions(using: &rng)
    }
  }

  /// Performs an event. Returns false if the event isn't possible in the current state.
  func perform(_ event: Event, using rng: inout SeededGenerator) async throws -> Bool {
    switch event {
    case .entries where !isLeader || rng.oneIn(4):
      if step > 1, rng.oneIn(2) { _ = try await perform(.save, using: &rng) }
      return try await sendEntries(using: &rng)
    case .snapshot where !isBasic:
      history.record("S1 takes a snapshot")
      await server.takeSnapshot()
      report = await server.report
      let covered = configuration(at: report.persistent.snapshot?.lastIncludedIndex.number ?? 0)
      try history.expect(
        !covered.isJoint, .jointSnapshot,
        "S1 compacted a joint entry, which a snapshot can't record.",
        expected: "no snapshot yet", actual: "a snapshot that covers “\(covered.command)”")
    case .save:
      history.record("S1 persists its state")
      try await save()
    case .pause: try await pause(rng.pick(50, 140, 400))
    case .voteRequest where !isLeader || rng.oneIn(2): try await requestVote(using: &rng)
    case .preVote where !isLeader && isMember, .timeout where !isLeader:
      try await runPreVote(isTimeout: event == .timeout, using: &rng)
    case .election where !isLeader && isMember, .commit where !isLeader && isMember:
      try await runElection(using: &rng)
    case .heartbeats where isLeader: try await sendHeartbeats(using: &rng)
    default: return isLeader && isMember ? try await lead(event, using: &rng) : false
    }
    return true
  }

  func pause(_ milliseconds: Int) async throws {
    history.record("\(milliseconds) ms pass")
    // Otherwise, the model couldn't tell whether a `persist` call in the background had finished.
    try await save()
    await harness.wait(for: .milliseconds(milliseconds))
  }

  // MARK: - Configurations

  func configuration(at index: Int) -> Configuration {
    configurations.last { $0.index <= index } ?? configurations[0]
  }

  /// Returns the servers in the configuration at `index` and in all later ones.
  func voters(from index: Int) -> Set<ServerID> {
    configurations.filter { $0.index > index }
      .reduce(configuration(at: index).voters) { $0.union($1.voters) }
  }

  /// Returns a configuration that may follow the latest one.
  func nextConfiguration(using rng: inout SeededGenerator) -> Configuration? {
    if latest.isJoint { return rng.oneIn(3) ? Configuration(old: latest.new) : nil }
    if step >= 10, isLeader && step == 10 || !isBasic, !rng.oneIn(3) {
      let new = Self.randomServers(using: &rng)
      return new == latest.old ? nil : Configuration(old: latest.old, new: new)
    }
    let id = rng.pick(1, rng.pick(from: latest.old.sorted()), rng.pick(from: Self.allServers))
    return latest.old == [id] ? nil : Configuration(old: latest.old.symmetricDifference([id]))
  }

  func append(_ entry: LogEntry) {
    terms.append(entry.term)
    guard let old = entry.command.configuration ?? entry.command.jointConfiguration?.old else {
      return
    }
    let new = entry.command.jointConfiguration?.new ?? []
    configurations.append(Configuration(old: Set(old), new: Set(new), index: terms.count))
  }

  // MARK: - Other servers' requests

  /// Has another server lead, and send S1 its new entries or a snapshot.
  func sendEntries(using rng: inout SeededGenerator) async throws -> Bool {
    let rivals = voters(from: committedCount).subtracting([1]).sorted()
    guard !rivals.isEmpty else { return false }
    var (leader, term) = (contact?.leader ?? 1, report.currentTerm)
    var commands: [Command] = []
    if contact?.term != term || !rivals.contains(leader) || rng.oneIn(3) {
      (leader, term, commands) = (rng.pick(from: rivals), term.next, ["no-op"])
      truncate(to: rng.pick(terms.count, committedCount, rng.int(in: committedCount...terms.count)))
    }
    let (start, previousTerm) = (terms.count, terms.last ?? 0)
    for command in commands { append(LogEntry(term: term, command: command)) }
    for _ in 0..<rng.pick(0, 1, 1, 2, step == 5 ? 8 : 3)
    where voters(from: committedCount).contains(leader) {
      var added = [Command](repeating: "put x 1", count: burstLength(using: &rng))
      if rng.oneIn(2), latest.voters.contains(leader), let next = nextConfiguration(using: &rng) {
        // The leader has committed the previous change, and an entry from its own term.
        let ownEntry = (terms.firstIndex(of: term) ?? 0) + 1
        (committedCount, added) = (max(committedCount, latest.index, ownEntry), [next.command])
      }
      for command in added { append(LogEntry(term: term, command: command)) }
      commands += added
    }
    if rng.oneIn(3) { committedCount = terms.count }
    contact = (leader, term, now)
    var commit = rng.pick(committedCount, commitIndex, rng.int(in: commitIndex...committedCount))
    var request = AnyMessage(
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: LogIndex(start), prevLogTerm: previousTerm,
        entries: commands.map { LogEntry(term: term, command: $0) }, leaderCommit: LogIndex(commit))
    )
    if start < committedCount, committedCount == terms.count, !latest.isJoint, !isBasic,
      rng.oneIn(3)
    {
      let snapshot = Snapshot(
        lastIncludedIndex: LogIndex(terms.count), lastIncludedTerm: term,
        configuration: latest.old.sorted(), data: State.Store().serialize())
      request = AnyMessage(InstallSnapshot(term: term, leaderID: leader, snapshot: snapshot))
      (commit, installedCount) = (terms.count, terms.count)
      history.record("\(leader) sends a snapshot of \(latest.old.listed) at index \(commit)")
    } else {
      history.record(
        "\(leader), leader of term \(term), sends \(describe(after: start)), with leaderCommit "
          + "\(commit)")
    }
    _ = await server.deliver(request)
    report = await server.report
    try history.expect(
      .follower, "S1's log doesn't match its leader's.",
      equal: ComparedValue("lastIndex", expected: terms.count, actual: report.log.lastIndex.number),
      ComparedValue("commitIndex", expected: commit, actual: commitIndex))
    return true
  }

  func burstLength(using rng: inout SeededGenerator) -> Int {
    guard longBursts > 0, step == 3 ? isLeader && canStartChange : rng.oneIn(2) else {
      return rng.pick(1, 1, 4)
    }
    longBursts -= 1
    return 1_100
  }

  private func truncate(to count: Int) {
    overwritten = configurations.last { $0.index > count } ?? overwritten
    configurations.removeAll { $0.index > count }
    (terms, durableCount) = (Array(terms.prefix(count)), min(durableCount, count))
  }

  private func describe(after start: Int) -> String {
    guard start < terms.count else { return "a heartbeat" }
    let changes = configurations.filter { $0.index > start }.map {
      "\($0.index) is “\($0.command)”"
    }
    return (start + 1 == terms.count ? "entry " : "entries \(start + 1) to ") + "\(terms.count)"
      + (changes.isEmpty ? "" : " (\(changes.joined(separator: ", ")))")
  }

  var facts: [Fact] {
    [
      Fact("configuration", "“\(latest.command)”"),
      Fact("S1's log", "lastIndex \(terms.count), commitIndex \(commitIndex)"),
    ]
  }

  func expect(
    _ property: RandomHistory.Property, _ call: @autoclosure () -> String, returned actual: Bool,
    expected: Bool
  ) throws {
    try history.expect(
      actual == expected, property, "`\(call())` returned \(actual).", facts,
      expected: "\(expected)", actual: "\(actual)")
  }
}
