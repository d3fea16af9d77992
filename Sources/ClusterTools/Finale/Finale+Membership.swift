internal import CLI
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting

/// Chapter 10's finale, which replaces every server while clients increment a counter.
extension Finale {
  mutating func replaceAll() async throws {
    let founders = Array(cluster.servers)
    beginSection("All \(founders.count) servers agree and compact their logs")
    let first = try await leader(isFirst: true)
    reportPass("S\(first.server) leads term \(first.term).")
    try writeUntilCompacted()

    beginSection("The servers are replaced one by one while clients increment a counter")
    let counter = SoakCounter(
      ports: cluster.clientPorts(ofFirst: 2 * founders.count), readsWithoutSession: true)
    counter.start()
    defer { counter.stop() }
    for _ in founders {
      do {
        reportPass(try await replaceOne(of: founders, counter))
      } catch let error as WorkbookError {
        throw cluster.membershipViolation(error)
      }
    }

    beginSection("All \(founders.count) original servers are gone")
    reportPass(try await counter.verify(cluster))
    client = StoreClient(ports: cluster.clientPorts)
    let before = try await leader()
    try verifyWrites()
    let last = try await leader()
    reportPass(
      last.lastIndex == before.lastIndex
        ? "These reads added nothing to the log." : "Reads go through the log until step 10.11.")
    guard last.servers?.sorted() == cluster.members, Set(cluster.members).isDisjoint(with: founders)
    else {
      throw cluster.violation(
        "The configuration on S\(last.server), the leader, doesn't match the running servers.",
        "Each server uses the latest configuration in its log.", "dissertation, §4.1",
        expected: "configuration \(cluster.members.names)",
        actual: "configuration \((last.servers ?? []).names)")
    }
    reportPass("S\(last.server) is the leader. The configuration is \(cluster.members.names).")
  }

  private mutating func writeUntilCompacted() throws {
    let progress = ProgressIndicator("writing …", on: console)
    defer { progress.end() }
    let first = writeCount
    var count: Int { writeCount - first }
    while cluster.statuses.contains(where: { $0.snapshot == nil }) {
      guard count < Self.maxWrites else {
        throw cluster.violation(
          "After \(count) writes to \(Self.keyCount) keys, a server still hadn't taken a snapshot.",
          "Log compaction keeps a log from growing forever.", "§7",
          expected: "a snapshot on every server", actual: "a server with no snapshot")
      }
      try writeBatch()
    }
    reportPass("\(count) writes were acknowledged, and every log has been compacted.")
  }

  /// Replaces one of the original servers, preferring the leader, while another server is down.
  private func replaceOne(of founders: [Int], _ counter: SoakCounter) async throws -> String {
    let progress = ProgressIndicator("replacing …", on: console)
    defer { progress.end() }
    var summary = ""
    let pause = try await counter.longestPause(within: Self.timeout) {
      let new = try await cluster.add()
      let leader = try await leader().server
      let old = founders.contains(leader) ? leader : cluster.members.first ?? leader
      let other = cluster.running.last { ![old, new, leader].contains($0) }
      if let other { try await cluster.kill(other) }
      try await cluster.remove(old)
      if let other { try await cluster.restart(other) }
      summary =
        "S\(new) replaced S\(old)\(old == leader ? ", the leader" : ""). "
        + (other.map { "S\($0) was killed during the change, then restarted. " } ?? "")
    }
    guard let pause else {
      throw cluster.violation(
        summary + "No client has been able to increment the counter since.",
        "A quorum of the current configuration is enough to make progress.", "dissertation, §4.1",
        expected: "an increment within \(ResultFormatter.describe(Self.timeout))", actual: "none")
    }
    return summary + "The longest pause for clients was \(Int(pause / .milliseconds(1))) ms."
  }
}

extension LocalCluster {
  /// Returns the violation for a membership change that failed with `error`.
  func membershipViolation(_ error: WorkbookError) -> RuleViolation {
    violation(
      "\(error)", "A membership change that's retried eventually completes.", "§6",
      expected: "change completed", actual: "change not completed")
  }
}

extension [Int] {
  /// The servers' names, such as "S1, S2 and S3".
  fileprivate var names: String { map { ServerID($0) }.listed }
}
