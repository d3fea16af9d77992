internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Tracing

// Scenarios that vary the content and timing of commands.
extension ClusterHarness {
  func runWithoutFaults() async throws -> [String] {
    let leader = try await waitForLeader("after the cluster started")
    try await expectFollowersToReject(leader: leader)
    for command in makeCommands(3, prefix: "put x") { try await replicate(command) }
    try await replicate(makeCommands(10, prefix: "put y"))
    return try await withClients { await cluster.run(for: .seconds(1)) }
  }

  /// Checks that every server except the leader rejects a command and doesn't append it.
  private func expectFollowersToReject(leader: ServerID) async throws {
    for follower in otherServers(excluding: leader) {
      let command = Command("put z \(follower.number)")
      func violation(expected: String, actual: String) -> RuleViolation {
        Rule.linearizable.violation(
          "\(follower) didn't reject \(command.quoted), although \(leader) is the leader.",
          expected: expected, actual: actual)
      }
      if case .accepted? = await cluster.propose(command, to: follower) {
        throw violation(expected: "rejected", actual: "accepted")
      }
      let response = await cluster.submit(command, to: follower, timeout: .milliseconds(500))
      let entries = cluster.state(of: follower)?.log.entries ?? []
      guard case .answered(.refused) = response else {
        throw violation(expected: "rejected", actual: response.responseDescription)
      }
      if entries.contains(where: { $0.command == command }) {
        throw violation(expected: "not in \(follower)'s log", actual: "in \(follower)'s log")
      }
    }
  }

  func runMinorityDown() async throws {
    let downServers = servers.suffix((servers.count - 1) / 2)
    for id in downServers { cluster.apply(.crash(id)) }
    try await waitForLeader("after starting with \(downServers.listed) down")
    for command in makeCommands(2, prefix: "with a minority down") { try await replicate(command) }
    try await replicate(makeCommands(5, prefix: "at once"))
  }

  func runConcurrentProposals() async throws {
    let leader = try await waitForLeader("after the cluster started")
    let commands = makeCommands(12, prefix: "together")
    let accepted = try await withThrowingTaskGroup(of: AcceptedCommand.self) { group in
      for command in commands { group.addTask { try await propose(command, to: leader) } }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    guard Set(accepted.map(\.index)).count == accepted.count else {
      throw Rule.agreement.violation(
        "\(leader) assigned the same index to more than one command.",
        expected: "12 distinct indexes",
        actual: "\(Set(accepted.map(\.index)).count) distinct indexes")
    }
    try await waitUntilApplied(accepted, on: runningServers)
    let puts = (1...6).map { KeyValue.Operation.put(key: "x", value: "\($0)").command }
    let responses = await withTaskGroup(of: SubmitResult.self) { group in
      for put in puts {
        group.addTask { await cluster.submit(put, to: leader, timeout: .seconds(2)) }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
    if let failure = responses.first(where: { $0 != .answered(.applied(.done)) }) {
      throw Rule.linearizable.violation(
        "Six clients wrote to \(leader) concurrently with no faults, but some writes failed.",
        expected: "applied: done", actual: failure.responseDescription)
    }
  }

  /// Proposes more commands while earlier commands are still in flight.
  func runPipelinedCommands() async throws {
    let leader = try await waitForLeader("after the cluster started")
    var accepted: [AcceptedCommand] = []
    for command in makeCommands(15, prefix: "overlap") {
      accepted.append(try await propose(command, to: leader))
      await cluster.run(for: .milliseconds(1 + choice(below: 3)))
    }
    try await waitUntilApplied(accepted, on: runningServers)
    let entries = cluster.state(of: leader)?.log.entries ?? []
    for entry in accepted {
      // Allow a count of 0, because the entry may have been compacted into a snapshot.
      let count = entries.count { $0.command == entry.command }
      guard count > 1 else { continue }
      throw Rule.agreement.violation(
        "\(entry.command.quoted) was proposed once, but appears in \(leader)'s log more than once.",
        expected: "1 entry", actual: "\(count) entries")
    }
  }

  func runProposalsEverywhere() async throws {
    for round in 1...12 {
      for id in servers { await cluster.propose(Command("to \(id), \(round)"), to: id) }
      // The first rounds run before a leader is elected. Later, the leader is isolated.
      await cluster.run(for: .milliseconds(30 + round * 5))
      if round == 6, let leader = cluster.liveness.agreement?.leader {
        cluster.apply(.isolate(leader))
      }
    }
    try await recover("after the partition healed")
  }

  func runUnusualCommands() async throws {
    try await waitForLeader("after the cluster started")
    let megabyte = String(repeating: "0123456789abcdef", count: 1 << 16)
    let unusualStrings = [
      "", " ", "\n", "\0", "%", "%zz", "a\u{301}", "á", "👩‍👩‍👧‍👦 🇨🇭", "עברית", "\u{FEFF}x",
    ]
    try await replicate(unusualStrings.map { Command($0) })
    for key in ["", "two words", "% %20", "á", "a\u{301}", "👩‍👩‍👧‍👦", "\u{1F}\u{7F}"] {
      try await expectRoundTrip(value: "\(key)\n\(key)", key: key)
    }
    try await replicate(Command(megabyte))
  }

  /// Checks that a get returns exactly the bytes that were put.
  private func expectRoundTrip(value: String, key: String) async throws {
    let leader = try await waitForLeader("later")
    let put = KeyValue.Operation.put(key: key, value: value)
    _ = await cluster.submit(put.command, to: leader, timeout: .seconds(2))
    let get = KeyValue.Operation.get(key: key)
    let response = await cluster.submit(get.command, to: leader, timeout: .seconds(2))
    guard case .answered(.applied(.value(let found))) = response,
      found.map({ Array($0.utf8) }) == Array(value.utf8)
    else {
      throw Rule.agreement.violation(
        "A get of \(String(reflecting: key)) didn't return the bytes that were just written.",
        expected: "the \(value.utf8.count) bytes of \(String(reflecting: value))",
        actual: response.responseDescription)
    }
  }

  func runBlockedConsumer() async throws {
    let leader = try await waitForLeader("after the cluster started")
    let start = cluster.now + .nanoseconds(1)
    let blockedServers = [leader] + otherServers(excluding: leader).suffix(1)
    for id in blockedServers { cluster.apply(.blockConsumer(id)) }
    let accepted = try await propose(makeCommands(40, prefix: "unread"), to: leader)
    try await waitUntilApplied(accepted, on: otherServers(excluding: leader).dropLast())
    let put = KeyValue.Operation.put(key: "x", value: "1").command
    let response = await cluster.submit(put, to: leader, timeout: .seconds(1))
    let newTerms = cluster.liveness.termChangeCount(since: start)
    guard response == .answered(.applied(.done)), newTerms == 0 else {
      throw Rule.agreement.violation(
        "The cluster stalled while nobody was reading commits from \(blockedServers.listed).",
        expected: newTerms == 0 ? "applied: done" : "no new terms",
        actual: newTerms == 0 ? response.responseDescription : "new terms: \(newTerms)")
    }
    for id in blockedServers { cluster.apply(.unblockConsumer(id)) }
    try await waitUntilApplied(accepted, on: servers)
  }
}

extension ClusterHarness {
  func checkRPCBytes() async throws {
    let leader = try await waitForLeader("after the cluster started")
    try await replicate("first")
    let firstEventIndex = cluster.events.count
    let commands = makeCommands(10, prefix: String(repeating: "5", count: 5_000))
    for command in commands { try await replicate(command) }
    let copies = cluster.events[firstEventIndex...].compactMap(\.message?.entryCount).reduce(0, +)
    let minCopies = commands.count * (servers.count - 1)
    guard copies <= minCopies * 2 else {
      throw Rule.efficiency.violation(
        "\(leader) sent too many entries. For 10 commands, \(minCopies) would be enough.",
        expected: "at most \(minCopies * 2) entries sent", actual: "\(copies) entries sent")
    }
  }

  func checkRPCCount() async throws {
    let leader = try await waitForLeader("after the cluster started")
    try await replicate("first")
    await cluster.run(for: applyTimeLimit())
    let peerCount = servers.count - 1
    let busyStartCount = cluster.liveness.messageCount
    try await waitUntilApplied(
      try await propose(makeCommands(10, prefix: "counted"), to: leader), on: runningServers)
    let busyCount = cluster.liveness.messageCount - busyStartCount
    // For each command and each heartbeat, allow one request and one reply per peer.
    let busyLimit = (10 + 4 + 14) * peerCount * 2
    await cluster.run(for: applyTimeLimit())
    let idleStartCount = cluster.liveness.messageCount
    await cluster.run(for: .seconds(1))
    let idleCount = cluster.liveness.messageCount - idleStartCount
    let idleLimit = 25 * peerCount * 2
    guard busyCount <= busyLimit, idleCount <= idleLimit else {
      let (count, limit) = busyCount > busyLimit ? (busyCount, busyLimit) : (idleCount, idleLimit)
      throw Rule.efficiency.violation(
        "The cluster sent too many messages "
          + (busyCount > busyLimit ? "for 10 commands." : "in one idle second."),
        expected: "at most \(limit) messages", actual: "\(count) messages")
    }
  }
}
