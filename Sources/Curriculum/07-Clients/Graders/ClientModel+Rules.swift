internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// The rules of step 7.4.
extension ClientModel {
  private typealias Property = RandomHistory.Property

  /// Checks where `sendWithRetries` sends a request, and returns the call that it belongs to.
  func verifyRoute(_ request: ClientRequest, _ server: ServerID) throws -> Call? {
    let call = try owner(of: request, sentAs: request)
    func expect(
      _ condition: Bool, _ property: RandomHistory.Property, _ summary: @autoclosure () -> String,
      expected: @autoclosure () -> String, actual: @autoclosure () -> String? = nil
    ) throws {
      try history.expect(
        condition, property, summary(), facts(about: call),
        expected: expected(), actual: actual() ?? "sent to \(server)")
    }
    try expect(
      call.response == nil && call.servers.count < attempts,
      call.response == nil ? .givesUp : .finalResponse,
      "The client sent \(call.name) once too often.", expected: "no more attempts")
    guard let outcome = call.outcomes.last else {
      let mayForget = stage != .newLeaders && !expectedLeaders.allSatisfy(servers.contains)
      try expect(
        mayForget || !call.overlapping.isEmpty || expectedLeaders.isEmpty
          || expectedLeaders.contains(server),
        .remembersLeader,
        "The client started \(call.name) at the wrong server.",
        expected: "sent to " + expectedLeaders.sorted().map(\.description).joined(separator: " or ")
      )
      return call
    }
    if history.simulation.now > call.lastOutcomeTime {
      call.rejectionsSincePause = 0
    } else if outcome == .refused(leader: nil) {
      call.rejectionsSincePause += 1
    }
    if let hint = outcome?.hint {
      let hasReplied = zip(call.servers, call.outcomes).contains { $0 == hint && $1 != nil }
      let otherwise: RandomHistory.Property =
        silentServers.contains(hint) && servers.contains(hint) ? .hintToSilentServer : .followsHint
      try expect(
        server == hint, hasReplied ? .hintToTriedServer : otherwise,
        "The client ignored a hint to \(hint)"
          + (servers.contains(hint) ? "." : ", which joined after the client got its server list."),
        expected: "sent to \(hint)")
      return call
    }
    // Pausing once per round and pausing after every attempt are both fine.
    try expect(
      call.rejectionsSincePause <= 2 * servers.count,
      .backsOff,
      "The client kept retrying \(call.name) while no server knew the leader, without backing off.",
      expected: "network.backOff() at least once per pass through the list",
      actual: "none since the last \(call.rejectionsSincePause) rejections that named no leader")
    // Any order is fine, so allow three rounds' worth of attempts that didn't follow a hint.
    var (skipped, choiceCount) = (servers.filter { $0 != server }, 0)
    for index in call.outcomes.indices.reversed()
    where !skipped.isEmpty && choiceCount < 3 * servers.count {
      skipped.removeAll { $0 == call.servers[index] }
      if call.outcomes[index]?.hint == nil { choiceCount += 1 }
    }
    try expect(
      skipped.isEmpty || choiceCount < 3 * servers.count,
      stage.searchProperty ?? (call.overlapping.isEmpty ? .staleHint : .concurrentRequests),
      "The client keeps retrying \(call.name), but it skips \(skipped.listed).",
      expected: "an attempt at every server",
      actual: "none at \(skipped.listed) in the last \(choiceCount) that didn't follow a hint")
    return call
  }

  /// Checks what `sendWithRetries` or `execute` returned.
  func verifyResult(_ result: KeyValue.Response?, of call: Call) throws {
    if call.isCanceled, result == nil { return }
    let expected = numbersCommands && call.response == .expired ? nil : call.response
    var (resultProperty, retryProperty) = (Property.finalResponse, Property.usesAttempts)
    if numbersCommands {
      resultProperty = call.response == .expired ? .expiredSession : .ownResponse
      retryProperty = .survivesFaults
    } else if let property = stage.searchProperty,
      call.servers.count < servers.count
    {
      retryProperty = property
    }
    var summary: String = "The result of \(call.name) doesn't match what the servers sent."
    if call.response == nil {
      summary += " No server had answered its own request"
      summary += call.overlapping.isEmpty ? "." : ", so the result may be another call's."
    }
    try history.expect(
      result == expected, call.response == nil ? retryProperty : resultProperty, summary,
      facts(about: call),
      expected: expected?.shortDescription ?? "nil", actual: result?.shortDescription ?? "nil")
    let isExcused =
      numbersCommands && call.command.map { expiredSessions.contains($0.clientID) } ?? hasSetback
    try history.expect(
      call.response != nil || call.servers.count >= attempts || isExcused,
      retryProperty,
      "The client gave up on \(call.name) too early.", facts(about: call),
      expected: "a response, or nil after attempt \(attempts)",
      actual: call.servers.isEmpty
        ? "nil without an attempt" : "nil after attempt \(call.servers.count)")
  }

  /// Returns a call's command in step 7.5, or its latest attempts in step 7.4.
  func facts(about call: Call) -> [Fact] {
    if numbersCommands { return call.command.map { [Fact("\(call.name) sent", $0.text)] } ?? [] }
    let attempts = zip(call.servers, call.outcomes).map {
      "\($0) (\($1?.shortDescription ?? "timeout"))"
    }
    let shown =
      (attempts.count > 10 ? ["\(attempts.count - 10) earlier attempts"] : []) + attempts.suffix(10)
    return shown.isEmpty ? [] : [Fact(call.name, shown.joined(separator: ", "))]
  }

  private func owner(of request: ClientRequest, sentAs sent: ClientRequest) throws -> Call {
    let call = callsByRequest[request]
    try history.expect(
      call != nil, .init("The client sends only what its caller asked for.", section: "§8"),
      "The client sent a request that doesn't match any call.", expected: "the caller's request",
      actual: sent.command.text)
    return call ?? Call("", request)
  }
}

/// The rules of step 7.5.
extension ClientModel {
  /// Checks a request that `execute` sends. Returns the call, or nil for a registration.
  func verifyNumbering(_ request: ClientRequest) throws -> Call? {
    guard case .command(let command) = request else {
      // A client may open extra sessions for overlapping calls.
      try history.expect(
        !hasSession || !inFlight.contains { calls[$0].overlapping.isEmpty }, .registers,
        "The client registered again, although its session hadn't expired.",
        expected: "a command with the existing ID", actual: "register")
      return nil
    }
    let call = try owner(of: .placeholder(for: command.operation), sentAs: request)
    if let original = call.command {
      try history.expect(
        command == original, call.response == .expired ? .expiredSession : .numbering,
        "The client changed its command when retrying \(call.name).",
        expected: original.text, actual: command.text)
      try verifyStillAwaited(call)
      return call
    }
    call.command = command
    let previous = owners.updateValue(call, forKey: [command.clientID, command.sequenceNumber])
    try history.expect(
      previous == nil, stage.allowsOverlap ? .ownResponse : .numbering,
      "The client used one sequence number for two calls.",
      (previous.map(facts) ?? []) + facts(about: call), expected: "an unused sequence number",
      actual: "sequence number \(command.sequenceNumber) again")
    let isExpired = call.expiredSessions.contains(command.clientID)
    try history.expect(
      cutoffs[command.clientID] != nil && !isExpired, isExpired ? .expiredSession : .registers,
      "The client started \(call.name) with an ID that "
        + (isExpired ? "it knew had expired." : "no server had given it."), facts(about: call),
      expected: "the ID of an open session", actual: "client \(command.clientID)")
    if call.overlapping.isEmpty { hasSession = true }
    cutoffs[command.clientID] = max(cutoffs[command.clientID] ?? .min, command.lowestInFlight)
    try verifyStillAwaited(call)
    // A call that hasn't sent its command may hold any number.
    let oldest = call.overlapping.reduce(command.sequenceNumber) {
      min($0, calls[$1].command?.sequenceNumber ?? .min)
    }
    try history.expect(
      command.lowestInFlight >= oldest,
      .movesOn,
      "The lowestInFlight of \(call.name) is lower than the number of any call in flight.",
      facts(about: call), expected: "lowestInFlight \(oldest)",
      actual: "lowestInFlight \(command.lowestInFlight)")
    return call
  }

  /// Checks that the client hasn't let the servers discard a response that it still needs.
  func verifyStillAwaited(_ call: Call) throws {
    guard let command = call.command, let cutoff = cutoffs[command.clientID], !call.isCanceled
    else { return }
    try history.expect(
      cutoff <= command.sequenceNumber,
      .stillAwaited,
      "The client sent a lowestInFlight above the sequence number of \(call.name), which was still "
        + "in flight.",
      facts(about: call)
        + (calls.first {
          $0 !== call && $0.command?.clientID == command.clientID
            && $0.command?.lowestInFlight == cutoff
        }.map(facts) ?? []),
      expected: "lowestInFlight at most \(command.sequenceNumber)",
      actual: "lowestInFlight \(cutoff)")
  }
}

extension ClientRequest {
  /// Returns a request that identifies a call in step 7.5, before the client has numbered it.
  static func placeholder(for operation: KeyValue.Operation) -> ClientRequest {
    .command(SessionCommand(clientID: 0, sequenceNumber: 0, lowestInFlight: 0, operation))
  }
}

extension SessionCommand {
  /// The command as it appears in the log.
  var text: String { ClientRequest.command(self).command.text }
}

extension Contracts.Outcome {
  /// The leader that a rejection names.
  var hint: ServerID? { if case .refused(let leader) = self { leader } else { nil } }
}
