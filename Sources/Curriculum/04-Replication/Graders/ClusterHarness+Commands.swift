internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Tracing

// Scenarios without faults: it matters which commands are handed over, and when.
extension ClusterHarness {
  func noFaults() async throws -> [String] {
    let leader = try await waitForLeader("after the start")
    try await expectFollowersToReject(leader: leader)
    for command in makeCommands(3, named: "one by one") { try await replicate(command) }
    try await replicate(makeCommands(10, named: "at once"))
    return try await withClients { await cluster.run(for: .seconds(1)) }
  }

  /// Every server but the leader refuses a command, and does not keep it.
  private func expectFollowersToReject(leader: ServerID) async throws {
    for other in others(than: leader) {
      let command = Command("for \(other)")
      let taken = Rule.linearizable.violation(
        "\(leader) leads, and \(other) did not refuse \(command.quoted).")
      if case .accepted? = await cluster.propose(command, at: other) { throw taken }
      let heard = await cluster.submit(command, at: other, timeout: .milliseconds(500))
      let entries = cluster.state(of: other)?.log.entries ?? []
      guard case .answered(.refused) = heard, !entries.contains(where: { $0.command == command })
      else { throw taken }
    }
  }

  func minorityDown() async throws {
    let down = servers.suffix((servers.count - 1) / 2)
    for id in down { cluster.apply(.crash(id)) }
    try await waitForLeader("with \(down.listed) down")
    for command in makeCommands(2, named: "with a minority down") { try await replicate(command) }
    try await replicate(makeCommands(5, named: "at once"))
  }

  func concurrentStarts() async throws {
    let leader = try await waitForLeader("after the start")
    let commands = makeCommands(12, named: "together")
    let accepted = try await withThrowingTaskGroup(of: AcceptedCommand.self) { group in
      for command in commands { group.addTask { try await propose(command, at: leader) } }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    guard Set(accepted.map(\.index)).count == accepted.count else {
      throw Rule.agrees.violation("\(leader) gave one index to several of 12 commands.")
    }
    try await waitUntilApplied(accepted, on: runningServers)
    let puts = (1...6).map { KeyValue.Operation.put(key: "x", value: "\($0)").command }
    let heard = await withTaskGroup(of: SubmitResult.self) { group in
      for put in puts {
        group.addTask { await cluster.submit(put, at: leader, timeout: .seconds(2)) }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
    guard heard.allSatisfy({ $0 == .answered(.applied(.done)) }) else {
      throw Rule.linearizable.violation(
        "\(leader) led all the time, and of 6 clients at once "
          + "\(heard.count { $0 == .answered(.applied(.done)) }) heard that their put was done.")
    }
  }

  /// While the first messages are on their way, more commands come.
  func unacknowledged() async throws {
    let leader = try await waitForLeader("after the start")
    var accepted: [AcceptedCommand] = []
    for command in makeCommands(15, named: "unasked") {
      accepted.append(try await propose(command, at: leader))
      await cluster.run(for: .milliseconds(1 + Int(seed) % 3))
    }
    try await waitUntilApplied(accepted, on: runningServers)
    let entries = cluster.state(of: leader)?.log.entries ?? []
    for entry in accepted {
      // None is left where a snapshot has taken its place.
      let count = entries.count { $0.command == entry.command }
      guard count > 1 else { continue }
      throw Rule.agrees.violation(
        "\(entry.command.quoted) was handed over once, and stands in the log \(count) "
          + "times.")
    }
  }

  func everyServer() async throws {
    for round in 1...12 {
      for id in servers { await cluster.propose(Command("to \(id), \(round)"), at: id) }
      // The first rounds come before the first election is over; then a leader is cut off.
      await cluster.run(for: .milliseconds(30 + round * 5))
      if round == 6, let leader = cluster.liveness.agreement?.leader {
        cluster.apply(.isolate(leader))
      }
    }
    try await recover("after the last cut")
  }

  func oddCommands() async throws {
    try await waitForLeader("after the start")
    let megabyte = String(repeating: "0123456789abcdef", count: 1 << 16)
    let odd = [
      "", " ", "\n", "\0", "%", "%zz", "a\u{301}", "á", "👩‍👩‍👧‍👦 🇨🇭", "עברית", "\u{FEFF}x",
    ]
    try await replicate(odd.map { Command($0) })
    for key in ["", "two words", "% %20", "á", "a\u{301}", "👩‍👩‍👧‍👦", "\u{1F}\u{7F}"] {
      try await expectRoundTrip(of: "\(key)\n\(key)", key: key)
    }
    try await replicate(Command(megabyte))
  }

  /// A value that a client puts at a key comes back as it was.
  private func expectRoundTrip(of value: String, key: String) async throws {
    let leader = try await waitForLeader("later")
    let put = KeyValue.Operation.put(key: key, value: value)
    _ = await cluster.submit(put.command, at: leader, timeout: .seconds(2))
    let get = KeyValue.Operation.get(key: key)
    let heard = await cluster.submit(get.command, at: leader, timeout: .seconds(2))
    guard case .answered(.applied(.value(let found))) = heard,
      found.map({ Array($0.utf8) }) == Array(value.utf8)
    else {
      throw Rule.agrees.violation(
        "\(String(reflecting: value)) was put at \(String(reflecting: key)), and who "
          + "asked for it heard \(heard.responseDescription).")
    }
  }

  func blockedConsumer() async throws {
    let leader = try await waitForLeader("after the start")
    let start = cluster.now + .nanoseconds(1)
    let blocked = [leader] + others(than: leader).suffix(1)
    for id in blocked { cluster.apply(.blockConsumer(id)) }
    let accepted = try await propose(makeCommands(40, named: "unread"), at: leader)
    try await waitUntilApplied(accepted, on: others(than: leader).dropLast())
    let put = KeyValue.Operation.put(key: "x", value: "1").command
    let heard = await cluster.submit(put, at: leader, timeout: .seconds(1))
    guard heard == .answered(.applied(.done)), cluster.liveness.termChanges(since: start) == 0
    else {
      throw Rule.agrees.violation(
        "The commits of \(blocked.listed) were not read for a while, and that held "
          + "the cluster up.")
    }
    for id in blocked { cluster.apply(.unblockConsumer(id)) }
    try await waitUntilApplied(accepted, on: servers)
  }
}

// MARK: - Messages counted

extension ClusterHarness {
  func rpcBytes() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("first")
    let before = cluster.events.count
    let commands = makeCommands(10, named: String(repeating: "5", count: 5_000))
    for command in commands { try await replicate(command) }
    let copies = cluster.events[before...].compactMap(\.message?.count).reduce(0, +)
    let needed = commands.count * (servers.count - 1)
    guard copies <= needed * 2 else {
      throw Rule.frugal.violation(
        "\(leader) took 10 commands, one after the other, and entries were sent "
          + "\(copies) times: \(needed) would do.")
    }
  }

  func rpcCount() async throws {
    let leader = try await waitForLeader("after the start")
    try await replicate("first")
    await cluster.run(for: applyTimeLimit())
    let peers = servers.count - 1
    let before = cluster.liveness.messageCount
    try await waitUntilApplied(
      try await propose(makeCommands(10, named: "counted"), at: leader), on: runningServers)
    let busy = cluster.liveness.messageCount - before
    // A request and a reply for each command and peer, and for the heartbeats meanwhile.
    let mostBusy = (10 + 4 + 14) * peers * 2
    await cluster.run(for: applyTimeLimit())
    let idleBefore = cluster.liveness.messageCount
    await cluster.run(for: .seconds(1))
    let idle = cluster.liveness.messageCount - idleBefore
    let mostIdle = 25 * peers * 2
    guard busy <= mostBusy, idle <= mostIdle else {
      throw Rule.frugal.violation(
        busy > mostBusy
          ? "\(busy) messages were sent for 10 commands: \(mostBusy) are plenty."
          : "\(idle) messages were sent in a second without commands: \(mostIdle) are plenty.")
    }
  }
}
