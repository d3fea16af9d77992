internal import Commands
internal import Foundation
internal import Lab
internal import RaftLab

/// The weekend's last exercise: servers as processes, killed and restarted, and every promise
/// checked from outside.
struct Finale {
  let fleet: Fleet
  let screen: Screen
  var client: StoreClient
  /// What was acknowledged last at each key: it must be found, whatever happens from now on.
  var promised: [String: String] = [:]
  /// How many writes have been tried.
  var attempts = 0
  private var part = 0

  /// How long an election may take. One takes about an election timeout; several candidates at once
  /// lead to another election, and so on. After this time, there is something wrong.
  static let patience = Duration.seconds(15)
  /// Ten times the longest election timeout.
  static var watch: Duration { Fleet.electionTimeout.upperBound * 10 }
  /// How many keys are written to until logs are cut: few, so that a snapshot is short.
  static let keys = 8
  /// After so many writes, every log must have been cut.
  static let mostWrites = 5_000

  init(_ fleet: Fleet, on screen: Screen) {
    self.fleet = fleet
    self.screen = screen
    client = StoreClient(ports: fleet.clientPorts)
  }

  private var servers: Int { fleet.plan.servers }
  var majority: Int { servers / 2 + 1 }

  /// Plays all parts.
  ///
  /// - Throws: `Finding` at the first promise that does not hold.
  mutating func play() async throws {
    if fleet.plan.isLastAbsent { try await startLast() }
    begin("All \(servers) agree")
    let first = try await leader(isFirst: true)
    passed("S\(first.server) leads term \(first.term).")
    try write(20)
    try await stayInTerm(of: first)
    try read()

    if fleet.plan.losesPower {
      begin("The power fails on all \(servers), in the middle of a sync")
      try await losePower()
    }

    begin(
      fleet.plan.losesPower ? "The leader loses power" : "The leader is killed, as with `kill -9`")
    try await killLeader()
    try write(20)
    try read()

    begin("The leader is cut off, written to, and killed")
    try await killBehindCut()
    try read()

    begin("\(majority) of \(servers) are down")
    try await killMajority()
    try await watchStandstill()

    begin("All are back")
    try await restartAll()
    let last = try await leader()
    passed("S\(last.server) leads term \(last.term).")
    try read()
    try write(20)
    if fleet.plan.isLastAbsent { try await readFromEach() } else { try await compareLogs() }
  }

  mutating func begin(_ title: String) {
    part += 1
    screen.say(["", screen.style.strong("  \(part). \(title)")])
  }

  func passed(_ text: String) {
    screen.say(
      screen.style.wrapped(text, behind: "    \(screen.style.good("✓"))", column: 6))
  }

  // MARK: - Leaders

  func leader(isFirst: Bool = false) async throws -> NodeStatus {
    let waiting = Progress("waiting for a leader …", on: screen)
    defer { waiting.end() }
    if let leader = try await fleet.expectedLeader(within: Self.patience) { return leader }
    throw fleet.breach(
      "After \(Messages.describe(Self.patience)) "
        + (isFirst ? "no server leads" : "no new server leads") + ", and a majority runs.",
      "A follower that hears nothing from a leader for an election timeout stands for election, "
        + "and a candidate with the votes of a majority leads.", "§5.2")
  }

  /// The heartbeats of a healthy leader keep the followers from standing for election.
  ///
  /// On a machine that is very busy a server may get no processor time for longer than an election
  /// timeout. So there are three tries: servers that ignore heartbeats fail in each.
  private func stayInTerm(of leader: NodeStatus) async throws {
    let time = Fleet.electionTimeout.upperBound * 5
    let waiting = Progress("watching for \(Messages.describe(time)) …", on: screen)
    defer { waiting.end() }
    var terms = [leader.term]
    for _ in 1...3 {
      let old = try await self.leader()
      try await Task.sleep(for: time)
      let new = try await self.leader()
      if new.term == old.term {
        passed("The term is still \(new.term), \(Messages.describe(time)) later: heartbeats.")
        return
      }
      terms.append(new.term)
    }
    throw fleet.breach(
      "Nothing was done to the servers, and the term kept rising: "
        + terms.map(String.init).joined(separator: ", ") + ".",
      "As long as followers hear from the leader in time, none of them stands for election.",
      "§5.2")
  }

  private func killLeader() async throws {
    let old = try await leader()
    let start = ContinuousClock.now
    try await fleet.kill(old.server)
    let new = try await successor(of: old)
    let milliseconds = Int((ContinuousClock.now - start) / .milliseconds(1))
    passed(
      "S\(old.server) is gone, and S\(new.server) leads term \(new.term), \(milliseconds) ms "
        + "later.")
  }

  /// Waits for the leader that comes after one that was killed.
  func successor(of old: NodeStatus) async throws -> NodeStatus {
    let new = try await leader()
    guard new.term > old.term else {
      throw fleet.breach(
        "S\(new.server) leads term \(new.term), which S\(old.server) has led already.",
        "A term has at most one leader.", "§5.2")
    }
    return new
  }

  /// Starts every server that is down.
  func restartAll() async throws {
    for server in fleet.servers where !fleet.running.contains(server) {
      try await fleet.restart(server)
    }
  }

  /// Kills the leader and as many others as leave no majority, all at once: so the servers that are
  /// left cannot elect a leader meanwhile.
  private func killMajority() async throws {
    let running = fleet.running
    let now = try await leader()
    let others = running.filter { $0 != now.server }
    let count = running.count - (servers - majority)
    let killed = [now.server] + others.prefix(max(0, count - 1))
    try await fleet.kill(killed)
    let names = fleet.servers.filter { !fleet.running.contains($0) }.map { "S\($0)" }
    passed("\(names.joined(separator: ", ")) are down, the leader among them.")
  }
}

extension Fleet {
  /// A promise that did not hold: what happened, the rule, and where the paper has it.
  ///
  /// - Parameter facts: what there is to say besides how the servers stand.
  func breach(
    _ happened: String, _ rule: String, _ section: String, _ facts: [Fact] = []
  ) -> Finding {
    Finding(Rule("promise", rule, section: section), happened, facts: facts + standing)
  }

  /// How the servers stand, one line each.
  private var standing: [Fact] {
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
