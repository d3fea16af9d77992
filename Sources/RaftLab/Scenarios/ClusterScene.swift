internal import Contracts
package import Lab
package import Raft
internal import Simulator

/// A cluster that a scenario plays with: what scenarios do, and demand, again and again.
///
/// What is demanded in vain is thrown, as the rule that it breaks. A broken invariant counts for
/// more, so that nothing here need ask for one.
package struct ClusterScene: Sendable {
  package let cluster: Cluster
  private let promises: Promises

  package init(_ cluster: Cluster, _ promises: Promises) {
    self.cluster = cluster
    self.promises = promises
  }

  /// A command in a leader's log.
  package struct Accepted: Hashable, Sendable {
    package let command: Command
    package let leader: ServerID
    package let index: LogIndex
    package let term: Term
  }

  package var seed: UInt64 { cluster.seed }
  package var servers: [ServerID] { cluster.servers }
  package var running: [ServerID] { servers.filter { cluster.situation(of: $0) != nil } }

  package func others(than ids: ServerID...) -> [ServerID] { servers.filter { !ids.contains($0) } }

  /// How long an election may take once nothing stands in its way: calibrated on the reference,
  /// which needs a fifth of it.
  private var electionBound: Duration { cluster.options.longestTimeout * 10 }

  /// How long a command may take until every server has applied it: three heartbeats and four ways,
  /// and for each further command a heartbeat more, since a server may send one entry at a time.
  package func bound(commands: Int = 1) -> Duration {
    let options = cluster.options
    return options.heartbeatInterval * (2 + commands)
      + .milliseconds(options.conditions.delay.upperBound) * 4
  }

  /// How long it may take until a server has caught up: a leader may step back one entry at a time,
  /// and send one entry at a time, and each step may take a heartbeat. A message that was lost
  /// before may be waited for until `send` gives up.
  package func catchUp(entries: Int) -> Duration {
    let options = cluster.options
    return bound() + options.replyDeadline + options.heartbeatInterval * 5 / 4 * (2 * entries)
  }

  /// How many entries the longest log has: no server can lack more.
  private var longestLog: Int {
    servers.map { cluster.disk(of: $0)?.log.lastIndex.number ?? 0 }.max() ?? 0
  }

  /// Each server's role and term, and the indices of those that have a log.
  package var ends: [Fact] {
    servers.map { id in
      guard let situation = cluster.situation(of: id) else { return Fact("\(id)", "down") }
      let log = situation.log
      return Fact(
        "\(id)",
        "\(situation.role.rawValue) in term \(situation.currentTerm)"
          + (log.lastIndex == 0
            ? ""
            : ", log to \(log.lastIndex) (term \(log.lastTerm)), committed to "
              + "\(situation.commitIndex), applied to \(cluster.applied(by: id) ?? 0)"))
    }
  }
}

// MARK: - A leader

extension ClusterScene {
  /// Waits for a leader that every server within its reach knows.
  @discardableResult
  package func leader(
    _ when: String, not old: ServerID? = nil, breaking rule: Rule? = nil
  ) async throws -> ServerID {
    let isThere = await cluster.wait(atMost: electionBound) {
      $0.liveness.agreement.map { $0.leader != old } ?? false
    }
    if isThere, let agreement = cluster.liveness.agreement { return agreement.leader }
    throw (rule ?? promises.elects).broken(
      "\(Messages.describe(electionBound)) \(when), the servers had not agreed on a "
        + "leader.", ends)
  }

  /// Cuts a leader off from its majority, but not from all of it: there must soon be a leader of a
  /// later term, although nothing heals.
  ///
  /// One server still hears the old leader. It and just enough others for a majority can talk to
  /// each other, and the rest can talk to that one server only. So it takes four servers or more:
  /// among three, a leader with one follower has its majority.
  ///
  /// - Parameter isStar: whether all others can talk to that one server only.
  package func cutPartly(_ old: ServerID, isStar: Bool = false) async throws {
    var random = SeededGenerator(seed: seed)
    let others = others(than: old).shuffled(using: &random)
    let (between, term) = (others[0], cluster.liveness.highestTerm)
    let size = isStar ? 1 : cluster.quorum.size
    let rest = others[size...].map { [between, $0] }
    cluster.apply(.partition([[old, between], Array(others[..<size])] + rest))
    let isThere = await cluster.wait(atMost: electionBound * 2) {
      $0.liveness.agreement.map { $0.term > term } ?? false
    }
    if isThere { return }
    throw promises.elects.broken(
      "\(old) could reach one server only, "
        + (isStar ? "\(between) could reach all" : "a majority could reach each other")
        + ", and there was no leader of a later term.", ends)
  }
}

// MARK: - Commands

extension ClusterScene {
  /// Hands a command to the leader, who must take it.
  package func accept(_ command: Command, at leader: ServerID) async throws -> Accepted {
    let proposal = await cluster.propose(command, at: leader)
    guard case .accepted(let index, let term)? = proposal else {
      throw promises.agrees.broken(
        "\(leader) leads, and did not take \(command.quoted).",
        ends)
    }
    return Accepted(command: command, leader: leader, index: index, term: term)
  }

  package func accept(_ commands: [Command], at leader: ServerID) async throws -> [Accepted] {
    var accepted: [Accepted] = []
    for command in commands { accepted.append(try await accept(command, at: leader)) }
    return accepted
  }

  /// Has the leader take commands, which are soon applied on `servers`, or on all that run.
  package func agree(_ commands: Command..., on servers: [ServerID]? = nil) async throws {
    try await agree(commands, on: servers)
  }

  package func agree(_ commands: [Command], on servers: [ServerID]? = nil) async throws {
    let leader = try await leader("later")
    let accepted = try await accept(commands, at: leader)
    try await see(accepted, on: servers ?? running)
  }

  /// Waits until commands are applied that a leader has taken.
  package func see(
    _ accepted: [Accepted], on servers: [ServerID], within limit: Duration? = nil
  ) async throws {
    let limit = limit ?? bound(commands: max(accepted.count, missing(on: servers)))
    let isApplied = await cluster.wait(atMost: limit) { cluster in
      accepted.allSatisfy { cluster.lacking($0.index, of: $0.term, among: servers).isEmpty }
    }
    if isApplied { return }
    for entry in accepted {
      let missing = cluster.lacking(entry.index, of: entry.term, among: servers)
      guard !missing.isEmpty else { continue }
      throw promises.agrees.broken(
        "\(entry.leader) took \(entry.command.quoted) at index \(entry.index) in term "
          + "\(entry.term), and \(Messages.describe(limit)) later \(missing.listed) had not "
          + "applied it.", ends)
    }
  }

  /// How many entries the server with the shortest log lacks. A leader that commits without it may
  /// get one entry further ahead with every command.
  private func missing(on servers: [ServerID]) -> Int {
    let last = servers.compactMap { cluster.situation(of: $0)?.log.lastIndex.number }
    return longestLog - (last.min() ?? longestLog)
  }

  /// Has a leader carry out `put x …` for a client.
  @discardableResult
  package func write(_ value: String, not old: ServerID? = nil) async throws -> ServerID {
    let leader = try await leader("later", not: old)
    let put = KeyValue.Operation.put(key: "x", value: value)
    let heard = await cluster.submit(put.command, at: leader, patience: .milliseconds(1_200))
    if heard == .heard(.applied(.done)) { return leader }
    throw promises.agrees.broken("\(leader) leads, and did not carry out “put x \(value)”.")
  }
}

extension Cluster {
  /// Those of the servers that have not applied an entry; all of them while it is not committed.
  ///
  /// What is committed may stand in a snapshot, and in no log any more.
  fileprivate func lacking(
    _ index: LogIndex, of term: Term, among servers: [ServerID]
  ) -> [ServerID] {
    let isCommitted = hasCommitted(index, of: term)
    return servers.filter { !isCommitted || applied(by: $0) ?? 0 < index }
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

extension ClusterScene {
  /// Has every server run, and the network be whole and calm. Then all must agree.
  package func recover(
    _ when: String = "after all servers ran again", breaking rule: Rule? = nil
  ) async throws {
    for id in servers {
      cluster.apply(.restart(id))
      cluster.apply(.resume(id))
    }
    cluster.apply(.heal)
    cluster.apply(.conditions(.calm))
    try await agreeInTheEnd(when, on: servers, breaking: rule)
  }

  /// After the faults, these servers must apply a command, even if leaders still change.
  package func agreeInTheEnd(
    _ when: String, on servers: [ServerID], breaking rule: Rule? = nil
  ) async throws {
    let limit = electionBound + catchUp(entries: longestLog)
    let end = cluster.now + limit
    var tries = 0
    while cluster.now < end, !cluster.hasFindings {
      tries += 1
      let leader = try await leader(when, breaking: rule)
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
        servers.contains { cluster.situation(of: $0)?.currentTerm ?? 0 > term }
          || cluster.lacking(index, of: term, among: servers).isEmpty
      }
      if cluster.lacking(index, of: term, among: servers).isEmpty { return }
    }
    throw (rule ?? promises.catchesUp).broken(
      "\(Messages.describe(limit)) \(when), no command had been applied by every server.",
      ends)
  }

  /// Has clients ask while `body` goes on, and judges the answers that they got. When the clients
  /// have stopped and the rest has ended, one client reads every key.
  ///
  /// - Returns: remarks about the clients.
  package func withClients(
    _ load: ClientLoad = ClientLoad(), breaking rule: Rule? = nil,
    _ body: () async throws -> Void, then rest: () async throws -> Void = {}
  ) async throws -> [String] {
    let start = cluster.now
    let clients = Clients(of: cluster, load, seed: seed)
    try await body()
    await clients.stop()
    let seconds = Double(max((cluster.now - start).nanoseconds, 1)) / 1e9
    try await rest()
    await clients.readEverything()
    let counts = clients.history.counts
    // Without any answer, there is nothing that could be wrong.
    guard counts.ok > 0 else {
      throw promises.agrees.broken("No client ever got an answer.", ends)
    }
    let pace = (Double(counts.ok) / seconds * 10).rounded() / 10
    let summary =
      "\(load.clients) clients: \(counts.ok) commands answered, \(Messages.trimmed(pace)) per "
      + "virtual second; \(counts.unknown) with unknown outcome, \(counts.failed) taken by no "
      + "server."
    switch Linearizability.verdict(on: clients.history) {
    case .linearizable: return [summary]
    case .undecided(let key):
      return [summary, "Whether that can be is undecided: \(key) has too many orders to try all."]
    case .violated(let violation):
      throw (rule ?? promises.linearizable).broken(
        violation.sentence, violation.facts,
        at: violation.time)
    }
  }
}
