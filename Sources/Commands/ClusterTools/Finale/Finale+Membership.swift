internal import Feedback
internal import Grading
internal import Platform
internal import Raft
internal import Tracing

/// Chapter 10's finale, which replaces every server while clients increment a counter.
extension Finale {
  mutating func replaceAllServers() async throws {
    let originalIDs = Array(cluster.servers)
    beginSection("All \(originalIDs.count) servers agree and compact their logs")
    try await reportLeader(isFirst: true)
    try await writeUntilCompacted()

    beginSection("The servers are replaced one by one while clients increment a counter")
    let ports = Array(cluster.allClientPorts.prefix(2 * originalIDs.count))
    let counter = SoakCounter(ports: ports, readsWithoutSession: true)
    counter.start()
    defer { counter.stop() }
    for _ in originalIDs {
      do {
        reportPass(try await replaceServer(from: originalIDs, counter))
      } catch let error as WorkbookError {
        throw cluster.membershipViolation(error)
      }
    }

    beginSection("All \(originalIDs.count) original servers are gone")
    reportPass(try await counter.verify(cluster))
    client = StoreClient(ports: cluster.clientPorts)
    let lastIndexBeforeReads = try await leader().lastIndex
    try verifyWrites()
    let leader = try await leader()
    reportPass(
      leader.lastIndex == lastIndexBeforeReads
        ? "These reads added nothing to the log." : "Reads go through the log until step 10.11.")
    guard leader.servers?.sorted() == cluster.members,
      Set(cluster.members).isDisjoint(with: originalIDs)
    else {
      throw cluster.violation(
        "The configuration on leader S\(leader.server) doesn't match the running servers.",
        "Each server uses the latest configuration in its log.", "dissertation, §4.1",
        expected: "configuration \(cluster.members.names)",
        actual: "configuration \((leader.servers ?? []).names)")
    }
    reportPass("S\(leader.server) is the leader. The configuration is \(cluster.members.names).")
  }

  private mutating func writeUntilCompacted() async throws {
    let progress = ProgressIndicator("writing …", console: console)
    defer { progress.end() }
    while let status = cluster.statuses.first(where: { $0.snapshot == nil }) {
      guard writeCount < Self.maxWrites else { throw missingSnapshot(on: status.server) }
      try writeBatch()
      try await waitForFollowers()
    }
    reportPass("\(writeCount) writes were acknowledged, and every log has been compacted.")
  }

  /// Replaces one of the original servers, preferring the leader, while another server is down.
  private func replaceServer(from originals: [Int], _ counter: SoakCounter) async throws -> String {
    let progress = ProgressIndicator("replacing …", console: console)
    defer { progress.end() }
    try await waitForFollowers()
    var summary = ""
    let pause = try await counter.longestPause(timeout: Self.timeout) {
      let newServer = try await cluster.addServer()
      let leader = try await leader().server
      let oldServer = originals.contains(leader) ? leader : cluster.members.first ?? leader
      let involvedServers = [oldServer, newServer, leader]
      let crashedServer = cluster.runningServers.last { !involvedServers.contains($0) }
      if let crashedServer { try await cluster.kill(crashedServer) }
      try await cluster.remove(oldServer)
      if let crashedServer { try await cluster.restart(crashedServer) }
      summary =
        "S\(newServer) replaced S\(oldServer)\(oldServer == leader ? ", the leader" : ""). "
        + (crashedServer.map { "S\($0) was killed during the change, then restarted. " } ?? "")
    }
    guard let pause else {
      throw cluster.missedDeadline(
        summary + "Since then, no client has been able to increment the counter.",
        "A quorum of the current configuration is enough to make progress.", "dissertation, §4.1",
        expected: "an increment within \(Self.timeoutDescription)", actual: "no increment")
    }
    return summary + "The longest pause for clients was \(Int(pause / .milliseconds(1))) ms."
  }
}

extension LocalCluster {
  func membershipViolation(_ error: WorkbookError) -> RuleViolation {
    missedDeadline(
      "\(error)", "A membership change must eventually complete if it's retried.", "§6",
      expected: "change completed", actual: "change not completed")
  }
}

extension [Int] {
  fileprivate var names: String { map { ServerID($0) }.listed }
}
