internal import Foundation
internal import Grading
internal import Platform
internal import Synchronization
internal import Tracing

/// The faults that can be done to servers.
extension LocalCluster {
  package func kill(_ server: Int) async throws { try await kill([server]) }

  /// Kills servers as `kill -9` does, as nearly at the same moment as can be, and waits until they
  /// are gone. Only what they had saved survives.
  func kill(_ several: [Int]) async throws {
    for server in several {
      guard [.running, .paused].contains(state(of: server)) else {
        throw WorkbookError("S\(server) is not running. `restart \(server)` starts it.")
      }
    }
    for server in several {
      let child = processes.withLock { processes in
        processes[server - 1].state = .killed
        return processes[server - 1].child
      }
      child?.kill()
    }
    for server in several { await waitForExit(server) }
  }

  /// Cuts the power of several servers in the middle of a sync: what `write` gives them is written,
  /// and on no disk.
  func failPower(_ several: [Int], while write: () -> Void) async throws {
    for server in several {
      try requireSuccess(
        injectFault("sync", "", at: server), "S\(server) did not take it that its disk is slow")
    }
    write()
    try await kill(several)
  }

  private func waitForExit(_ server: Int) async {
    await processes.withLock { $0[server - 1].task }?.value
  }

  /// Starts a server that is down, on what it had saved.
  package func restart(_ server: Int) async throws {
    guard !isRemoved(server) else {
      throw WorkbookError(
        "S\(server) was removed. `add` starts a new server, with a name of its own.")
    }
    switch state(of: server) {
    case .killed, .exited: break
    case .starting, .running, .paused:
      throw WorkbookError("S\(server) is running. `kill \(server)` comes first.")
    }
    await waitForExit(server)
    launch(server)
    try await waitUntilReady(server)
    // A new process has no faults, and may be busy with a long log.
    let hasFaults = networkFaults.withLock {
      $0.blockedPeers[server] != nil || $0.delays[server] != nil
    }
    if hasFaults { try applyNetworkFaults(to: server, timeout: plan.startTimeout) }
  }

  /// Stops a server where it stands, as a machine does that swaps, or is moved.
  func pause(_ server: Int) throws {
    try transition(server, from: .running, to: .paused, orFailWith: "is not running") { $0.pause() }
    trace?.record(.paused, server)
  }

  /// Lets a paused server go on. It does not know that time has passed.
  func resume(_ server: Int) throws {
    try transition(server, from: .paused, to: .running, orFailWith: "is not paused") {
      // The server's own events come after this one in the trace.
      trace?.record(.resumed, server)
      $0.resume()
    }
    try applyNetworkFaults(to: server)
  }

  private func transition(
    _ server: Int, from old: ProcessState, to new: ProcessState, orFailWith excuse: String,
    _ action: (RunningChild) -> Void
  ) throws {
    let child = processes.withLock { processes -> RunningChild? in
      guard processes[server - 1].state == old else { return nil }
      processes[server - 1].state = new
      return processes[server - 1].child
    }
    guard let child else { throw WorkbookError("S\(server) \(excuse).") }
    action(child)
  }

  /// Cuts the network into groups. Servers of one group reach each other; a server that stands in
  /// none reaches all. One group alone is cut off from all the others.
  func partition(_ groups: [[Int]]) throws {
    let named = Set(groups.joined())
    let groups = groups.count == 1 ? groups + [servers.filter { !named.contains($0) }] : groups
    var cuts: [Int: Set<Int>] = [:]
    for group in groups {
      for server in group { cuts[server] = named.union(groups.joined()).subtracting(group) }
    }
    if !networkFaults.withLock({ $0.blockedPeers.isEmpty }) { trace?.record(.healed) }
    networkFaults.withLock { [cuts] in $0.blockedPeers = cuts }
    for (server, peers) in cuts.sorted(by: { $0.key < $1.key }) {
      for peer in peers.sorted() { trace?.record(.cut, server, peer: peer) }
    }
    for server in running { try applyNetworkFaults(to: server) }
  }

  /// Delays what a server sends to the others by so many milliseconds; 0 ends it.
  package func slow(_ server: Int, by milliseconds: Int) throws {
    try requireRunning(server)
    networkFaults.withLock { $0.delays[server] = milliseconds == 0 ? nil : milliseconds }
    trace?.record(.conditions, server, delay: Int64(milliseconds) * 1_000_000)
    try applyNetworkFaults(to: server)
  }

  /// Joins the network again, and ends every delay.
  func heal() throws {
    let slow = networkFaults.withLock { ways in
      defer { ways = NetworkFaults() }
      return ways.delays.keys.sorted()
    }
    for server in slow { trace?.record(.conditions, server, delay: 0) }
    trace?.record(.healed)
    for server in running { try applyNetworkFaults(to: server) }
  }

  /// Has a server's election timer run out.
  func elect(_ server: Int) throws {
    try requireRunning(server)
    let reply = injectFault("elect", "", at: server)
    if reply?.status == 409 {
      throw WorkbookError(
        "No election timer runs on S\(server). A leader has none: it is the others that wait to "
          + "hear from it (§5.2).")
    }
    try requireSuccess(reply, "S\(server) did not take it that its election timer has run out")
  }

  private func requireRunning(_ server: Int) throws {
    switch state(of: server) {
    case .running: break
    case .paused: throw WorkbookError("S\(server) is paused. `resume \(server)` lets it go on.")
    case .starting, .killed, .exited:
      throw WorkbookError("S\(server) is not running. `restart \(server)` starts it.")
    }
  }

  /// Tells a server which servers to ignore, and how slow to be. One that is down or paused gets
  /// this when it is back; until then, the servers on the other side of the cut ignore it.
  private func applyNetworkFaults(to server: Int, timeout: Duration = .seconds(5)) throws {
    let (peers, delay) = networkFaults.withLock {
      ($0.blockedPeers[server] ?? [], $0.delays[server] ?? 0)
    }
    let list = peers.sorted().map(String.init).joined(separator: ",")
    let complaint = "S\(server) did not take the change of its network"
    try requireSuccess(
      injectFault("cut", "{\"peers\":[\(list)]}", at: server, timeout: timeout), complaint)
    try requireSuccess(injectFault("slow", "{\"milliseconds\":\(delay)}", at: server), complaint)
  }

  private func injectFault(
    _ name: String, _ body: String, at server: Int, timeout: Duration = .seconds(5)
  ) -> NodeResponse? {
    ConnectionPool().request(
      "POST", "/faults/\(name)", body: body, headers: ["X-Workbook: cut"],
      port: clientPorts[server - 1], timeout: timeout)
  }

  private func requireSuccess(_ reply: NodeResponse?, _ complaint: String) throws {
    guard reply?.status != 200 else { return }
    throw WorkbookError(
      complaint + (reply.map { ": status \($0.status)." } ?? ": it does not answer."))
  }

  /// Kills every server, and waits until all are gone. They need no time to end: what matters is
  /// saved.
  func stop() async {
    trace?.finish()
    let children = processes.withLock { processes in
      for index in processes.indices { processes[index].state = .killed }
      return processes.map(\.child)
    }
    for child in children { child?.kill() }
    for server in servers { await waitForExit(server) }
    lock.withLock { $0 = nil }
  }
}
