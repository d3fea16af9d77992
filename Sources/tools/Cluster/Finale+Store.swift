internal import Commands
internal import Contracts
internal import Foundation
internal import Lab
internal import Raft

/// What the finale's client asks, and what it was promised.
extension Finale {
  /// Asks until there is an answer, also where the outcome of the last attempt is unknown: there is
  /// one client, and writing the same value twice changes nothing.
  private func ask(_ operation: KeyValue.Operation) throws -> StoreClient.Reply {
    let deadline = ContinuousClock.now + Self.patience
    while true {
      try fleet.checkThatAllRun()
      let reply = client.run(operation, limit: deadline - .now)
      if case .unfitting(let reason) = reply {
        throw fleet.breach(
          "A client asked for \"\(operation.command.text)\". \(reason)",
          "Step 4.9: once the command has been applied, the client gets the store's answer.", "§8")
      }
      guard case .unknown = reply, ContinuousClock.now < deadline else { return reply }
      client.askNext()
    }
  }

  /// A value that was not used before, and a key for it: a new one, too, or one of a few.
  mutating func next(of keys: Int = .max) -> (key: String, value: String) {
    attempts += 1
    return ("key-\(attempts % keys)", "value-\(attempts)")
  }

  /// Makes so many writes, one after the other.
  mutating func write(_ count: Int) throws {
    let writing = Progress("writing …", on: screen)
    defer { writing.end() }
    for _ in 1...count { try writeOnce() }
    passed("\(count) writes, one after the other, each acknowledged.")
  }

  /// - Parameter keys: how many keys are written to in turn; else each write has a new one.
  mutating func writeOnce(to keys: Int = .max) throws {
    let (key, value) = next(of: keys)
    if let reason = try ask(.put(key: key, value: value)).reason {
      throw fleet.breach(
        "A write was not acknowledged, and a majority runs. \(reason)",
        "A majority of servers that run and reach each other is enough to commit, and to answer "
          + "the client.", "§5.3")
    }
    promised[key] = value
  }

  /// Reads everything that was ever acknowledged.
  func read() throws {
    guard let happened = try findLost() else { return passed(allIsThere) }
    throw fleet.breach(
      happened,
      "What was committed is in the log of every later leader; so what a client was told is done "
        + "stays done.", "§5.4")
  }

  /// Looks for an acknowledged write that is not there any more, and says what is there instead.
  func findLost() throws -> String? {
    let reading = Progress("reading …", on: screen)
    defer { reading.end() }
    for (key, value) in promised.sorted(by: { $0.key < $1.key }) {
      let reply = try ask(.get(key: key))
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

  var allIsThere: String { "All \(promised.count) keys have the value that was acknowledged last." }

  /// Without a majority no write may be acknowledged. This tries for long enough to see that.
  mutating func watchStandstill() async throws {
    let waiting = Progress("watching for \(Messages.describe(Self.watch)) …", on: screen)
    defer { waiting.end() }
    let before = fleet.statuses
    let end = ContinuousClock.now + Self.watch
    var attempts = 0
    while ContinuousClock.now < end {
      let (key, value) = next()
      attempts += 1
      let put = KeyValue.Operation.put(key: key, value: value)
      if case .answered = client.attempt(put, limit: .milliseconds(500)) {
        throw fleet.breach(
          "A write was acknowledged, and \(fleet.running.count) of \(fleet.plan.servers) servers "
            + "run.",
          "An entry is committed once a majority of all servers holds it, not of those that run.",
          "§5.3")
      }
      client.askNext()
      for status in fleet.statuses {
        try check(status, against: before)
      }
      try await Task.sleep(for: .milliseconds(100))
    }
    try told(before, attempts)
  }

  private func check(_ status: NodeStatus, against before: [NodeStatus]) throws {
    if status.isLeader {
      throw fleet.breach(
        "S\(status.server) leads term \(status.term), and \(fleet.running.count) of "
          + "\(fleet.plan.servers) servers run.",
        "A candidate leads once it has the votes of a majority of all servers, and not of those "
          + "that answer.", "§5.2")
    }
    let old = before.first { $0.server == status.server }
    if let old, let now = status.commitIndex, let then = old.commitIndex, now > then {
      throw fleet.breach(
        "commitIndex of S\(status.server) went from \(then) to \(now), and there is no leader who "
          + "could have said so.", "A follower's commitIndex follows a leader's.", "§5.3")
    }
  }

  private func told(_ before: [NodeStatus], _ attempts: Int) throws {
    let after = fleet.statuses
    let time = Messages.describe(Self.watch)
    passed("\(attempts) attempts to write in \(time), and none acknowledged: no commit.")
    guard let then = before.map(\.term).max(), let now = after.map(\.term).max() else { return }
    guard now > then else {
      throw fleet.breach(
        "In \(time) without a leader no server stood for election: the term is still \(now).",
        "A candidate whose election timeout elapses without an outcome begins a new election, in a "
          + "new term.", "§5.2")
    }
    passed("Elections without end: the term went from \(then) to \(now), and no server leads.")
  }

  /// All servers have the same log, and what was acknowledged is in it.
  func compareLogs() async throws {
    let waiting = Progress("comparing the logs …", on: screen)
    defer { waiting.end() }
    let deadline = ContinuousClock.now + Self.patience
    var logs: [[NodeStatus.Entry]] = []
    repeat {
      try fleet.checkThatAllRun()
      logs = fleet.servers.compactMap { NodeStatus.wholeLog(port: fleet.clientPorts[$0 - 1]) }
      if logs.count == fleet.plan.servers, Set(logs).count == 1 {
        passed(
          "All \(fleet.plan.servers) servers have the same log, \(logs[0].count) entries long.")
        return
      }
      try await Task.sleep(for: .milliseconds(100))
    } while ContinuousClock.now < deadline
    throw fleet.breach(
      "All servers run, and \(Messages.describe(Self.patience)) later their logs are not the same.",
      "The leader sends each follower what it lacks, until their logs are the same.", "§5.3")
  }
}
