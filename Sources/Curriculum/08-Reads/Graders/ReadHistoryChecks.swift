internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Simulator
internal import Tracing

/// A kind of history. The simple kinds come first, so that basic bugs get simple messages.
enum ReadStage: Comparable {
  /// Clients call S1 only while it isn't the leader.
  case nonLeader
  /// S1 has no rivals, and its peers start out with all of its entries.
  case stableLeader
  /// S1 first leads for long enough to reach any limit on rounds.
  case longTerm
  case oneCallAtATime
  /// The only call is `confirmLeadership`.
  case leadershipChecks
  /// S1 follows a leader that keeps committing writes.
  case follower
  /// Like `follower`, but S1 first serves a read while it's far behind the leader.
  case backlog
  /// S1 first loses its quorum for many rounds, while a call is pending.
  case longOutage
  /// Leaders change before they can get much done.
  case turnover
  /// Calls wait for the same round or reply, and writes commit between them.
  case sharing
  /// A call's replies are delayed until another call has begun, often in a new term or role.
  case overtaking
  /// Several calls are waiting, perhaps behind one another, while S1's term or role changes.
  case queueing
  case anything

  /// The number of events in the longest history.
  var length: Int {
    switch self {
    case .sharing, .overtaking, .queueing: 4
    case .longTerm, .backlog, .longOutage: 6
    case .turnover: 12
    case .follower, .anything: 48
    default: 32
    }
  }

  var allowsOverlap: Bool { self == .nonLeader || self > .oneCallAtATime }
  var startsAsFollower: Bool { self == .follower || self == .backlog }
}

extension ReadsChecks {
  static var historyStatement: String {
    "The rules so far hold after any sequence of reads, writes, replies, and elections."
  }

  /// Creates a check that runs S1 through random histories, using the code up to `step`.
  static func histories(_ step: StepID, _ stage: ReadStage, count: Int) -> Check {
    .randomHistories(
      step: step, historyStatement, call: Check.wholeServer, count: count, length: stage.length,
      properties: RandomHistory.Property.all
    ) { history in
      try await ReadHistory<State>(history, step: step.position, stage: stage).run()
    }
  }
}

extension ReadHistory {
  /// Runs S1's tasks until they're all waiting, and checks everything that must always be true.
  ///
  /// - Returns: What S1 did to its election timer.
  @discardableResult
  func runTasks(mayStepDown: Bool = false) async throws -> RecordedTimer.Effect? {
    let before = report
    try await history.simulation.clock.sleep(for: .nanoseconds(1))
    try await inspect(server)
    // The model copies S1's entries, so nothing else would notice this.
    try history.expect(
      before.role != .leader || report.currentTerm > before.currentTerm
        || report.log.lastIndex >= before.log.lastIndex, isLeader ? .appendOnly : .keepsState,
      "S1 removed entries from its own log "
        + (isLeader ? "while it was the leader." : "when it stepped down."),
      expected: "last index at least \(before.log.lastIndex)",
      actual: "last index \(report.log.lastIndex)")
    heartbeatEffect = timers.heartbeat.takeEffect()
    if let heartbeatEffect { isHeartbeatDue = heartbeatEffect == .fired }
    let timerEffect = timers.election.takeEffect()
    if timerEffect != nil { sinceTimeout = (confirmedRound, []) }
    try expectAdoptedTerms(before: before)
    for call in calls where call.result != nil { try expectValidResult(of: call, before: before) }
    calls.removeAll { $0.result != nil }
    for call in calls where call.report.currentTerm == report.currentTerm {
      call.isConfirmedInOwnTerm = quorum.isReached(by: call.witnesses.count + 1)
    }
    try history.expect(
      mayStepDown || isLeader || before.role != .leader || report.currentTerm > before.currentTerm,
      .staysLeader, "S1 stepped down without a timeout or a higher term.", expected: "leader",
      actual: report.role.rawValue)
    for call in calls { try expectReasonToWait(for: call) }
    return timerEffect
  }

  private func inspect(_ server: isolated State) throws {
    observe(server)
    try expectOwnTerms()
    if step >= 6, !isLeader { try expectValidFollower() }
    guard step >= 2, isLeader else { return }
    if step == 3, stage >= .overtaking { try expectOriginalRequests() }
    let index = server.readIndex()
    func expect(
      _ condition: Bool, _ property: RandomHistory.Property, _ problem: String,
      _ bound: @autoclosure () -> String
    ) throws {
      try history.expect(
        condition, property, "S1's read index \(problem).", [Fact("S1", report.shortDescription)],
        expected: "readIndex \(bound())", actual: "readIndex \(index)")
    }
    try expect(
      index >= lastInheritedIndex, .coversEarlierTerms,
      "doesn't cover the entries from earlier terms", "at least \(lastInheritedIndex)")
    try expect(
      index >= report.commitIndex, .coversCommitted, "is below its commit index",
      "at least \(report.commitIndex)")
    try expect(
      index <= log.lastIndex, .withinLog, "is past the end of its log", "at most \(log.lastIndex)")
  }

  /// Checks the requests that S1 has sent as a leader since the last call.
  private func expectOwnTerms() throws {
    defer { checkedRequestCount = network.sentCount }
    for rpc in network.sent[checkedRequestCount...] {
      guard let request = LeaderRequest(rpc.request),
        let flaw = request.flaw(hasWonTerm: termsWon.contains(request.term))
      else { continue }
      try history.expect(
        false, .ownTerm, "S1 sent \(rpc.peer) \(flaw.description).",
        [Fact("terms won", termsWon.map(\.description).shortDescription)], expected: flaw.expected,
        actual: rpc.request.shortDescription)
    }
  }

  private func expectOriginalRequests() throws {
    for peer in peers {
      let requests: [RoundRequest] = network.sent.filter { $0.peer == peer }.map { rpc in
        RoundRequest(rpc.request, round: rpc.round ?? round, isAcknowledged: rpc.hasSucceeded)
      }
      try history.expectOriginalRequests(
        requests, to: peer, matchIndex: report.matchIndex[peer] ?? 0, term: report.currentTerm)
    }
  }

  /// Checks that follower reads send valid requests, and don't commit anything.
  private func expectValidFollower() throws {
    for rpc in network.inFlight where rpc.request.base is ReadIndex {
      try history.expect(
        CallRule.freshValue.property(for: .followerRead(key: "")),
        "S1 asked for a read index under another server's ID.",
        equal: ComparedValue("followerID", expected: 1, actual: rpc.request.sender))
    }
    let index = report.commitIndex
    try history.expect(
      index <= committedLog.lastIndex && log.term(at: index) == committedLog.term(at: index),
      CallRule.leadersEntry.property(for: .followerRead(key: "")),
      "S1 committed an entry that no leader has committed.", [Fact("S1", report.shortDescription)],
      expected: "commitIndex at most \(log.lastCommonIndex(with: committedLog))",
      actual: "commitIndex \(index)")
  }

  /// Checks S1 after a ReadIndex reply. Such a reply isn't a heartbeat.
  func expectUnaffected(by reply: ReadIndex.Reply) async throws {
    let before = report
    let timerEffect = try await runTasks(mayStepDown: true)
    guard report.currentTerm == before.currentTerm, reply.index != nil else { return }
    try history.expect(
      CallRule.oldIndex.property(for: .followerRead(key: "")),
      "A ReadIndex reply for term \(reply.term) changed S1's role or leader.",
      equal: ComparedValue("role", expected: before.role, actual: report.role),
      ComparedValue("leader", expected: before.leader, actual: report.leader) {
        $0.shortDescription
      })
    try history.expect(
      isLeader || timerEffect == nil, .keepsTimer, "A ReadIndex reply changed S1's election timer.",
      expected: "timer unchanged", actual: "timer \(timerEffect.shortDescription)")
  }

  func expectNoOp(after oldLog: Log) throws {
    let entries = log.suffix(from: oldLog.lastIndex.next)
    try history.expect(
      !entries.isEmpty && entries.allSatisfy { $0.term == report.currentTerm }
        && report.log.lastCommonIndex(with: oldLog) >= oldLog.lastIndex, .noOp,
      "S1 didn't begin its term by adding an entry from that term to its log.",
      expected: "log \(oldLog.fullDescription), then an entry from term \(report.currentTerm)",
      actual: "log \(report.log.fullDescription)")
    for entry in entries {
      guard let operation = KeyValue.Operation(entry.command) else { continue }
      try history.expect(
        operation == .get(key: operation.key), .harmlessNoOp,
        "S1 began its term with a command that modifies the store.",
        expected: "a command with no effect, such as “no-op”", actual: "“\(entry.command.text)”")
    }
    try history.expect(
      !peers.isEmpty || report.commitIndex == log.lastIndex, .commitsAlone,
      "S1 is a quorum by itself, but it didn't commit its log.",
      expected: "commitIndex \(log.lastIndex)", actual: "commitIndex \(report.commitIndex)")
  }

  /// Checks the RPCs that S1 sent when its heartbeat timer fired.
  func expectRound(since sentCount: Int, wasLeader: Bool) throws {
    let recipients = Set(network.inFlight.filter { $0.number >= sentCount }.map(\.peer))
    try history.expect(
      .rounds, "S1, \(wasLeader ? "the leader" : "not the leader"), sent the wrong heartbeats.",
      equal: ComparedValue("recipients", expected: wasLeader ? Set(peers) : [], actual: recipients)
      { $0.listed })
    try history.expect(
      !wasLeader || timers.heartbeat.isRunning, .rounds, "S1 didn't schedule its next round.",
      expected: "heartbeat timer running", actual: "heartbeat timer stopped")
  }

  /// Checks S1 after its election timer fired. `responders` had replied since the last time.
  func expectCheckQuorum(before: ServerReport, responders: Set<ServerID>) throws {
    try history.expect(
      isLeader || !quorum.isReached(by: responders.count + 1), .staysLeader,
      "S1 stepped down, although a quorum had acknowledged a round since its last timeout.",
      expected: "leader", actual: report.role.rawValue)
    try history.expect(
      timers.election.isRunning, .stepsDown, "S1 didn't restart its election timer.",
      expected: "timer running", actual: "timer stopped")
    guard report.currentTerm == before.currentTerm else { return }
    try history.expect(
      .keepsState, "A timeout changed S1's state in the wrong way.",
      equal: ComparedValue("role", expected: isLeader ? .leader : .follower, actual: report.role),
      ComparedValue("votedFor", expected: before.votedFor, actual: report.votedFor) {
        $0.shortDescription
      },
      ComparedValue("last index", expected: log.lastIndex, actual: report.log.lastIndex))
  }

  func expectSteppedDown(from term: Term) throws {
    try history.expect(
      !isLeader || report.currentTerm > term, .stepsDown,
      "S1 didn't step down, although it couldn't reach a quorum.", expected: "follower",
      actual: "leader")
  }
}

extension RandomHistory.Property {
  fileprivate static let appendOnly: Self = Self(
    "A leader never removes or changes entries in its own log. It only appends.",
    section: "§5.3, Leader Append-Only")
}
