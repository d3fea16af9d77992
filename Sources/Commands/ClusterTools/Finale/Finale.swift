internal import Feedback
internal import Grading

/// An end-to-end test that kills and restarts real servers, and checks Raft's guarantees from a
/// client's point of view.
struct Finale {
  let cluster: LocalCluster
  let console: Console
  var client: StoreClient
  /// The last acknowledged value of each key, which must survive every later fault.
  var acknowledgedValues: [String: String] = [:]
  var writeCount = 0
  var batchCount: Int = 0
  private var sectionNumber = 0

  /// How long to wait for the cluster to make progress. It's long enough for many split votes.
  static let timeout = Duration.seconds(15)
  static let timeoutDescription = ResultFormatter.describe(timeout)
  /// How long to watch a cluster that has no quorum.
  static var observationTime: Duration { LocalCluster.electionTimeout.upperBound * 10 }

  init(_ cluster: LocalCluster, console: Console) {
    self.cluster = cluster
    self.console = console
    client = StoreClient(ports: cluster.clientPorts)
  }

  var serverCount: Int { cluster.plan.serverCount }
  var quorumSize: Int { serverCount / 2 + 1 }

  /// Runs every section, and throws a `RuleViolation` for the first guarantee that doesn't hold.
  mutating func run() async throws {
    if cluster.plan.startsLastServerLate { try await startLastServer() }
    beginSection("All \(serverCount) servers agree")
    let firstLeader = try await reportLeader(isFirst: true)
    try write(20)
    try await verifyStableTerm(of: firstLeader)
    try verifyWrites()

    if !cluster.learnerServers.isEmpty {
      beginSection("Each answer takes a turn as the leader")
      try await takeTurns()
      try verifyWrites()
    }

    let losesPower = cluster.plan.simulatesPowerFailure
    if losesPower {
      beginSection("All \(serverCount) servers lose power during an fsync")
      try await runPowerFailures()
    }

    beginSection(losesPower ? "The leader loses power" : "The leader is killed, as with `kill -9`")
    try await killLeader()
    try write(20)
    try verifyWrites()

    beginSection("A server that's behind asks for votes first")
    try await runOutdatedCandidate()
    try verifyWrites()

    beginSection("The leader is isolated, receives a write, and is killed")
    try await killIsolatedLeader()
    try verifyWrites()

    beginSection("\(quorumSize) of \(serverCount) servers are down")
    try await killMajority()
    try await verifyNoProgress()

    beginSection("All servers are back")
    try await restartStoppedServers()
    try await reportLeader()
    try verifyWrites()
    try write(20)
    if cluster.plan.startsLastServerLate {
      try await readFromEachServer()
    } else {
      try await compareLogs()
    }
  }

  /// Returns the last line of a finale that has passed.
  static func summary(of cluster: LocalCluster) -> String {
    let outcome: String =
      if cluster.plan.spareCount > 0 {
        "\(cluster.plan.serverCount) servers were replaced"
      } else {
        "\(cluster.killedServerCount) servers were killed and restarted"
      }
    return "Done: \(outcome), and no data was lost."
  }

  mutating func beginSection(_ title: String) {
    sectionNumber += 1
    console.write(["", console.style.bold("  \(sectionNumber). \(title)")])
  }

  func reportPass(_ text: String) {
    console.write(
      console.style.wrapped(
        cluster.namingOwners(in: text), label: "    \(console.style.success("✓"))", column: 6))
  }

  func leader(isFirst: Bool = false) async throws -> ServerStatus {
    let progress = ProgressIndicator("waiting for a leader …", console: console)
    defer { progress.end() }
    if let leader = try await cluster.expectLeader(timeout: Self.timeout) { return leader }
    throw cluster.missedDeadline(
      "No \(isFirst ? "" : "new ")leader was elected within \(Self.timeoutDescription), although a "
        + "quorum is running.",
      "A follower starts an election when its election timer fires, and a candidate that gets "
        + "votes from a quorum becomes the leader.", "§5.2",
      expected: "a leader", actual: "no leader")
  }

  @discardableResult
  func reportLeader(isFirst: Bool = false) async throws -> ServerStatus {
    let leader = try await leader(isFirst: isFirst)
    reportPass("S\(leader.server) leads term \(leader.term).")
    return leader
  }

  /// Checks that a healthy leader's heartbeats keep its followers from starting elections.
  ///
  /// A busy machine can stall a server for longer than an election timeout, so the check gets three
  /// attempts. Servers that ignore heartbeats fail all three.
  private func verifyStableTerm(of leader: ServerStatus) async throws {
    let time = LocalCluster.electionTimeout.upperBound * 5
    let duration = ResultFormatter.describeRounded(time)
    let progress = ProgressIndicator("watching for \(duration) …", console: console)
    defer { progress.end() }
    var terms = [leader.term]
    for _ in 1...3 {
      let oldLeader = try await self.leader()
      try await Task.sleep(for: time)
      let newLeader = try await self.leader()
      if newLeader.term == oldLeader.term {
        return reportPass("Heartbeats kept the term at \(newLeader.term) for \(duration).")
      }
      terms.append(newLeader.term)
    }
    throw cluster.missedDeadline(
      "The term kept rising, although there were no faults.",
      "A follower doesn't start an election as long as it hears from the leader in time.", "§5.2",
      expected: "a stable term", actual: "terms " + terms.map(String.init).joined(separator: ", "))
  }

  private func killLeader() async throws {
    let oldLeader = try await leader()
    let start = ContinuousClock.now
    try await cluster.kill(oldLeader.server)
    let newLeader = try await waitForNewLeader(replacing: oldLeader)
    let milliseconds = Int((ContinuousClock.now - start) / .milliseconds(1))
    reportPass(
      "S\(oldLeader.server) is down, and S\(newLeader.server) won term \(newLeader.term) "
        + "after \(milliseconds) ms.")
  }

  /// Waits for a new leader after `oldLeader` has been killed.
  func waitForNewLeader(replacing oldLeader: ServerStatus) async throws -> ServerStatus {
    let newLeader = try await leader()
    guard newLeader.term > oldLeader.term else {
      throw cluster.violation(
        "S\(newLeader.server) leads term \(newLeader.term), although S\(oldLeader.server) "
          + "already led term \(oldLeader.term).", "Each term has at most one leader.", "§5.2",
        expected: "a term above \(oldLeader.term)", actual: "term \(newLeader.term)")
    }
    return newLeader
  }

  /// Restarts the servers that are down, and lets them catch up.
  func restartStoppedServers() async throws {
    for server in cluster.servers where !cluster.runningServers.contains(server) {
      try await cluster.restart(server)
    }
    try await waitForFollowers()
  }

  /// Gives the running servers time to receive the entries that the leader has now.
  ///
  /// Without step 4.11, a new leader needs a round trip for each entry that a follower lacks, and
  /// the deadline allows a heartbeat interval for each. If a server stays behind, that isn't a
  /// violation yet: whatever depends on it has its own deadline.
  func waitForFollowers() async throws {
    let target: Int = try await leader().lastIndex ?? 0
    var lag: Int { target - (cluster.statuses.compactMap(\.lastIndex).min() ?? target) }
    let backtracking: Duration = LocalCluster.heartbeatInterval * min(lag, 2 * Self.batchSize)
    let deadline: ContinuousClock.Instant = .now + Self.timeout + backtracking
    while lag > 0, ContinuousClock.now < deadline {
      try cluster.checkForUnexpectedExit()
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  /// Kills the leader and enough followers to break the quorum.
  ///
  /// The servers are killed together, so that the survivors can't elect a leader in between.
  private func killMajority() async throws {
    let running = cluster.runningServers
    let currentLeader = try await leader()
    let followers = running.filter { $0 != currentLeader.server }
    let killCount = running.count - (serverCount - quorumSize)
    try await cluster.kill([currentLeader.server] + followers.prefix(max(0, killCount - 1)))
    let names = cluster.servers.filter { !cluster.runningServers.contains($0) }.map { "S\($0)" }
    reportPass("\(names.joined(separator: ", ")) are down, including the leader.")
  }
}

extension LocalCluster {
  /// Returns the violation for progress that didn't happen in time, which doesn't prove a bug.
  func missedDeadline(
    _ summary: String, _ rule: String, _ section: String, _ facts: [Fact] = [], expected: String,
    actual: String
  ) -> RuleViolation {
    violation(
      summary + " These servers run in real time, so a busy machine can also cause this.",
      rule, section, facts, expected: expected, actual: actual)
  }

  /// Returns a rule violation that lists the given facts, followed by each server's state.
  func violation(
    _ summary: String, _ rule: String, _ section: String, _ facts: [Fact] = [], expected: String,
    actual: String
  ) -> RuleViolation {
    let serverFacts = views.map { view in
      let status = view.status
      let numbers = [
        ("term", status?.term), ("commitIndex", status?.commitIndex),
        ("lastIndex", status?.lastIndex),
      ].compactMap { name, number in number.map { "\(name) \($0)" } }
      let configuration = status?.servers.map { ["servers" + $0.map { " \($0)" }.joined()] } ?? []
      let state = ([view.state] + numbers + configuration).joined(separator: ", ")
      return Fact("S\(view.server)", state)
    }
    return Rule("promise", rule, section: section)
      .violation(summary, facts + serverFacts, expected: expected, actual: actual)
  }
}
