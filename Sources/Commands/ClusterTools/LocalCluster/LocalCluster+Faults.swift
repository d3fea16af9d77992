internal import Platform
internal import Synchronization
internal import Tracing

extension LocalCluster {
  package func kill(_ server: Int) async throws { try await kill([server]) }

  /// Sends SIGKILL to the servers at nearly the same moment, and waits for them to exit.
  func kill(_ servers: [Int]) async throws {
    for server in servers where state(of: server) != .paused { try requireRunning(server) }
    processes.withLock { processes in
      for server in servers { processes[server - 1].wasKilled = true }
    }
    await terminate(servers)
  }

  /// How many different servers have been killed. Stopping the cluster doesn't count.
  var killedServerCount: Int { processes.withLock { $0.count(where: \.wasKilled) } }

  private func terminate(_ servers: [Int]) async {
    let children = processes.withLock { processes in
      for server in servers { processes[server - 1].state = .killed }
      return servers.map { processes[$0 - 1].child }
    }
    for child in children { child?.kill() }
    for server in servers { await waitForExit(server) }
  }

  /// Stalls every fsync, calls `write`, and kills the servers, so the write never becomes durable.
  func simulatePowerFailure(_ servers: [Int], during write: () -> Void) async throws {
    for server in servers {
      let response = injectFault("sync", "", server: server)
      try requireSuccess(response, "Can't stall the disk of S\(server)")
    }
    write()
    try await kill(servers)
  }

  private func waitForExit(_ server: Int) async {
    await processes.withLock { $0[server - 1].task }?.value
  }

  package func restart(_ server: Int) async throws {
    guard !isRemoved(server) else { throw removedError(server) }
    switch state(of: server) {
    case .killed, .exited: break
    case .starting, .running, .paused:
      throw WorkbookError("S\(server) is already running. Use `kill \(server)` first.")
    }
    await waitForExit(server)
    launch(server)
    try await waitUntilReady(server)
    // Reapply the network faults. Allow extra time, since the server might be replaying a long log.
    let (blockedPeers, delay) = networkFaults(of: server)
    guard !blockedPeers.isEmpty || delay > 0 else { return }
    try applyNetworkFaults(to: server, timeout: plan.startTimeout)
  }

  /// Freezes a server, to simulate heavy swapping or a VM migration.
  func pause(_ server: Int) throws {
    try transition(server, from: .running, to: .paused, orFailWith: "isn't running") { $0.pause() }
    trace?.record(.paused, server)
  }

  /// Resumes a paused server, which is unaware that time has passed.
  func resume(_ server: Int) throws {
    try transition(server, from: .paused, to: .running, orFailWith: "isn't paused") {
      // Record this event first, so that it precedes the server's own events in the trace.
      trace?.record(.resumed, server)
      $0.resume()
    }
    try applyNetworkFaults(to: server)
  }

  private func transition(
    _ server: Int, from oldState: ProcessState, to newState: ProcessState,
    orFailWith problem: String, _ action: (RunningChild) -> Void
  ) throws {
    let child = processes.withLock { processes -> RunningChild? in
      guard processes[server - 1].state == oldState else { return nil }
      processes[server - 1].state = newState
      return processes[server - 1].child
    }
    guard let child else { throw WorkbookError("S\(server) \(problem).") }
    action(child)
  }

  /// Partitions the network into groups.
  ///
  /// A server that isn't in any group can reach every server. If there's only one group, it's
  /// isolated from all the other servers.
  func partition(_ groups: [[Int]]) throws {
    let unlisted = servers.filter { !groups.joined().contains($0) }
    let groups = groups.count == 1 ? groups + [unlisted] : groups
    var blocked: [Int: Set<Int>] = [:]
    for group in groups {
      for server in group { blocked[server] = Set(groups.joined()).subtracting(group) }
    }
    if !networkFaults.withLock({ $0.blockedPeers.isEmpty }) { trace?.record(.healed) }
    networkFaults.withLock { [blocked] in $0.blockedPeers = blocked }
    for (server, peers) in blocked.sorted(by: { $0.key < $1.key }) {
      for peer in peers.sorted() { trace?.record(.cut, server, peer: peer) }
    }
    for server in runningServers { try applyNetworkFaults(to: server) }
  }

  /// Delays a server's messages to its peers. A delay of 0 removes the fault.
  package func slow(_ server: Int, milliseconds: Int) throws {
    try requireRunning(server)
    networkFaults.withLock { $0.delays[server] = milliseconds == 0 ? nil : milliseconds }
    trace?.record(.networkChanged, server, delay: Int64(milliseconds) * 1_000_000)
    try applyNetworkFaults(to: server)
  }

  func heal() throws {
    let delayedServers = networkFaults.withLock { faults in
      defer { faults = NetworkFaults() }
      return faults.delays.keys.sorted()
    }
    for server in delayedServers { trace?.record(.networkChanged, server, delay: 0) }
    trace?.record(.healed)
    for server in runningServers { try applyNetworkFaults(to: server) }
  }

  func fireElectionTimer(_ server: Int) throws {
    try requireRunning(server)
    let response = injectFault("elect", "", server: server)
    if response?.status == 409 {
      throw WorkbookError(
        "S\(server)'s election timer isn't running. A leader doesn't have one; only the other "
          + "servers do (§5.2).")
    }
    try requireSuccess(response, "Can't fire the election timer of S\(server)")
  }

  private func requireRunning(_ server: Int) throws {
    switch state(of: server) {
    case .running: break
    case .paused: throw WorkbookError("S\(server) is paused. Use `resume \(server)` first.")
    case .starting, .killed, .exited:
      guard !isRemoved(server) else { throw removedError(server) }
      throw WorkbookError("S\(server) isn't running. Use `restart \(server)` to start it.")
    }
  }

  private func removedError(_ server: Int) -> WorkbookError {
    WorkbookError("S\(server) was removed. Use `add` to start a server with a new ID.")
  }

  func networkFaults(of server: Int) -> (blockedPeers: Set<Int>, delay: Int) {
    networkFaults.withLock { ($0.blockedPeers[server] ?? [], $0.delays[server] ?? 0) }
  }

  /// Tells a server which peers to ignore and how long to delay its messages.
  ///
  /// A server that's down or paused gets these settings when it comes back. Until then, its peers
  /// enforce the partition.
  private func applyNetworkFaults(to server: Int, timeout: Duration? = nil) throws {
    let (peers, delay) = networkFaults(of: server)
    let peerList = peers.sorted().map(String.init).joined(separator: ",")
    let message = "Can't change the network faults of S\(server)"
    try requireSuccess(
      injectFault("cut", "{\"peers\":[\(peerList)]}", server: server, timeout: timeout), message)
    try requireSuccess(injectFault("slow", "{\"milliseconds\":\(delay)}", server: server), message)
  }

  private func injectFault(
    _ name: String, _ body: String, server: Int, timeout: Duration? = nil
  ) -> ServerResponse? {
    ConnectionPool().request(
      "POST", "/faults/\(name)", body: body, headers: ["X-Workbook: cut"],
      port: clientPorts[server - 1], timeout: timeout ?? .seconds(5) * plan.timeoutScale)
  }

  private func requireSuccess(_ response: ServerResponse?, _ message: String) throws {
    guard response?.status != 200 else { return }
    let problem = response.map { "status \($0.status)" } ?? "it isn't responding"
    throw WorkbookError("\(message): \(problem).")
  }

  /// Kills all servers and waits for them to exit. Their state is durable, so nothing is lost.
  func stop() async {
    trace?.finish()
    await terminate(Array(servers))
    folder.release()
  }
}
