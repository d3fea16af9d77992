internal import Contracts
internal import Raft

extension RedisCommand {
  /// The key-value commands. Each is a single log entry, so it's atomic.
  static let storeCommands = [
    RedisCommand("GET key", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submit(.get(key: node.parseKey(call.arguments[1])), call)
    },
    RedisCommand("SET key value [NX | IFEQ value]", "write") { node, call throws(RedisValue) in
      try node.submit(try node.parseSet(call), call)
    },
    RedisCommand("DEL key", "write") { node, call throws(RedisValue) in
      try node.submit(.delete(key: node.parseKey(call.arguments[1])), call)
    },
    RedisCommand("EXISTS key", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submit(.get(key: node.parseKey(call.arguments[1])), call, checksExistenceOnly: true)
    },
  ]
}

extension RaftNode {
  private static let maxKeySize = 4 << 10

  fileprivate func parseKey(_ bytes: [UInt8]) throws(RedisValue) -> String {
    guard bytes.count <= Self.maxKeySize else {
      throw .error("ERR A key can't exceed \(Self.maxKeySize) bytes.")
    }
    return storedString(bytes)
  }

  fileprivate func parseSet(_ call: RedisCommand.Call) throws(RedisValue) -> KeyValue.Operation {
    let key = try parseKey(call.arguments[1])
    let value = storedString(call.arguments[2])
    switch (call.arguments.count, call.arguments.count > 3 ? call.keyword(at: 3) : "") {
    case (3, _): return .put(key: key, value: value)
    case (4, "NX"): return .compareAndSet(key: key, expected: nil, value: value)
    case (5, "IFEQ"):
      let expected = storedString(call.arguments[4])
      return .compareAndSet(key: key, expected: expected, value: value)
    default: throw .error("ERR syntax error: expected SET key value [NX | IFEQ value]")
    }
  }

  private func storedString(_ bytes: [UInt8]) -> String {
    BinarySafeString.encode(bytes, comparison: environment.keyComparison)
  }

  /// Submits an operation to the cluster and responds with its outcome.
  ///
  /// - Parameter checksExistenceOnly: Whether a read responds with 0 or 1 instead of the value.
  func submit(
    _ operation: KeyValue.Operation, _ call: RedisCommand.Call, checksExistenceOnly: Bool = false
  ) throws(RedisValue) {
    let request = call.attachSession.map { ClientRequest.command($0(operation)) }
    // A read inside a session must go through the log so that the session records it.
    let isRead = if case .get = operation { request == nil } else { false }
    try submit(request?.command ?? operation.command, isRead: isRead, call) {
      Self.redisValue(answer: $0, operation: operation, checksExistenceOnly: checksExistenceOnly)
    }
  }

  /// Submits a command to the cluster and responds with its outcome.
  ///
  /// - Parameters:
  ///   - isRead: Whether the command is read-only, and therefore always safe to retry.
  ///   - makeResponse: Converts the state machine's answer to a response.
  func submit(
    _ command: Command, isRead: Bool = false, _ call: RedisCommand.Call,
    _ makeResponse: @escaping @Sendable (KeyValue.Response) -> RedisValue
  ) throws(RedisValue) {
    guard host.acceptsCommands else {
      throw .error(
        "ERR Chapter \(chapter) servers only elect a leader. The store is added in chapter 4.")
    }
    enqueue(command, isRead: isRead, call, makeResponse)
  }

  private func enqueue(
    _ command: Command, isRead: Bool, _ call: RedisCommand.Call,
    _ makeResponse: @escaping @Sendable (KeyValue.Response) -> RedisValue
  ) {
    let client: RedisClient = call.client
    // Without a quorum, a new entry won't commit any time soon and might be overwritten.
    guard !client.barrier.isRaised, !peers.hasLostQuorum else {
      return hold(call) { [self] in enqueue(command, isRead: isRead, call, makeResponse) }
    }
    guard hasCapacity(for: call) else { return }
    if !isRead { client.pipeline.markAsWrite(call.sequence) }
    pendingCommandCount += 1
    let bypassesLog = isRead && host.supportsLogFreeReads && client.beginLogFreeRead()
    host.submit(command, bypassingLog: bypassesLog, behind: client.barrier) { [self] outcome in
      pendingCommandCount -= 1
      switch outcome {
      case .applied(let answer): call.respond(makeResponse(answer))
      case .unknown where !isRead: call.respond(.steppedDown)
      case .refused, .unknown:
        hold(call) { [self] in enqueue(command, isRead: isRead, call, makeResponse) }
      }
    }
  }

  /// Returns whether another command may be pending, and refuses the call if not.
  func hasCapacity(for call: RedisCommand.Call) -> Bool {
    if pendingCommandCount < limits.maxPendingCommands { return true }
    let reason: String = "\(pendingCommandCount) commands are already pending."
    call.client.refuse(call.sequence, with: .tryAgain(reason: reason))
    return false
  }

  private static func redisValue(
    answer: KeyValue.Response, operation: KeyValue.Operation, checksExistenceOnly: Bool
  ) -> RedisValue {
    switch (answer, operation) {
    case (.done, .put), (.swapped(true), .compareAndSet): .ok
    case (.swapped(false), .compareAndSet): .null
    case (.deleted(let hadValue), .delete): .integer(hadValue ? 1 : 0)
    case (.value(let value), .get):
      checksExistenceOnly
        ? .integer(value == nil ? 0 : 1)
        : value.map(RedisValue.stored) ?? .null
    default: errorResponse(for: answer)
    }
  }

  /// Returns the error response for an answer that doesn't match its operation.
  static func errorResponse(for answer: KeyValue.Response) -> RedisValue {
    switch answer {
    case .expired:
      .error("EXPIRED The session or command number has expired. This request had no effect.")
    case .notUnderstood:
      .error(
        "ERR This store doesn't support the command. REGISTER and ONCE need chapter 7, 9 or 10.")
    default: .error("MISMATCH The store's answer doesn't match the operation: \(answer).")
    }
  }
}
