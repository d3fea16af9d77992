internal import Contracts
package import Grading
package import Raft
internal import Simulator

/// A cluster that a scenario plays with: what scenarios do, and demand, again and again.
///
/// What is demanded in vain is thrown, as the rule that it breaks. A broken invariant counts for
/// more, so that nothing here need ask for one.
package struct ClusterHarness: Sendable {
  package let cluster: Cluster
  private let properties: ClusterProperties

  package init(_ cluster: Cluster, _ promises: ClusterProperties) {
    self.cluster = cluster
    self.properties = promises
  }

  /// A command in a leader's log.
  package struct AcceptedCommand: Hashable, Sendable {
    package let command: Command
    package let leader: ServerID
    package let index: LogIndex
    package let term: Term
  }

  package var seed: UInt64 { cluster.seed }
  package var servers: [ServerID] { cluster.servers }
  package var runningServers: [ServerID] { servers.filter { cluster.state(of: $0) != nil } }

  package func others(than ids: ServerID...) -> [ServerID] { servers.filter { !ids.contains($0) } }

  /// How long an election may take once nothing stands in its way: calibrated on the reference,
  /// which needs a fifth of it.
  private var electionTimeLimit: Duration { cluster.options.maxElectionTimeout * 10 }

  /// How long a command may take until every server has applied it: three heartbeats and four ways,
  /// and for each further command a heartbeat more, since a server may send one entry at a time.
  package func applyTimeLimit(commands: Int = 1) -> Duration {
    let options = cluster.options
    return options.heartbeatInterval * (2 + commands)
      + .milliseconds(options.conditions.delay.upperBound) * 4
  }

  /// How long it may take until a server has caught up: a leader may step back one entry at a time,
  /// and send one entry at a time, and each step may take a heartbeat. A message that was lost
  /// before may be waited for until `send` gives up.
  package func catchUpTimeLimit(entries: Int) -> Duration {
    let options = cluster.options
    return applyTimeLimit() + options.rpcTimeout + options.heartbeatInterval * 5 / 4 * (2 * entries)
  }

  /// How many entries the longest log has: no server can lack more.
  private var maxLogLength: Int {
    servers.map { cluster.disk(of: $0)?.log.lastIndex.number ?? 0 }.max() ?? 0
  }

  /// Each server's role and term, and the indices of those that have a log.
  package var serverFacts: [Fact] {
    servers.map { id in
      guard let situation = cluster.state(of: id) else { return Fact("\(id)", "down") }
      let log = situation.log
      return Fact(
        "\(id)",
        "\(situation.role.rawValue) in term \(situation.currentTerm)"
          + (log.lastIndex == 0
            ? ""
            : ", log to \(log.lastIndex) (term \(log.lastTerm)), committed to "
              + "\(situation.commitIndex), applied to \(cluster.lastApplied(by: id) ?? 0)"))
    }
  }
}

// MARK: - A leader

extension ClusterHarness {
  /// Waits for a leader that every server within its reach knows.
  @discardableResult
  package func waitForLeader(
    _ when: String, excluding old: ServerID? = nil, rule: Rule? = nil
  ) async throws -> ServerID {
    let isThere = await cluster.wait(atMost: electionTimeLimit) {
      $0.liveness.agreement.map { $0.leader != old } ?? false
    }
    if isThere, let agreement = cluster.liveness.agreement { return agreement.leader }
    throw (rule ?? properties.election).violation(
      "\(ResultFormatter.describe(electionTimeLimit)) \(when), the servers had not agreed on a "
        + "leader.", serverFacts)
  }

  /// Cuts a leader off from its majority, but not from all of it: there must soon be a leader of a
  /// later term, although nothing heals.
  ///
  /// One server still hears the old leader. It and just enough others for a majority can talk to
  /// each other, and the rest can talk to that one server only. So it takes four servers or more:
  /// among three, a leader with one follower has its majority.
  ///
  /// - Parameter isStar: whether all others can talk to that one server only.
  package func partitionPartially(_ old: ServerID, isStar: Bool = false) async throws {
    var random = SeededGenerator(seed: seed)
    let others = others(than: old).shuffled(using: &random)
    let (between, term) = (others[0], cluster.liveness.highestTerm)
    let size = isStar ? 1 : cluster.quorum.size
    let rest = others[size...].map { [between, $0] }
    cluster.apply(.partition([[old, between], Array(others[..<size])] + rest))
    let isThere = await cluster.wait(atMost: electionTimeLimit * 2) {
      $0.liveness.agreement.map { $0.term > term } ?? false
    }
    if isThere { return }
    throw properties.election.violation(
      "\(old) could reach one server only, "
        + (isStar ? "\(between) could reach all" : "a majority could reach each other")
        + ", and there was no leader of a later term.", serverFacts)
  }
}

// MARK: - Commands

extension ClusterHarness {
  /// Hands a command to the leader, who must take it.
  package func propose(_ command: Command, at leader: ServerID) async throws -> AcceptedCommand {
    let proposal = await cluster.propose(command, at: leader)
    guard case .accepted(let index, let term)? = proposal else {
      throw properties.agreement.violation(
        "\(leader) leads, and did not take \(command.quoted).",
        serverFacts)
    }
    return AcceptedCommand(command: command, leader: leader, index: index, term: term)
  }

  package func propose(_ commands: [Command], at leader: ServerID) async throws -> [AcceptedCommand]
  {
    var accepted: [AcceptedCommand] = []
    for command in commands { accepted.append(try await propose(command, at: leader)) }
    return accepted
  }

  /// Has the leader take commands, which are soon applied on `servers`, or on all that run.
  package func replicate(_ commands: Command..., on servers: [ServerID]? = nil) async throws {
    try await replicate(commands, on: servers)
  }

  package func replicate(_ commands: [Command], on servers: [ServerID]? = nil) async throws {
    let leader = try await waitForLeader("later")
    let accepted = try await propose(commands, at: leader)
    try await waitUntilApplied(accepted, on: servers ?? runningServers)
  }

  /// Waits until commands are applied that a leader has taken.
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
        "\(entry.leader) took \(entry.command.quoted) at index \(entry.index) in term "
          + "\(entry.term), and \(ResultFormatter.describe(limit)) later \(missing.listed) had not "
          + "applied it.", serverFacts)
    }
  }

  /// How many entries the server with the shortest log lacks. A leader that commits without it may
  /// get one entry further ahead with every command.
  private func maxLag(on servers: [ServerID]) -> Int {
    let last = servers.compactMap { cluster.state(of: $0)?.log.lastIndex.number }
    return maxLogLength - (last.min() ?? maxLogLength)
  }

  /// Has a leader carry out `put x …` for a client.
  @discardableResult
  package func write(_ value: String, excluding old: ServerID? = nil) async throws -> ServerID {
    let leader = try await waitForLeader("later", excluding: old)
    let put = KeyValue.Operation.put(key: "x", value: value)
    let heard = await cluster.submit(put.command, at: leader, timeout: .milliseconds(1_200))
    if heard == .answered(.applied(.done)) { return leader }
    throw properties.agreement.violation("\(leader) leads, and did not carry out “put x \(value)”.")
  }
}

extension Cluster {
  /// Those of the servers that have not applied an entry; all of them while it is not committed.
  ///
  /// What is committed may stand in a snapshot, and in no log any more.
  fileprivate func serversMissing(
    _ index: LogIndex, term: Term, among servers: [ServerID]
  ) -> [ServerID] {
    let isCommitted = hasCommitted(index, of: term)
    return servers.filter { !isCommitted || lastApplied(by: $0) ?? 0 < index }
  }
}

extension Command {
  /// The command in quotation marks, or how long it is.
  package var quoted: String {
    let size = text.utf8.count
    return size > 40 ? "a command of \(size) bytes" : String(reflecting: text)
  }
}

// MARK: - In the end

extension ClusterHarness {
  /// Has every server run, and the network be whole and calm. Then all must agree.
  package func recover(
    _ when: String = "after all servers ran again", rule: Rule? = nil
  ) async throws {
    for id in servers {
      cluster.apply(.restart(id))
      cluster.apply(.resume(id))
    }
    cluster.apply(.heal)
    cluster.apply(.conditions(.reliable))
    try await expectConvergence(when, on: servers, rule: rule)
  }

  /// After the faults, these servers must apply a command, even if leaders still change.
  package func expectConvergence(
    _ when: String, on servers: [ServerID], rule: Rule? = nil
  ) async throws {
    let limit = electionTimeLimit + catchUpTimeLimit(entries: maxLogLength)
    let end = cluster.now + limit
    var tries = 0
    while cluster.now < end, !cluster.hasFailures {
      tries += 1
      let leader = try await waitForLeader(when, rule: rule)
      guard
        case .accepted(let index, let term)? = await cluster.propose(
          Command("in the end \(tries)"), at: leader)
      else {
        await cluster.run(for: .milliseconds(10))
        continue
      }
      // A later term counts only if a running server is in it: the server that was alone in it may
      // be down.
      await cluster.wait(atMost: end - cluster.now) { cluster in
        servers.contains { cluster.state(of: $0)?.currentTerm ?? 0 > term }
          || cluster.serversMissing(index, term: term, among: servers).isEmpty
      }
      if cluster.serversMissing(index, term: term, among: servers).isEmpty { return }
    }
    throw (rule ?? properties.recovery).violation(
      "\(ResultFormatter.describe(limit)) \(when), no command had been applied by every server.",
      serverFacts)
  }

  /// Has clients ask while `body` goes on, and judges the answers that they got. When the clients
  /// have stopped and the rest has ended, one client reads every key.
  ///
  /// - Returns: remarks about the clients.
  package func withClients(
    _ load: ClientWorkload = ClientWorkload(), rule: Rule? = nil,
    _ body: () async throws -> Void, then rest: () async throws -> Void = {}
  ) async throws -> [String] {
    let start = cluster.now
    let clients = ClientPool(of: cluster, load, seed: seed)
    try await body()
    await clients.stop()
    let seconds = Double(max((cluster.now - start).nanoseconds, 1)) / 1e9
    try await rest()
    await clients.readAllKeys()
    let counts = clients.history.counts
    // Without any answer, there is nothing that could be wrong.
    guard counts.ok > 0 else {
      throw properties.agreement.violation("No client ever got an answer.", serverFacts)
    }
    let pace = (Double(counts.ok) / seconds * 10).rounded() / 10
    let summary =
      "\(load.clientCount) clients: \(counts.ok) commands answered, \(ResultFormatter.describe(pace)) per "
      + "virtual second; \(counts.unknown) with unknown outcome, \(counts.failed) taken by no "
      + "server."
    switch LinearizabilityChecker.result(for: clients.history) {
    case .linearizable: return [summary]
    case .undecided(let key):
      return [summary, "Whether that can be is undecided: \(key) has too many orders to try all."]
    case .violated(let violation):
      throw (rule ?? properties.linearizability).violation(
        violation.summary, violation.facts,
        at: violation.time)
    }
  }
}
