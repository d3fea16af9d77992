internal import Contracts
internal import Feedback
internal import Grading
internal import Raft

extension Finale {
  /// Sends an operation, retrying even if the last attempt's outcome is unknown.
  ///
  /// That's safe because there's only one client, and writing the same value twice is idempotent.
  private func send(_ operation: KeyValue.Operation) throws -> StoreClient.Response {
    let deadline = ContinuousClock.now + Self.timeout
    while true {
      try cluster.checkForUnexpectedExit()
      let response = client.run(operation, timeout: deadline - .now)
      if case .mismatched(let reason) = response {
        throw cluster.violation(
          "A client sent `\(operation.command.text)`. \(reason)",
          "Step 4.9: once a command is applied, its client gets the state machine's result.", "§8",
          expected: "the result of this command", actual: "a result for another kind of command")
      }
      guard case .unknown = response, ContinuousClock.now < deadline else { return response }
      client.moveToNextServer()
    }
  }

  /// Returns a unique key and value.
  mutating func nextKeyValuePair() -> (key: String, value: String) {
    writeCount += 1
    return ("key-\(writeCount)", "value-\(writeCount)")
  }

  mutating func write(_ count: Int) throws {
    let progress = ProgressIndicator("writing …", console: console)
    defer { progress.end() }
    for _ in 1...count { try writeOnce() }
    reportPass("\(count) consecutive writes were acknowledged.")
  }

  /// Writes one key, by default a new one, and records the value once the write is acknowledged.
  mutating func writeOnce(key: String? = nil) throws {
    let (newKey, value) = nextKeyValuePair()
    let key: String = key ?? newKey
    if let reason = try send(.put(key: key, value: value)).reason {
      throw cluster.missedDeadline(
        "A write wasn't acknowledged, although a quorum is running. \(reason)",
        "A connected quorum is enough to commit an entry and respond to its client.", "§5.3",
        expected: "write acknowledged", actual: "no acknowledgment")
    }
    acknowledgedValues[key] = value
  }

  /// Checks that every acknowledged write can still be read.
  func verifyWrites() throws {
    try checkForLostWrites(
      "Every later leader has all committed entries, so an acknowledged write is never lost.",
      "§5.4")
    reportPass(noLossMessage)
  }

  /// Reads every key, and reports the first lost write as a violation of `rule`.
  func checkForLostWrites(
    _ rule: String, _ section: String, preface: String = "", facts: @autoclosure () -> [Fact] = []
  ) throws {
    let progress = ProgressIndicator("reading …", console: console)
    defer { progress.end() }
    for (key, value) in acknowledgedValues.sorted(by: { $0.key < $1.key }) {
      let response = try send(.get(key: key))
      guard response != .answered(.value(value)) else { continue }
      guard case .answered(let answer) = response else {
        throw cluster.missedDeadline(
          preface + "A read of \"\(key)\" wasn't answered. \(response.reason ?? "")",
          "A connected quorum is enough to make progress.", "§5.3", facts(),
          expected: "\"\(value)\"", actual: "no response")
      }
      let actual =
        switch answer {
        case .value(let other): other.map { "\"\($0)\"" } ?? "no value"
        default: "\(answer)"
        }
      throw cluster.violation(
        preface + "An acknowledged write to \"\(key)\" can't be read back.", rule, section, facts(),
        expected: "\"\(value)\"", actual: actual)
    }
  }

  var noLossMessage: String {
    "All \(acknowledgedValues.count) keys have their last acknowledged value."
  }

  /// Checks that a cluster without a quorum neither elects a leader nor commits anything.
  mutating func verifyNoProgress() async throws {
    let duration = ResultFormatter.describe(Self.observationTime)
    let progress = ProgressIndicator("watching for \(duration) …", console: console)
    defer { progress.end() }
    let statusesBefore = cluster.statuses
    let end = ContinuousClock.now + Self.observationTime
    var attempts = 0
    while ContinuousClock.now < end {
      let (key, value) = nextKeyValuePair()
      attempts += 1
      let put = KeyValue.Operation.put(key: key, value: value)
      if case .answered = client.attempt(put, timeout: .milliseconds(500)) {
        throw cluster.violation(
          "A write was acknowledged with only \(runningDescription).",
          "Committing an entry takes a majority of all servers, including servers that are down.",
          "§5.3", expected: "no acknowledgment", actual: "write acknowledged")
      }
      client.moveToNextServer()
      for status in cluster.statuses { try check(status, against: statusesBefore) }
      try await Task.sleep(for: .milliseconds(100))
    }
    reportPass(
      "None of \(attempts) writes in \(duration) was acknowledged, and nothing was committed.")
    guard let oldTerm = statusesBefore.map(\.term).max(),
      let newTerm = cluster.statuses.map(\.term).max()
    else { return }
    guard newTerm > oldTerm else {
      throw cluster.missedDeadline(
        "There was no leader for \(duration), but no server started an election.",
        "If a candidate's election timer fires, it starts a new election in a higher term.", "§5.2",
        expected: "a term above \(oldTerm)", actual: "term \(newTerm)")
    }
    reportPass(
      "Elections keep failing: the term rose from \(oldTerm) to \(newTerm) without a leader.")
  }

  private var runningDescription: String {
    "\(cluster.runningServers.count) of \(serverCount) servers running"
  }

  private func check(_ status: ServerStatus, against earlierStatuses: [ServerStatus]) throws {
    if status.isLeader {
      throw cluster.violation(
        "S\(status.server) became the leader in term \(status.term) with only "
          + "\(runningDescription).",
        "A candidate needs votes from a majority of all servers, even if some don't reply.",
        "§5.2", expected: "no leader", actual: "S\(status.server) is the leader")
    }
    let oldIndex = earlierStatuses.first { $0.server == status.server }?.commitIndex
    if let oldIndex, let newIndex = status.commitIndex, newIndex > oldIndex {
      throw cluster.violation(
        "S\(status.server) advanced its commitIndex, although there's no leader.",
        "A follower advances its commitIndex only when a leader tells it to.", "§5.3",
        expected: "commitIndex \(oldIndex)", actual: "commitIndex \(newIndex)")
    }
  }

  func compareLogs() async throws {
    let progress = ProgressIndicator("comparing the logs …", console: console)
    defer { progress.end() }
    let deadline = ContinuousClock.now + Self.timeout
    var logs: [[ServerStatus.Entry]] = []
    repeat {
      try cluster.checkForUnexpectedExit()
      logs = cluster.servers.compactMap { ServerStatus.fetchLog(port: cluster.clientPorts[$0 - 1]) }
      if logs.count == serverCount, Set(logs).count == 1 {
        return reportPass(
          "All \(logs.count) servers have the same log of \(logs[0].count) entries.")
      }
      try await Task.sleep(for: .milliseconds(100))
    } while ContinuousClock.now < deadline
    throw cluster.missedDeadline(
      "The logs didn't converge within \(Self.timeoutDescription), with all servers running.",
      "The leader sends each follower its missing entries until their logs match.", "§5.3",
      expected: "\(serverCount) identical logs",
      actual: "\(logs.count) readable logs, \(Set(logs).count) distinct")
  }
}
