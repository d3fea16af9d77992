internal import Contracts
package import Grading
package import Raft
package import RaftTesting
internal import Simulator
internal import Tracing

/// The actions and liveness assertions that cluster scenarios have in common.
///
/// A failed assertion throws a `RuleViolation`. Invariant violations are detected separately and
/// take precedence, so scenarios don't need to check for them.
package struct ClusterHarness: Sendable {
  package let cluster: Cluster
  let properties: ClusterProperties
  /// How many of a server's disk operations a seed can choose from.
  var diskOperationCount: UInt64 = ClusterHarness.allDiskOperations

  /// More disk operations than any run has.
  static let allDiskOperations: UInt64 = 1_000_000

  package init(_ cluster: Cluster, _ properties: ClusterProperties) {
    self.cluster = cluster
    self.properties = properties
  }

  /// A command that a leader has appended to its log.
  package struct AcceptedCommand: Hashable, Sendable {
    package let command: Command
    package let leader: ServerID
    package let index: LogIndex
    package let term: Term
  }

  package var seed: UInt64 { cluster.seed }
  package var servers: [ServerID] { cluster.servers }
  package var runningServers: [ServerID] { servers.filter { cluster.state(of: $0) != nil } }

  package func otherServers(excluding ids: ServerID...) -> [ServerID] {
    servers.filter { !ids.contains($0) }
  }

  /// Returns the seed's choice among the numbers below `count`.
  package func choice(below count: Int) -> Int { Int(seed % UInt64(count)) }

  /// Returns the seed's choice among the leader's peers.
  package func chosenFollower(of leader: ServerID) -> ServerID {
    otherServers(excluding: leader)[choice(below: servers.count - 1)]
  }

  /// The time allowed for an election: five times what the solution needs without faults.
  var electionTimeLimit: Duration { cluster.options.maxElectionTimeout * 10 }

  /// Returns the time allowed for every server to apply some commands.
  ///
  /// The limit is three heartbeat intervals and four network delays. Each additional command adds
  /// an interval, because a leader may send one entry at a time.
  package func applyTimeLimit(commands: Int = 1) -> Duration {
    let options = cluster.options
    return options.heartbeatInterval * (2 + commands)
      + .milliseconds(options.conditions.delay.upperBound) * 4
  }

  /// Returns the time allowed for a server to catch up.
  ///
  /// In the worst case, a leader waits for a lost RPC to time out, decrements `nextIndex` once per
  /// heartbeat, and then sends one entry per heartbeat.
  package func catchUpTimeLimit(entries: Int) -> Duration {
    let options = cluster.options
    return applyTimeLimit() + options.rpcTimeout + options.heartbeatInterval * 5 / 4 * (2 * entries)
  }

  /// The length of the longest log, which bounds how far behind any server can be.
  var maxLogLength: Int {
    servers.map { cluster.durableState(of: $0)?.log.lastIndex.number ?? 0 }.max() ?? 0
  }

  /// One fact per server, showing its role, term and log position.
  package var serverFacts: [Fact] {
    servers.map { id in
      guard let state = cluster.state(of: id) else { return Fact("\(id)", "down") }
      let role = "\(state.role.rawValue) in term \(state.currentTerm)"
      let log =
        ", last index \(state.log.lastIndex) (term \(state.log.lastTerm)), "
        + "commitIndex \(state.commitIndex), lastApplied \(cluster.lastApplied(by: id) ?? 0)"
      return Fact("\(id)", state.log.lastIndex == 0 ? role : role + log)
    }
  }
}

// MARK: - Elections

extension ClusterHarness {
  /// Waits for a leader that every reachable server recognizes.
  ///
  /// - Parameter when: Text for the failure message, such as "after the crash".
  @discardableResult
  package func waitForLeader(
    _ when: String, excluding oldLeader: ServerID? = nil, rule: Rule? = nil
  ) async throws -> ServerID {
    let isElected = await cluster.wait(atMost: electionTimeLimit) {
      $0.liveness.agreement.map { $0.leader != oldLeader } ?? false
    }
    if isElected, let agreement = cluster.liveness.agreement { return agreement.leader }
    throw (rule ?? properties.election).violation(
      "The servers still hadn't agreed on a \(oldLeader == nil ? "leader" : "new leader") "
        + "\(ResultFormatter.describe(electionTimeLimit)) \(when).", serverFacts,
      expected: oldLeader.map { "an agreed leader other than \($0)" } ?? "an agreed leader",
      actual: leadershipDescription)
  }

  private var leadershipDescription: String {
    cluster.liveness.agreement.map { "\($0.leader) is still the leader in term \($0.term)" }
      ?? "no agreed leader"
  }

  /// Lets a leader reach only one other server, and expects the cluster to elect a new leader.
  ///
  /// One server, the bridge, can still reach the old leader and is part of a connected quorum.
  /// Servers outside that quorum can reach only the bridge. This needs at least four servers,
  /// because with three, the old leader and the bridge would be a quorum.
  ///
  /// - Parameter isStar: Whether every other server can reach only the bridge.
  package func partitionPartially(_ oldLeader: ServerID, isStar: Bool = false) async throws {
    var rng = SeededGenerator(seed: seed)
    let others = otherServers(excluding: oldLeader).shuffled(using: &rng)
    let (bridge, term) = (others[0], cluster.liveness.highestTerm)
    let size = isStar ? 1 : cluster.quorum.size
    let rest = others[size...].map { [bridge, $0] }
    cluster.apply(.partition([[oldLeader, bridge], Array(others[..<size])] + rest))
    let isElected = await cluster.wait(atMost: electionTimeLimit * 2) {
      $0.liveness.agreement.map { $0.term > term } ?? false
    }
    if isElected { return }
    throw properties.election.violation(
      "No new leader was elected, although \(oldLeader) could reach only one server and "
        + (isStar ? "\(bridge) could reach all of them." : "a quorum was fully connected."),
      serverFacts, expected: "a leader in a term higher than \(term)",
      actual: leadershipDescription)
  }
}

// MARK: - Commands

extension ClusterHarness {
  package func propose(_ command: Command, to leader: ServerID) async throws -> AcceptedCommand {
    let proposal = await cluster.propose(command, to: leader)
    guard case .accepted(let index, let term)? = proposal else {
      throw properties.agreement.violation(
        "\(leader) is the leader, but it didn't accept \(command.quoted).", serverFacts,
        expected: "accepted", actual: proposal?.shortDescription ?? "no response")
    }
    return AcceptedCommand(command: command, leader: leader, index: index, term: term)
  }

  package func propose(_ commands: [Command], to leader: ServerID) async throws -> [AcceptedCommand]
  {
    var accepted: [AcceptedCommand] = []
    for command in commands { accepted.append(try await propose(command, to: leader)) }
    return accepted
  }

  /// Proposes commands and waits until `servers` (by default, all running servers) apply them.
  package func replicate(_ commands: Command..., on servers: [ServerID]? = nil) async throws {
    try await replicate(commands, on: servers)
  }

  package func replicate(_ commands: [Command], on servers: [ServerID]? = nil) async throws {
    let leader = try await waitForLeader("later")
    let accepted = try await propose(commands, to: leader)
    try await waitUntilApplied(accepted, on: servers ?? runningServers)
  }

  /// Waits until `servers` have applied the accepted commands.
  package func waitUntilApplied(
    _ accepted: [AcceptedCommand], on servers: [ServerID], within limit: Duration? = nil
  ) async throws {
    let limit = limit ?? applyTimeLimit(commands: max(accepted.count, maxLag(on: servers)))
    let isApplied = await cluster.wait(atMost: limit) { cluster in
      accepted.allSatisfy {
        cluster.serversMissing($0.index, term: $0.term, among: servers).isEmpty
      }
    }
    if isApplied { return }
    for entry in accepted {
      let missing = cluster.serversMissing(entry.index, term: entry.term, among: servers)
      guard !missing.isEmpty else { continue }
      throw properties.agreement.violation(
        "\(entry.leader) accepted \(entry.command.quoted) at index \(entry.index) in term "
          + "\(entry.term), but \(missing.listed) still hadn't applied it "
          + "\(ResultFormatter.describe(limit)) later.", serverFacts,
        expected: "applied on \(servers.listed)",
        actual: "applied on \(servers.filter { !missing.contains($0) }.listed)")
    }
  }

  /// Returns the difference in length between the longest and shortest logs. This gap can grow with
  /// each command, because the leader needs only a quorum to commit.
  private func maxLag(on servers: [ServerID]) -> Int {
    let lastIndices = servers.compactMap { cluster.state(of: $0)?.log.lastIndex.number }
    return maxLogLength - (lastIndices.min() ?? maxLogLength)
  }

  /// Submits `put x value` to the leader as a client, and returns the leader.
  @discardableResult
  package func write(_ value: String, excluding oldLeader: ServerID? = nil) async throws -> ServerID
  {
    let leader = try await waitForLeader("later", excluding: oldLeader)
    let put = KeyValue.Operation.put(key: "x", value: value)
    let result = await cluster.submit(put.command, to: leader, timeout: .milliseconds(1_200))
    if result == .answered(.applied(.done)) { return leader }
    throw properties.agreement.violation(
      "\(leader) is the leader, but it didn't execute “put x \(value)”.",
      expected: "applied: done", actual: result.failureDescription)
  }
}

extension SubmitResult {
  fileprivate var failureDescription: String {
    switch self {
    case .answered(let outcome): outcome.shortDescription
    case .unreachable: "the server was unreachable"
    case .crashed: "the server crashed"
    case .timedOut: "the request timed out"
    }
  }
}

extension Cluster {
  /// Returns the servers that haven't applied an entry, or all of `servers` if it's uncommitted.
  ///
  /// This doesn't search the logs, because a committed entry may have been compacted.
  func serversMissing(_ index: LogIndex, term: Term, among servers: [ServerID]) -> [ServerID] {
    let isCommitted = hasCommitted(index, term: term)
    return servers.filter { !isCommitted || lastApplied(by: $0) ?? 0 < index }
  }
}
