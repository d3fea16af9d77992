public import Raft

// The released contracts of the Raft servers. See `LegacyContract`.

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol RaftServer: ServerContract, LegacyContract {
  func answer(_ request: AnyMessage) async throws -> AnyMessage?
}

@_documentation(visibility: internal)
extension RaftServer {
  public func answer(_ request: AnyMessage) async throws -> AnyMessage? { deliver(request) }

  public func deliverOfFigure2(_ request: AnyMessage) -> AnyMessage? { dispatchCoreRPC(request) }

  public func deliverOfFigure2(_ reply: AnyMessage, from peer: ServerID, to request: AnyMessage) {
    dispatchCoreRPC(reply, from: peer, to: request)
  }

  public func elapse(_ kind: TimerKind, if isDue: @Sendable (isolated Self) -> Bool) async {
    await timerFired(kind, if: isDue)
  }

  @_implements(ServerContract,handleRequest(_:))
  public func _handleRequest(_ request: AnyMessage) async throws -> AnyMessage? {
    try await answer(request)
  }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ElectionsChapter: ElectionsContract, RaftServer {}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ReplicationChapter: ReplicationContract, RaftServer {
  static var readsAside: Bool { get }
  func entries(for peer: ServerID) -> AppendEntries
}

@_documentation(visibility: internal)
extension ReplicationChapter {
  public static var readsAside: Bool { false }

  @_implements(ReplicationContract,usesReadIndex())
  public static func _usesReadIndex() -> Bool { readsAside }

  @_implements(ReplicationContract,makeAppendEntries(for:))
  public func _makeAppendEntries(for peer: ServerID) -> AppendEntries { entries(for: peer) }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol DisksChapter: DisksContract, ReplicationChapter {
  func records(in bytes: [UInt8]) throws -> (changes: [Change], length: Int)
  func record(of change: Change) -> [UInt8]
  func open() async throws
  func save() async throws
  func answer(_ request: AnyMessage) async throws -> AnyMessage?
  func rewrite() async throws
}

@_documentation(visibility: internal)
extension DisksChapter {
  @_implements(DisksContract,decodeRecords(_:))
  public func _decodeRecords(_ bytes: [UInt8]) throws -> (changes: [WALChange], validLength: Int) {
    let decoded = try records(in: bytes)
    return (decoded.changes, decoded.length)
  }

  @_implements(DisksContract,encodeRecord(_:))
  public func _encodeRecord(_ change: Change) -> [UInt8] { record(of: change) }

  @_implements(DisksContract,recover())
  public func _recover() async throws { try await open() }

  @_implements(DisksContract,persist())
  public func _persist() async throws { try await save() }

  @_implements(DisksContract,handleRequest(_:))
  public func _handleRequest(_ request: AnyMessage) async throws -> AnyMessage? {
    try await answer(request)
  }

  @_implements(DisksContract,compactWAL())
  public func _compactWAL() async throws { try await rewrite() }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol ReadsChapter: ReadsContract, ReplicationChapter {
  func isStillLeader() async -> Bool
}

@_documentation(visibility: internal)
extension ReadsChapter {
  public static var readsAside: Bool { true }

  public func answer(_ request: AnyMessage) async -> AnyMessage? {
    guard let request = request.base as? ReadIndex else { return deliver(request) }
    return AnyMessage(await receive(request))
  }

  @_implements(ReadsContract,confirmLeadership())
  public func _confirmLeadership() async -> Bool { await isStillLeader() }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol SnapshotsChapter: SnapshotsContract, DisksChapter {
  func snapshot(in bytes: [UInt8]) throws -> Snapshot
  func withoutCompacted(_ request: AppendEntries) -> AppendEntries
  func snapshot(for peer: ServerID) -> InstallSnapshot?
}

@_documentation(visibility: internal)
extension SnapshotsChapter {
  public func deliverOfSnapshots(_ request: AnyMessage) -> AnyMessage? {
    dispatchSnapshotRPC(request)
  }

  @_implements(SnapshotsContract,decodeSnapshot(_:))
  public func _decodeSnapshot(_ bytes: [UInt8]) throws -> Snapshot { try snapshot(in: bytes) }

  @_implements(SnapshotsContract,droppingCompactedEntries(_:))
  public func _droppingCompactedEntries(_ request: AppendEntries) -> AppendEntries {
    withoutCompacted(request)
  }

  @_implements(SnapshotsContract,makeInstallSnapshot(for:))
  public func _makeInstallSnapshot(for peer: ServerID) -> InstallSnapshot? { snapshot(for: peer) }
}

@_documentation(visibility: internal) @available(swift, deprecated: 100000)
public protocol MembershipChapter: MembershipContract, SnapshotsChapter {
  func servers(upTo index: LogIndex) -> [ServerID]
  func isMajority(_ voters: Set<ServerID>) -> Bool
  func mayChange(to new: [ServerID]) -> Bool
  func teach(_ newcomer: ServerID) -> Bool
  func isMember() -> Bool
  func hearsLeader() -> Bool
  func wouldWin() async -> Bool
}

@_documentation(visibility: internal)
extension MembershipChapter {
  @_implements(MembershipContract,configuration(at:))
  public func _configuration(at index: LogIndex) -> [ServerID] { servers(upTo: index) }

  @_implements(MembershipContract,isQuorum(_:))
  public func _isQuorum(_ voters: Set<ServerID>) -> Bool { isMajority(voters) }

  @_implements(MembershipContract,canChangeConfiguration(to:))
  public func _canChangeConfiguration(to new: [ServerID]) -> Bool { mayChange(to: new) }

  @_implements(MembershipContract,catchUp(_:))
  public func _catchUp(_ newcomer: ServerID) -> Bool { teach(newcomer) }

  @_implements(MembershipContract,canCampaign())
  public func _canCampaign() -> Bool { isMember() }

  @_implements(MembershipContract,hasActiveLeader())
  public func _hasActiveLeader() -> Bool { hearsLeader() }

  @_implements(MembershipContract,requestPreVotes())
  public func _requestPreVotes() async -> Bool { await wouldWin() }
}

/// Defaults for the members that chapter 10's first skeleton didn't declare.
///
/// The provided files refer to these members. A newer `State` declares its own versions. An older
/// `State` has `readsAside` set to false, so the code that uses these defaults never runs.
@_documentation(visibility: internal)
extension MembershipChapter {
  public var termStart: LogIndex {
    get { 0 }
    set {}
  }

  public var round: Int {
    get { 0 }
    set {}
  }

  public var lastAnsweredRound: Int {
    get { 0 }
    set {}
  }

  public var readers: [CheckedContinuation<Void, Never>] {
    get { [] }
    set {}
  }

  public func noteAnswer(of server: ServerID, in number: Int) {}
  public func newcomerReplied() {}
}
