internal import Contracts
internal import Raft

extension RedisCommand {
  /// The store. What is done to a key is one entry of the log: nothing happens between its parts.
  static let store = [
    RedisCommand("GET key", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submit(.get(key: key(call)), call)
    },
    RedisCommand("SET key value [NX | IFEQ value]", "write") { node, call throws(RedisValue) in
      try node.submit(try set(call), call)
    },
    RedisCommand("DEL key [key ...]", "write") { node, call throws(RedisValue) in
      try node.submitEach(call) { call throws(RedisValue) in .delete(key: try key(call)) }
    },
    RedisCommand("EXISTS key [key ...]", "readonly", "fast") { node, call throws(RedisValue) in
      try node.submitEach(call) { call throws(RedisValue) in .get(key: try key(call)) }
    },
  ]

  private static let mostOfKey = 4 << 10

  private static func key(_ call: Call) throws(RedisValue) -> String {
    guard call.words[1].count <= mostOfKey else {
      throw .error("ERR A key has at most \(mostOfKey) bytes.")
    }
    return StoredText.text(of: call.words[1])
  }

  private static func set(_ call: Call) throws(RedisValue) -> KeyValue.Operation {
    let key = try key(call)
    let value = StoredText.text(of: call.words[2])
    switch (call.words.count, call.words.count > 3 ? call.name(3) : "") {
    case (3, _): return .put(key: key, value: value)
    case (4, "NX"): return .compareAndSet(key: key, expected: nil, value: value)
    case (5, "IFEQ"):
      let expected = StoredText.text(of: call.words[4])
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
    _ operation: KeyValue.Operation, _ call: RedisCommand.Call, asksOnlyWhether: Bool = false
  ) throws(RedisValue) {
    let request = call.numbered.map { ClientRequest.command($0(operation)) }
    // With a number, a get has to be known to its session.
    let isRead = if case .get = operation { request == nil } else { false }
    try submit(
      request?.command ?? operation.command, isRead: isRead, call
    ) { Self.value(of: $0, to: operation, asksOnlyWhether) }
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
    guard host.takesCommands else {
      throw .error(
        "ERR Servers of chapter \(chapter) elect leaders and keep no store: that is chapter 4.")
    }
    try checkRoom()
    // What a leader without a majority takes into its log is not going to be committed soon, and
    // may be lost.
    guard !peers.isAlone else { return refuse(call) }
    if !isRead { call.client.noteChange() }
    commands += 1
    let isAside = isRead && host.readsAside && call.client.reads()
    host.submit(command, isAside: isAside) { [self] outcome in
      commands -= 1
      switch outcome {
      case .applied(let answer): call.answer(value(answer))
      case .refused: refuse(call)
      case .unknown where isRead: refuse(call)
      case .unknown: call.answer(.unknown("Leadership was lost before the commit was seen"))
      }
    }
  }

  func checkRoom() throws(RedisValue) {
    guard commands < world.limits.commands else {
      throw .error("TRYAGAIN \(commands) commands wait for their answers.")
    }
  }

  private static func value(
    of answer: KeyValue.Answer, to operation: KeyValue.Operation, _ asksOnlyWhether: Bool
  ) -> RedisValue {
    switch (answer, operation) {
    case (.done, .put), (.swapped(true), .compareAndSet): .ok
    case (.swapped(false), .compareAndSet): .null
    case (.deleted(let hadValue), .delete): .number(hadValue ? 1 : 0)
    case (.value(let value), .get):
      asksOnlyWhether
        ? .number(value == nil ? 0 : 1)
        : value.map { .bytes(StoredText.bytes(of: $0)) } ?? .null
    default: misfit(answer)
    }
  }

  /// What a client hears where the store has no answer of the kind that it asked for.
  static func misfit(_ answer: KeyValue.Answer) -> RedisValue {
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
