public import Raft

// The released contracts of the chapters whose `State` isn't a Raft server. See `LegacyContract`.

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol TasksChapter: TasksContract, LegacyContract {
  func readInTurn(_ names: [String]) async throws -> [String]
  func readAtOnce(_ first: String, _ second: String, _ third: String) async throws -> [String]
  func withDeadline<Value: Sendable>(
    _ limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value
  func resetTimer()
}

@_documentation(visibility: internal)
extension TasksChapter {
  @_implements(TasksContract,readSequentially(_:))
  public func _readSequentially(_ names: [String]) async throws -> [String] {
    try await readInTurn(names)
  }

  @_implements(TasksContract,readConcurrently(_:_:_:))
  public func _readConcurrently(_ first: String, _ second: String, _ third: String) async throws
    -> [String]
  { try await readAtOnce(first, second, third) }

  @_implements(TasksContract,withTimeout(_:_:))
  public func _withTimeout<Value: Sendable>(
    _ limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
  ) async throws -> Value { try await withDeadline(limit, operation) }

  @_implements(TasksContract,restartTimer())
  public func _restartTimer() { resetTimer() }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol CounterChapter: CounterContract, LegacyContract {
  init(id: ServerID, peers: [ServerID], network: any Network, tickets: any Guarded)
  var counters: [ServerID: Int] { get }
  func losingSchedule() -> [CounterEvent]
}

@_documentation(visibility: internal)
extension CounterChapter {
  public init(id: ServerID, peers: [ServerID], network: any Network, lastTicket: any IntMutex) {
    self.init(id: id, peers: peers, network: network, tickets: lastTicket)
  }

  @_implements(CounterContract,counts)
  public var _counts: [ServerID: Int] { counters }

  @_implements(CounterContract,lostUpdateInterleaving())
  public func _lostUpdateInterleaving() -> [CounterEvent] { losingSchedule() }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ConsistencyChapter: ConsistencyContract, LegacyContract {
  init(steps: Int)
  func isBefore(_ first: ClientOperation, _ second: ClientOperation) -> Bool
  func firstImpossible(in history: [ClientOperation]) throws -> ClientOperation?
  func keeps(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool
  func isCausal(_ history: [ClientOperation]) -> Bool
}

@_documentation(visibility: internal)
extension ConsistencyChapter {
  public init(searchBudget: Int) { self.init(steps: searchBudget) }

  @_implements(ConsistencyContract,precedes(_:_:))
  public func _precedes(_ first: ClientOperation, _ second: ClientOperation) -> Bool {
    isBefore(first, second)
  }

  @_implements(ConsistencyContract,firstViolation(in:))
  public func _firstViolation(in history: [ClientOperation]) throws -> ClientOperation? {
    try firstImpossible(in: history)
  }

  @_implements(ConsistencyContract,satisfies(_:_:))
  public func _satisfies(_ guarantee: SessionGuarantee, _ history: [ClientOperation]) -> Bool {
    keeps(guarantee, history)
  }

  @_implements(ConsistencyContract,isCausallyConsistent(_:))
  public func _isCausallyConsistent(_ history: [ClientOperation]) -> Bool { isCausal(history) }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ClientsChapter: ClientsContract, LegacyContract where Machine: SessionMachine {
  init(servers: [ServerID], network: any ClientNetwork, attempts: Int)
  func ask(_ request: ClientRequest) async -> KeyValue.Answer?
  func call(_ operation: KeyValue.Operation) async -> KeyValue.Answer?
}

@_documentation(visibility: internal)
extension ClientsChapter {
  public init(servers: [ServerID], network: any ClientTransport, maxAttempts: Int) {
    self.init(servers: servers, network: LegacyClientNetwork(base: network), attempts: maxAttempts)
  }

  @_implements(ClientsContract,sendWithRetries(_:))
  public func _sendWithRetries(_ request: ClientRequest) async -> KeyValue.Answer? {
    await ask(request)
  }

  @_implements(ClientsContract,execute(_:))
  public func _execute(_ operation: KeyValue.Operation) async -> KeyValue.Answer? {
    await call(operation)
  }
}
