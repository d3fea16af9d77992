internal import Commands
internal import Lab
internal import Raft
internal import RaftLab

/// Clients count, and one server after another is replaced.
extension Finale {
  mutating func replaceAll() async throws {
    let founders = Array(fleet.servers)
    begin("All \(founders.count) agree, and cut their logs")
    let first = try await leader(isFirst: true)
    passed("S\(first.server) leads term \(first.term).")
    try cutLogs()

    begin("Clients count, and one server after another is replaced")
    let counter = SoakCounter(
      ports: fleet.clientPorts(ofFirst: 2 * founders.count), readsWithoutSession: true)
    counter.start()
    defer { counter.abandon() }
    for _ in founders {
      do {
        passed(try await replaceOne(of: founders, counter))
      } catch let trouble as Trouble {
        throw fleet.breach(
          "\(trouble)", "A change that is asked for again and again is soon made.", "§6")
      }
    }

    begin("None of the first \(founders.count) is left")
    passed(try await counter.judge(fleet))
    client = StoreClient(ports: fleet.clientPorts)
    let before = try await leader()
    try read()
    let last = try await leader()
    passed(
      last.lastIndex == before.lastIndex
        ? "These reads added nothing to the log." : "Reads go through the log until step 10.11.")
    guard last.servers?.sorted() == fleet.present, Set(fleet.present).isDisjoint(with: founders)
    else {
      throw fleet.breach(
        "S\(last.server) leads, and its list has other servers than those that run.",
        "Each server goes by the last list in its log.", "dissertation, §4.1",
        [Fact("its list", (last.servers ?? []).names), Fact("there are", fleet.present.names)])
    }
    passed("S\(last.server) leads. The cluster has \(fleet.present.names).")
  }

  /// Writes until every log has been cut.
  private mutating func cutLogs() throws {
    let writing = Progress("writing …", on: screen)
    defer { writing.end() }
    let first = attempts
    var count: Int { attempts - first }
    while fleet.statuses.contains(where: { $0.snapshot == nil }) {
      guard count < Self.mostWrites else {
        throw fleet.breach(
          "\(count) writes to \(Self.keys) keys, and not every server has taken a snapshot.",
          "A log does not grow for ever.", "§7")
      }
      try writeSome()
    }
    passed("\(count) writes, each acknowledged, and every log has been cut.")
  }

  /// Replaces the leader, if it is one of the first servers, or else another one of these.
  /// Meanwhile, one more server is killed.
  private func replaceOne(of founders: [Int], _ counter: SoakCounter) async throws -> String {
    let replacing = Progress("replacing …", on: screen)
    defer { replacing.end() }
    var said = ""
    let pause = try await counter.longestPause(within: Self.patience) {
      let new = try await fleet.add()
      let leader = try await leader().server
      let old = founders.contains(leader) ? leader : fleet.present.first ?? leader
      let other = fleet.running.last { ![old, new, leader].contains($0) }
      if let other { try await fleet.kill(other) }
      try await fleet.remove(old)
      if let other { try await fleet.restart(other) }
      said =
        "S\(new) is there in place of S\(old)\(old == leader ? ", which led" : ""). "
        + (other.map { "S\($0) was killed meanwhile, and is back. " } ?? "")
    }
    guard let pause else {
      throw fleet.breach(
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
