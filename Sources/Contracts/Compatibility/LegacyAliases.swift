public import Raft

// The released names of declarations that have since been renamed.

@_documentation(visibility: internal) public typealias DeadlineExceeded = TimeoutError
@_documentation(visibility: internal) public typealias Files = AsyncFileSystem
@_documentation(visibility: internal) public typealias Disk = BlockingDisk
@_documentation(visibility: internal) public typealias Threads = BlockingExecutor
@_documentation(visibility: internal) public typealias Guarded = IntMutex
@_documentation(visibility: internal) public typealias Unreachable = RPCTimeout
@_documentation(visibility: internal) public typealias Commit = CommittedEntry
@_documentation(visibility: internal) public typealias Proposal = ProposalResult
@_documentation(visibility: internal) public typealias Damage = CorruptionError
@_documentation(visibility: internal) public typealias Gap = LogGapError
@_documentation(visibility: internal) public typealias Change = WALChange
@_documentation(visibility: internal) public typealias Undecided = BudgetExceeded
@_documentation(visibility: internal) public typealias NumberedCommand = SessionCommand
@_documentation(visibility: internal) public typealias MissingLog = MissingWALError
@_documentation(visibility: internal) public typealias Saving = PersistenceHooks
@_documentation(visibility: internal) public typealias Commands = CommandHooks

@_documentation(visibility: internal)
public func bytes(of texts: [String]) -> [UInt8] { encodeStrings(texts) }

@_documentation(visibility: internal)
public func texts(in bytes: some Collection<UInt8>) throws -> [String] { try decodeStrings(bytes) }

@_documentation(visibility: internal)
extension Actor {
  public func visit<Result: Sendable>(_ body: @Sendable (isolated Self) throws -> Result) rethrows
    -> Result
  {
    try withIsolation(body)
  }
}

@_documentation(visibility: internal)
extension ClientOperation {
  public typealias Ending = Completion

  public init(
    client: Int, _ operation: KeyValue.Operation, called: Int64, returned: Int64, ending: Ending
  ) {
    self.init(client: client, operation, callTime: called, returnTime: returned, completion: ending)
  }

  public var called: Int64 { callTime }
  public var returned: Int64 { returnTime }
  public var ending: Ending { completion }
  public var answer: KeyValue.Answer? { response }
  public var unanswered: ClientOperation { asPending }
}

@_documentation(visibility: internal)
extension Command {
  public init(servers old: [ServerID], then new: [ServerID]) {
    self.init(jointConfigurationFrom: old, to: new)
  }

  public var bothLists: (old: [ServerID], new: [ServerID])? { jointConfiguration }
}

@_documentation(visibility: internal)
extension CommandHooks {
  public var readsAside: Bool { usesReadIndex }
}

@_documentation(visibility: internal)
extension KeyValue {
  public typealias Answer = Response
}

@_documentation(visibility: internal)
extension KeyValue.Store: SnapshotMachine {
  public typealias NotAStore = InvalidSnapshotError

  public init(contents: [UInt8]) throws { try self.init(serialized: contents) }

  public var contents: [UInt8] { serialize() }
}

@_documentation(visibility: internal)
extension PersistenceHooks {
  public var open: @Sendable (isolated Server) async throws -> Void { recover }
  public var rewrite: @Sendable (isolated Server) async throws -> Void { compactWAL }
  public var save: @Sendable (isolated Server) async throws -> Void { persist }
}

@_documentation(visibility: internal)
extension ServerSetup {
  @_disfavoredOverload
  public init(
    id: ServerID, peers: [ServerID], network: any Network,
    electionTimer: any RestartableTimer, heartbeatTimer: any RestartableTimer,
    saved: PersistentState = PersistentState(), folder: (any DataFolder)? = nil,
    lease: Lease? = nil, founders: [ServerID]? = nil, clock: ServerClock = ServerClock()
  ) {
    self.init(
      id: id, peers: peers, network: network, electionTimer: electionTimer,
      heartbeatTimer: heartbeatTimer, persistedState: saved, directory: folder, lease: lease,
      initialConfiguration: founders, clock: clock)
  }

  public var founders: [ServerID] { initialConfiguration }
  public var saved: PersistentState { persistedState }
  public var folder: any DataFolder {
    directory as? any DataFolder ?? LegacyFolder(base: directory)
  }
}

@_documentation(visibility: internal)
extension SessionCommand {
  public init(client: Int, number: Int, firstAwaited: Int, _ operation: KeyValue.Operation) {
    self.init(clientID: client, sequenceNumber: number, lowestInFlight: firstAwaited, operation)
  }

  public var client: Int { clientID }
  public var number: Int { sequenceNumber }
  public var firstAwaited: Int { lowestInFlight }
}

@_documentation(visibility: internal)
extension TaskHosts {
  public typealias Finder = Resolver

  public static func find(with newFinder: @escaping Finder) { setResolver(newFinder) }
}
