internal import Contracts
internal import Foundation
internal import Grading
internal import Platform
internal import Server
internal import Synchronization

/// Servers that come and go, in chapter 10.
extension LocalCluster {
  /// The servers that have not been removed.
  var members: [Int] { servers.filter { !isRemoved($0) } }

  func isRemoved(_ server: Int) -> Bool { processes.withLock { $0[server - 1].isRemoved } }

  /// How long a change may take: a newcomer first copies the log.
  private static let changeTimeout = Duration.seconds(20)

  private static let barrier = KeyValue.Operation.compareAndSet(key: "", expected: "", value: "")

  /// Starts a server with a new name and an empty disk, and has the cluster take it in.
  ///
  /// A name is never given twice: a server that has lost its disk has forgotten what it promised.
  func add() async throws -> Int {
    let server = try await startSpare()
    try await addToConfiguration(server)
    return server
  }

  /// Starts a server that isn't in the configuration yet.
  package func startSpare() async throws -> Int {
    guard plan.spares > 0 else { throw membershipUnsupported }
    guard servers.count < plan.servers + plan.spares else {
      throw WorkbookError(
        "There have been \(servers.count) servers, and there are no more names. `quit` ends these, "
          + "and then you can begin anew.")
    }
    let server = processes.withLock { processes in
      processes.append(ServerProcess())
      return processes.count
    }
    launch(server)
    try await waitUntilReady(server)
    return server
  }

  /// Adds a running server to the configuration.
  package func addToConfiguration(_ server: Int) async throws {
    try await changeConfiguration { $0.contains(server) ? $0 : $0 + [server] }
  }

  /// Removes a server from the configuration, and leaves its process alone.
  func removeFromConfiguration(_ server: Int) async throws {
    try await changeConfiguration { $0.filter { $0 != server } }
    processes.withLock { $0[server - 1].isRemoved = true }
    try Data().write(to: plan.folder.appendingPathComponent("removed-\(server)"))
  }

  /// Has the cluster go on without a server, and ends that.
  func remove(_ server: Int) async throws {
    guard plan.spares > 0 else { throw membershipUnsupported }
    guard !isRemoved(server) else { throw WorkbookError("S\(server) was removed already.") }
    guard members.count > 1 else { throw WorkbookError("S\(server) is the last one.") }
    let old = leader
    try await removeFromConfiguration(server)
    if [.running, .paused].contains(state(of: server)) { try await kill(server) }
    if let old, old.server == server { try await triggerElection(after: old.term) }
  }

  /// The leader is gone for good, so its followers need not wait for their election timers.
  ///
  /// The timers elapse one by one, or the votes would be split. The first servers only forget their
  /// leader: one can win when a majority has. So those with the longest logs come last.
  private func triggerElection(after term: Int) async throws {
    for server in statuses.sorted(by: { $0.lastIndex ?? 0 < $1.lastIndex ?? 0 }).map(\.server) {
      guard statuses.allSatisfy({ $0.term <= term }) else { return }
      // If this fails, the timer elapses by itself.
      try? elect(server)
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  private var membershipUnsupported: WorkbookError {
    WorkbookError(
      "Servers of chapter \(plan.chapter.number) neither come nor go: that is chapter 10, "
        + "`cluster --chapter 10`.")
  }

  /// Asks for a change of the cluster until it is made.
  ///
  /// - Parameter new: the list that is wanted in place of the present one.
  private func changeConfiguration(_ new: ([Int]) -> [Int]) async throws {
    let client = StoreClient(ports: clientPorts)
    let deadline = ContinuousClock.now + Self.changeTimeout
    var reason = "There is no leader."
    while ContinuousClock.now < deadline {
      try checkForUnexpectedExit()
      if let present = leader?.servers {
        let wanted = new(present)
        // Once the list is in the leader's log, it's committed with the next entry. A read may not
        // add one, so this is a write that changes nothing.
        let reply =
          wanted == present
          ? client.attempt(Self.barrier, timeout: .seconds(2))
          : client.attempt(ConfigurationRequest(wanted), timeout: .seconds(2))
        if case .answered = reply { return }
        reason = reply.reason ?? reason
        client.moveToNextServer()
      }
      try await Task.sleep(for: .milliseconds(20))
    }
    throw WorkbookError(
      "The cluster did not change within \(ResultFormatter.describe(Self.changeTimeout)). \(reason)"
    )
  }
}

extension LocalCluster.Plan {
  /// The first servers, and those that were added and removed in a run whose folder is kept.
  var existingProcesses: [LocalCluster.ServerProcess] {
    func has(_ name: String) -> Bool {
      FileManager.default.fileExists(atPath: folder.appendingPathComponent(name).path)
    }
    let count = (servers...servers + spares).last { has("S\($0)") } ?? servers
    return (1...count).map { LocalCluster.ServerProcess(isRemoved: has("removed-\($0)")) }
  }
}

/// Asks for a cluster of these servers.
private struct ConfigurationRequest: StoreRequest {
  let redisArguments: [String]

  init(_ servers: [Int]) { redisArguments = ["SERVERS"] + servers.map { "\($0)" } }

  func answer(in value: RedisValue) -> KeyValue.Answer? { value == .ok ? .done : nil }
}
