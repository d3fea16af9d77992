internal import CLI
internal import Contracts
internal import Foundation
internal import Grading
internal import Raft

/// What the finale's client asks, and what it was promised.
extension Finale {
  /// Asks until there is an answer, also where the outcome of the last attempt is unknown: there is
  /// one client, and writing the same value twice changes nothing.
  private func send(_ operation: KeyValue.Operation) throws -> StoreClient.Response {
    let deadline = ContinuousClock.now + Self.timeout
    while true {
      try cluster.checkForUnexpectedExit()
      let reply = client.run(operation, timeout: deadline - .now)
      if case .mismatched(let reason) = reply {
        throw cluster.violation(
          "A client asked for \"\(operation.command.text)\". \(reason)",
          "Step 4.9: once the command has been applied, the client gets the store's answer.", "§8")
      }
      guard case .unknown = reply, ContinuousClock.now < deadline else { return reply }
      client.moveToNextServer()
    }
  }

  /// A value that was not used before, and a key for it: a new one, too, or one of a few.
  mutating func nextPair(keyCount keys: Int = .max) -> (key: String, value: String) {
    writeCount += 1
    return ("key-\(writeCount % keys)", "value-\(writeCount)")
  }

  /// Makes so many writes, one after the other.
  mutating func write(_ count: Int) throws {
    let writing = ProgressIndicator("writing …", on: console)
    defer { writing.end() }
    for _ in 1...count { try writeOnce() }
    reportPass("\(count) writes, one after the other, each acknowledged.")
  }

  /// - Parameter keys: how many keys are written to in turn; else each write has a new one.
  mutating func writeOnce(keyCount keys: Int = .max) throws {
    let (key, value) = nextPair(keyCount: keys)
    if let reason = try send(.put(key: key, value: value)).reason {
      throw cluster.violation(
        "A write was not acknowledged, and a majority runs. \(reason)",
        "A majority of servers that run and reach each other is enough to commit, and to answer "
          + "the client.", "§5.3")
    }
    acknowledged[key] = value
  }

  /// Reads everything that was ever acknowledged.
  func verifyWrites() throws {
    guard let happened = try findLostWrite() else { return reportPass(noLossMessage) }
    throw cluster.violation(
      happened,
      "What was committed is in the log of every later leader; so what a client was told is done "
        + "stays done.", "§5.4")
  }

  /// Looks for an acknowledged write that is not there any more, and says what is there instead.
  func findLostWrite() throws -> String? {
    let reading = ProgressIndicator("reading …", on: console)
    defer { reading.end() }
    for (key, value) in acknowledged.sorted(by: { $0.key < $1.key }) {
      let reply = try send(.get(key: key))
      guard reply != .answered(.value(value)) else { continue }
      let said =
        switch reply {
        case .answered(.value(let other)): "reads \(other.map { "\"\($0)\"" } ?? "nothing")"
        case .answered(let answer): "reads \(answer)"
        default: "has no answer: \(reply.reason?.dropLast() ?? "")"
        }
      return "\"\(value)\" was written at \"\(key)\" and acknowledged. Now the key \(said)."
    }
    return nil
  }

  var noLossMessage: String {
    "All \(acknowledged.count) keys have the value that was acknowledged last."
  }

  /// Without a majority no write may be acknowledged. This tries for long enough to see that.
  mutating func verifyNoProgress() async throws {
    let waiting = ProgressIndicator(
      "watching for \(ResultFormatter.describe(Self.observationTime)) …", on: console)
    defer { waiting.end() }
    let before = cluster.statuses
    let end = ContinuousClock.now + Self.observationTime
    var attempts = 0
    while ContinuousClock.now < end {
      let (key, value) = nextPair()
      attempts += 1
      let put = KeyValue.Operation.put(key: key, value: value)
      if case .answered = client.attempt(put, timeout: .milliseconds(500)) {
        throw cluster.violation(
          "A write was acknowledged, and \(cluster.running.count) of \(cluster.plan.servers) servers "
            + "run.",
          "An entry is committed once a majority of all servers holds it, not of those that run.",
          "§5.3")
      }
      client.moveToNextServer()
      for status in cluster.statuses {
        try check(status, against: before)
      }
      try await Task.sleep(for: .milliseconds(100))
    }
    try reportNoProgress(before, attempts)
  }

  private func check(_ status: NodeStatus, against before: [NodeStatus]) throws {
    if status.isLeader {
      throw cluster.violation(
        "S\(status.server) leads term \(status.term), and \(cluster.running.count) of "
          + "\(cluster.plan.servers) servers run.",
        "A candidate leads once it has the votes of a majority of all servers, and not of those "
          + "that answer.", "§5.2")
    }
    let old = before.first { $0.server == status.server }
    if let old, let now = status.commitIndex, let then = old.commitIndex, now > then {
      throw cluster.violation(
        "commitIndex of S\(status.server) went from \(then) to \(now), and there is no leader who "
          + "could have said so.", "A follower's commitIndex follows a leader's.", "§5.3")
    }
  }

  private func reportNoProgress(_ before: [NodeStatus], _ attempts: Int) throws {
    let after = cluster.statuses
    let time = ResultFormatter.describe(Self.observationTime)
    reportPass("\(attempts) attempts to write in \(time), and none acknowledged: no commit.")
    guard let then = before.map(\.term).max(), let now = after.map(\.term).max() else { return }
    guard now > then else {
      throw cluster.violation(
        "In \(time) without a leader no server stood for election: the term is still \(now).",
        "A candidate whose election timeout elapses without an outcome begins a new election, in a "
          + "new term.", "§5.2")
    }
    reportPass("Elections without end: the term went from \(then) to \(now), and no server leads.")
  }

  /// All servers have the same log, and what was acknowledged is in it.
  func compareLogs() async throws {
    let waiting = ProgressIndicator("comparing the logs …", on: console)
    defer { waiting.end() }
    let deadline = ContinuousClock.now + Self.timeout
    var logs: [[NodeStatus.Entry]] = []
    repeat {
      try cluster.checkForUnexpectedExit()
      logs = cluster.servers.compactMap { NodeStatus.fetchLog(port: cluster.clientPorts[$0 - 1]) }
      if logs.count == cluster.plan.servers, Set(logs).count == 1 {
        reportPass(
          "All \(cluster.plan.servers) servers have the same log, \(logs[0].count) entries long.")
        return
      }
      try await Task.sleep(for: .milliseconds(100))
    } while ContinuousClock.now < deadline
    throw cluster.violation(
      "All servers run, and \(ResultFormatter.describe(Self.timeout)) later their logs are not the same.",
      "The leader sends each follower what it lacks, until their logs are the same.", "§5.3")
  }
}
