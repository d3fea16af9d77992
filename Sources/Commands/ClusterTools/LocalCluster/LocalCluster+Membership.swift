internal import Contracts
internal import Foundation
internal import Grading
internal import Platform
internal import Raft
internal import Server
internal import Synchronization

/// Membership changes, for chapter 10.
extension LocalCluster {
  var members: [Int] { servers.filter { !isRemoved($0) } }

  func isRemoved(_ server: Int) -> Bool { processes.withLock { $0[server - 1].isRemoved } }

  /// The time limit for a membership change, including copying the log to a new server.
  private var changeTimeout: Duration { .seconds(20) * plan.timeoutScale }

  /// Starts a server with a new ID and an empty disk, and adds it to the configuration.
  ///
  /// IDs are never reused, because a server that lost its disk has forgotten its votes and entries.
  func addServer() async throws -> Int {
    guard plan.spareCount > 0 else { throw membershipUnsupportedError }
    try require(Quorum(of: members.count).size, of: members, to: "add a server")
    // An earlier attempt may have left a server waiting outside the configuration.
    let configuration: [Int] = leader?.servers ?? members
    let waiting: Int? = runningServers.first { !isRemoved($0) && !configuration.contains($0) }
    let server: Int = if let waiting { waiting } else { try await startSpare() }
    try await addToConfiguration(server)
    return server
  }

  /// Starts a server that isn't in the configuration yet.
  package func startSpare() async throws -> Int {
    guard plan.spareCount > 0 else { throw membershipUnsupportedError }
    guard servers.count < plan.serverCount + plan.spareCount else {
      throw WorkbookError(
        "All \(servers.count) server IDs have been used. Type `quit`, then start a new cluster.")
    }
    let server = processes.withLock { processes in
      processes.append(ServerProcess())
      return processes.count
    }
    launch(server)
    try await waitUntilReady(server)
    return server
  }

  package func addToConfiguration(_ server: Int) async throws {
    try await changeConfiguration { configuration in
      if case .exited(let exit) = state(of: server) { throw WorkbookError(exit.message) }
      return configuration.contains(server) ? configuration : configuration + [server]
    }
  }

  /// Removes a server from the configuration, but leaves its process running.
  func removeFromConfiguration(_ server: Int) async throws {
    try await changeConfiguration { $0.filter { $0 != server } }
    processes.withLock { $0[server - 1].isRemoved = true }
    try Data().write(to: plan.folder.appendingPathComponent("removed-\(server)"))
  }

  /// Removes a server from the configuration, and kills it.
  func remove(_ server: Int) async throws {
    guard plan.spareCount > 0 else { throw membershipUnsupportedError }
    guard !isRemoved(server) else { throw WorkbookError("S\(server) was already removed.") }
    if members.count <= 1 { throw WorkbookError("Can't remove S\(server), the last server.") }
    let oldLeader = leader
    try await removeFromConfiguration(server)
    if [.running, .paused].contains(state(of: server)) { try await kill(server) }
    guard let oldLeader, oldLeader.server == server else { return }
    try await triggerElection(afterTerm: oldLeader.term)
  }

  /// Throws if too few of the other members are running to commit the server's removal.
  ///
  /// Raft allows such a change, but the cluster would stop until another server came back.
  func requireQuorum(without server: Int) throws {
    guard plan.spareCount > 0, !isRemoved(server), members.count > 1 else { return }
    let remaining: [Int] = members.filter { $0 != server }
    // The old configuration needs a leader too, so bring back enough servers for both.
    let ownVote: Int = runningServers.contains(server) ? 1 : 0
    let needed: Int = max(
      Quorum(of: remaining.count).size, Quorum(of: members.count).size - ownVote)
    try require(needed, of: remaining, to: "remove S\(server)")
  }

  /// Throws unless enough of these servers are running, and says which ones to bring back.
  private func require(_ count: Int, of servers: [Int], to change: String) throws {
    let down: [Int] = servers.filter { !runningServers.contains($0) }
    let missingCount: Int = count - (servers.count - down.count)
    guard missingCount > 0 else { return }
    // A server that has exited by itself may not be able to start again.
    let stopped: [Int] = down.filter { [.paused, .killed].contains(state(of: $0)) }
    let commands: [String] = (stopped + down).unique.prefix(missingCount).map {
      "`\(state(of: $0) == .paused ? "resume" : "restart") \($0)`"
    }
    let hasQuorum: Bool = Quorum(of: members.count).isReached(
      by: members.count(where: runningServers.contains))
    let alternative: String = hasQuorum ? ", or remove S\(down[0]) if it's gone for good" : ""
    throw WorkbookError(
      "Can't \(change): the cluster needs a quorum before and after the change, and too few "
        + "servers are running. Nothing was changed. Use \(commands.joined(separator: " and ")) "
        + "first\(alternative).")
  }

  /// Starts an election right away, since the removed leader is never coming back.
  ///
  /// The timers fire one at a time to avoid a split vote. No candidate can win until a quorum has
  /// timed out and forgotten the old leader, so the strongest candidates (those with the longest
  /// logs) go last.
  private func triggerElection(afterTerm term: Int) async throws {
    for server in statuses.sorted(by: { $0.lastIndex ?? 0 < $1.lastIndex ?? 0 }).map(\.server) {
      guard statuses.allSatisfy({ $0.term <= term }) else { return }
      // If this fails, the timer will fire on its own.
      try? fireElectionTimer(server)
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  private var membershipUnsupportedError: WorkbookError {
    WorkbookError(
      "Chapter \(plan.chapter.number) doesn't support membership changes. Use "
        + "`cluster --chapter 10`.")
  }

  /// Retries a membership change until it's committed.
  ///
  /// - Parameter transform: Maps the current configuration to the desired configuration.
  private func changeConfiguration(_ transform: ([Int]) throws -> [Int]) async throws {
    let deadline = ContinuousClock.now + changeTimeout
    var reason = "There is no leader."
    while ContinuousClock.now < deadline {
      if !plan.survivesExits { try checkForUnexpectedExit() }
      if let leader, let currentServers = leader.servers {
        // On the same connection, a quick retry would count as the rest of a refused pipeline.
        let client = StoreClient(ports: clientPorts, firstServerIndex: leader.server - 1)
        let request = ConfigurationRequest(try transform(currentServers))
        guard let failure = client.attempt(request, timeout: .seconds(2)).reason else { return }
        reason = failure
      }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw WorkbookError(
      "The membership change didn't finish within "
        + "\(ResultFormatter.describe(changeTimeout)). \(reason)")
  }
}

private struct ConfigurationRequest: StoreRequest {
  let redisArguments: [String]

  init(_ servers: [Int]) { redisArguments = ["SERVERS"] + servers.map { "\($0)" } }

  func decodeAnswer(from value: RedisValue) -> KeyValue.Response? {
    [.ok, .configurationIsInEffect].contains(value) ? .done : nil
  }
}
