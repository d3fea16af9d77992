internal import CLI
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting

/// Clients count, and one server after another is replaced.
extension Finale {
  mutating func replaceAll() async throws {
    let founders = Array(cluster.servers)
    beginSection("All \(founders.count) agree, and cut their logs")
    let first = try await leader(isFirst: true)
    reportPass("S\(first.server) leads term \(first.term).")
    try writeUntilCompacted()

    beginSection("Clients count, and one server after another is replaced")
    let counter = SoakCounter(
      ports: cluster.clientPorts(ofFirst: 2 * founders.count), readsWithoutSession: true)
    counter.start()
    defer { counter.stop() }
    for _ in founders {
      do {
        reportPass(try await replaceOne(of: founders, counter))
      } catch let trouble as WorkbookError {
        throw cluster.violation(
          "\(trouble)", "A change that is asked for again and again is soon made.", "§6")
      }
    }

    beginSection("None of the first \(founders.count) is left")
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
        "S\(last.server) leads, and its list has other servers than those that run.",
        "Each server goes by the last list in its log.", "dissertation, §4.1",
        [Fact("its list", (last.servers ?? []).names), Fact("there are", cluster.members.names)])
    }
    reportPass("S\(last.server) leads. The cluster has \(cluster.members.names).")
  }

  /// Writes until every log has been cut.
  private mutating func writeUntilCompacted() throws {
    let writing = ProgressIndicator("writing …", on: console)
    defer { writing.end() }
    let first = writeCount
    var count: Int { writeCount - first }
    while cluster.statuses.contains(where: { $0.snapshot == nil }) {
      guard count < Self.maxWrites else {
        throw cluster.violation(
          "\(count) writes to \(Self.keyCount) keys, and not every server has taken a snapshot.",
          "A log does not grow for ever.", "§7")
      }
      try writeBatch()
    }
    reportPass("\(count) writes, each acknowledged, and every log has been cut.")
  }

  /// Replaces the leader, if it is one of the first servers, or else another one of these.
  /// Meanwhile, one more server is killed.
  private func replaceOne(of founders: [Int], _ counter: SoakCounter) async throws -> String {
    let replacing = ProgressIndicator("replacing …", on: console)
    defer { replacing.end() }
    var said = ""
    let pause = try await counter.longestPause(within: Self.timeout) {
      let new = try await cluster.add()
      let leader = try await leader().server
      let old = founders.contains(leader) ? leader : cluster.members.first ?? leader
      let other = cluster.running.last { ![old, new, leader].contains($0) }
      if let other { try await cluster.kill(other) }
      try await cluster.remove(old)
      if let other { try await cluster.restart(other) }
      said =
        "S\(new) is there in place of S\(old)\(old == leader ? ", which led" : ""). "
        + (other.map { "S\($0) was killed meanwhile, and is back. " } ?? "")
    }
    guard let pause else {
      throw cluster.violation(
        said + "Since then, no client has had an answer.",
        "A majority of the servers in the list is enough to go on.", "dissertation, §4.1")
    }
    return said + "Clients waited for \(Int(pause / .milliseconds(1))) ms at most."
  }
}

extension [Int] {
  /// "S1, S2 and S3".
  fileprivate var names: String { map { ServerID($0) }.listed }
}
