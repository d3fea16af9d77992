internal import CLI
internal import Foundation
internal import Grading

/// The weekend's last exercise: servers as processes, killed and restarted, and every promise
/// checked from outside.
struct Finale {
  let cluster: LocalCluster
  let console: Console
  var client: StoreClient
  /// What was acknowledged last at each key: it must be found, whatever happens from now on.
  var acknowledged: [String: String] = [:]
  /// How many writes have been tried.
  var writeCount = 0
  private var sectionNumber = 0

  /// How long an election may take. One takes about an election timeout; several candidates at once
  /// lead to another election, and so on. After this time, there is something wrong.
  static let timeout = Duration.seconds(15)
  /// Ten times the longest election timeout.
  static var observationTime: Duration { LocalCluster.electionTimeout.upperBound * 10 }
  /// How many keys are written to until logs are cut: few, so that a snapshot is short.
  static let keyCount = 8
  /// After so many writes, every log must have been cut.
  static let maxWrites = 5_000

  init(_ fleet: LocalCluster, on screen: Console) {
    self.cluster = fleet
    self.console = screen
    client = StoreClient(ports: fleet.clientPorts)
  }

  private var servers: Int { cluster.plan.servers }
  var quorum: Int { servers / 2 + 1 }

  /// Plays all parts.
  ///
  /// - Throws: `RuleViolation` at the first promise that does not hold.
  mutating func run() async throws {
    if cluster.plan.holdsBackLastServer { try await startLastServer() }
    beginSection("All \(servers) agree")
    let first = try await leader(isFirst: true)
    reportPass("S\(first.server) leads term \(first.term).")
    try write(20)
    try await verifyStableTerm(of: first)
    try verifyWrites()

    if cluster.plan.simulatesPowerFailure {
      beginSection("The power fails on all \(servers), in the middle of a sync")
      try await failPower()
    }

    beginSection(
      cluster.plan.simulatesPowerFailure
        ? "The leader loses power" : "The leader is killed, as with `kill -9`")
    try await killLeader()
    try write(20)
    try verifyWrites()

    beginSection("The leader is cut off, written to, and killed")
    try await killIsolatedLeader()
    try verifyWrites()

    beginSection("\(quorum) of \(servers) are down")
    try await killMajority()
    try await verifyNoProgress()

    beginSection("All are back")
    try await restartAll()
    let last = try await leader()
    reportPass("S\(last.server) leads term \(last.term).")
    try verifyWrites()
    try write(20)
    if cluster.plan.holdsBackLastServer {
      try await readFromEach()
    } else {
      try await compareLogs()
    }
  }

  mutating func beginSection(_ title: String) {
    sectionNumber += 1
    console.write(["", console.style.bold("  \(sectionNumber). \(title)")])
  }

  func reportPass(_ text: String) {
    console.write(
      console.style.wrapped(text, after: "    \(console.style.success("✓"))", column: 6))
  }

  // MARK: - Leaders

  func leader(isFirst: Bool = false) async throws -> NodeStatus {
    let waiting = ProgressIndicator("waiting for a leader …", on: console)
    defer { waiting.end() }
    if let leader = try await cluster.expectLeader(timeout: Self.timeout) { return leader }
    throw cluster.violation(
      "After \(ResultFormatter.describe(Self.timeout)) "
        + (isFirst ? "no server leads" : "no new server leads") + ", and a majority runs.",
      "A follower that hears nothing from a leader for an election timeout stands for election, "
        + "and a candidate with the votes of a majority leads.", "§5.2")
  }

  /// The heartbeats of a healthy leader keep the followers from standing for election.
  ///
  /// On a machine that is very busy a server may get no processor time for longer than an election
  /// timeout. So there are three tries: servers that ignore heartbeats fail in each.
  private func verifyStableTerm(of leader: NodeStatus) async throws {
    let time = LocalCluster.electionTimeout.upperBound * 5
    let waiting = ProgressIndicator("watching for \(ResultFormatter.describe(time)) …", on: console)
    defer { waiting.end() }
    var terms = [leader.term]
    for _ in 1...3 {
      let old = try await self.leader()
      try await Task.sleep(for: time)
      let new = try await self.leader()
      if new.term == old.term {
        reportPass(
          "The term is still \(new.term), \(ResultFormatter.describe(time)) later: heartbeats.")
        return
      }
      terms.append(new.term)
    }
    throw cluster.violation(
      "Nothing was done to the servers, and the term kept rising: "
        + terms.map(String.init).joined(separator: ", ") + ".",
      "As long as followers hear from the leader in time, none of them stands for election.",
      "§5.2")
  }

  private func killLeader() async throws {
    let old = try await leader()
    let start = ContinuousClock.now
    try await cluster.kill(old.server)
    let new = try await successor(of: old)
    let milliseconds = Int((ContinuousClock.now - start) / .milliseconds(1))
    reportPass(
      "S\(old.server) is gone, and S\(new.server) leads term \(new.term), \(milliseconds) ms "
        + "later.")
  }

  /// Waits for the leader that comes after one that was killed.
  func successor(of old: NodeStatus) async throws -> NodeStatus {
    let new = try await leader()
    guard new.term > old.term else {
      throw cluster.violation(
        "S\(new.server) leads term \(new.term), which S\(old.server) has led already.",
        "A term has at most one leader.", "§5.2")
    }
    return new
  }

  /// Starts every server that is down.
  func restartAll() async throws {
    for server in cluster.servers where !cluster.running.contains(server) {
      try await cluster.restart(server)
    }
  }

  /// Kills the leader and as many others as leave no majority, all at once: so the servers that are
  /// left cannot elect a leader meanwhile.
  private func killMajority() async throws {
    let running = cluster.running
    let now = try await leader()
    let others = running.filter { $0 != now.server }
    let count = running.count - (servers - quorum)
    let killed = [now.server] + others.prefix(max(0, count - 1))
    try await cluster.kill(killed)
    let names = cluster.servers.filter { !cluster.running.contains($0) }.map { "S\($0)" }
    reportPass("\(names.joined(separator: ", ")) are down, the leader among them.")
  }
}

extension LocalCluster {
  /// A promise that did not hold: what happened, the rule, and where the paper has it.
  ///
  /// - Parameter facts: what there is to say besides how the servers stand.
  func violation(
    _ happened: String, _ rule: String, _ section: String, _ facts: [Fact] = []
  ) -> RuleViolation {
    RuleViolation(Rule("promise", rule, section: section), happened, facts: facts + serverFacts)
  }

  /// How the servers stand, one line each.
  private var serverFacts: [Fact] {
    views.map { view in
      let status = view.status
      let numbers = [
        ("term", status?.term), ("commitIndex", status?.commitIndex),
        ("lastIndex", status?.lastIndex),
      ].compactMap { name, number in number.map { "\(name) \($0)" } }
      let listed = status?.servers.map { ["servers" + $0.map { " \($0)" }.joined()] } ?? []
      return Fact("S\(view.server)", ([view.state] + numbers + listed).joined(separator: ", "))
    }
  }
}
