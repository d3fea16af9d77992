internal import Contracts
internal import Raft

extension RedisCommand {
  /// The store. What is done to a key is one entry of the log: nothing happens between its parts.
  static let store = [
    RedisCommand("GET key", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submit(.get(key: parseKey(call)), call)
    },
    RedisCommand("SET key value [NX | IFEQ value]", "write") { node, call throws(RedisValue) in
      try node.submit(try parseSet(call), call)
    },
    RedisCommand("DEL key [key ...]", "write") { node, call throws(RedisValue) in
      try node.submitForEachKey(call) { call throws(RedisValue) in .delete(key: try parseKey(call))
      }
    },
    RedisCommand("EXISTS key [key ...]", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submitForEachKey(call) { call throws(RedisValue) in .get(key: try parseKey(call)) }
    },
  ]

  private static let maxKeySize = 4 << 10

  private static func parseKey(_ call: Call) throws(RedisValue) -> String {
    guard call.arguments[1].count <= maxKeySize else {
      throw .error("ERR A key has at most \(maxKeySize) bytes.")
    }
    return BinarySafeString.encode(call.arguments[1])
  }

  private static func parseSet(_ call: Call) throws(RedisValue) -> KeyValue.Operation {
    let key = try parseKey(call)
    let value = BinarySafeString.encode(call.arguments[2])
    switch (call.arguments.count, call.arguments.count > 3 ? call.keyword(at: 3) : "") {
    case (3, _): return .put(key: key, value: value)
    case (4, "NX"): return .compareAndSet(key: key, expected: nil, value: value)
    case (5, "IFEQ"):
      let expected = BinarySafeString.encode(call.arguments[4])
      return .compareAndSet(key: key, expected: expected, value: value)
    default: throw .error("ERR syntax error: it is SET key value [NX | IFEQ value]")
    }
  }
}

extension RaftNode {
  /// Hands an operation to the cluster, and answers what became of it.
  ///
  /// - Parameter asksOnlyWhether: whether only matters that there is a value, and not which.
  func submit(
    _ operation: KeyValue.Operation, _ call: RedisCommand.Call, checksExistenceOnly: Bool = false
  ) throws(RedisValue) {
    let request = call.attachSession.map { ClientRequest.command($0(operation)) }
    // With a number, a get has to be known to its session.
    let isRead = if case .get = operation { request == nil } else { false }
    try submit(
      request?.command ?? operation.command, isRead: isRead, call
    ) { Self.redisValue(of: $0, to: operation, checksExistenceOnly) }
  }

  /// Hands a command to the cluster, and answers what became of it.
  ///
  /// - Parameters:
  ///   - isRead: whether it changes nothing, so that its client may always repeat it.
  ///   - value: what to tell the client of the store's answer.
  func submit(
    _ command: Command, isRead: Bool = false, _ call: RedisCommand.Call,
    _ value: @escaping @Sendable (KeyValue.Answer) -> RedisValue
  ) throws(RedisValue) {
    guard host.acceptsCommands else {
      throw .error(
        "ERR Servers of chapter \(chapter) elect leaders and keep no store: that is chapter 4.")
    }
    try checkCapacity()
    // What a leader without a majority takes into its log is not going to be committed soon, and
    // may be lost.
    guard !peers.hasLostQuorum else { return redirect(call) }
    if !isRead { call.client.markAsWrite() }
    pendingCommandCount += 1
    let isAside = isRead && host.supportsLogFreeReads && call.client.beginLogFreeRead()
    host.submit(command, bypassingLog: isAside) { [self] outcome in
      pendingCommandCount -= 1
      switch outcome {
      case .applied(let answer): call.respond(value(answer))
      case .refused: redirect(call)
      case .unknown where isRead: redirect(call)
      case .unknown: call.respond(.unknown("Leadership was lost before the commit was seen"))
      }
    }
  }

  func checkCapacity() throws(RedisValue) {
    guard pendingCommandCount < environment.limits.maxPendingCommands else {
      throw .error("TRYAGAIN \(pendingCommandCount) commands wait for their answers.")
    }
  }

  private static func redisValue(
    of answer: KeyValue.Answer, to operation: KeyValue.Operation, _ asksOnlyWhether: Bool
  ) -> RedisValue {
    switch (answer, operation) {
    case (.done, .put), (.swapped(true), .compareAndSet): .ok
    case (.swapped(false), .compareAndSet): .null
    case (.deleted(let hadValue), .delete): .integer(hadValue ? 1 : 0)
    case (.value(let value), .get):
      asksOnlyWhether
        ? .integer(value == nil ? 0 : 1)
        : value.map { .bytes(BinarySafeString.decode($0)) } ?? .null
    default: errorResponse(for: answer)
    }
  }

  /// What a client hears where the store has no answer of the kind that it asked for.
  static func errorResponse(for answer: KeyValue.Answer) -> RedisValue {
    switch answer {
    case .expired:
      .error(
        "EXPIRED The servers do not know this client or its command any more. They have done "
          + "nothing now.")
    case .notUnderstood:
      .error("ERR This store does not know the command. REGISTER and ONCE are for chapter 7.")
    default: .error("MISMATCH The store's answer does not fit the question: \(answer).")
    }
  }
}
