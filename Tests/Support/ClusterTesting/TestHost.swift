public import Contracts
import Platform
public import Raft
import RaftTesting
import SimulatedTesting
import Simulator

/// The network, timers and disk of a single server, S1, whose methods a test calls directly.
public struct TestHost: Sendable {
  public let network: TestNetwork = TestNetwork()
  public let electionTimer: TestTimer = TestTimer()
  public let heartbeatTimer: TestTimer = TestTimer()
  /// The argument for the server's initializer.
  public let setup: ServerSetup
  private let folder: SimulatedFolder

  /// Creates a host with an empty disk.
  ///
  /// Servers that persist their own state ignore `term`, `votedFor` and `logTerms`.
  ///
  /// - Parameters:
  ///   - servers: The size of the cluster, including S1.
  ///   - logTerms: The term of each entry in the server's log.
  ///   - lease: The length of a leader lease (step 8.9).
  public init(
    servers: Int = 3, term: Term = 0, votedFor: ServerID? = nil, logTerms: [Term] = [],
    lease: Duration? = nil
  ) throws {
    guard (1...9).contains(servers) else { throw RunFailure("A cluster has 1 to 9 servers.") }
    try self.init(
      peers: (1...servers).dropFirst().map { ServerID($0) },
      state: PersistentState(currentTerm: term, votedFor: votedFor, log: Log(.withTerms(logTerms))),
      disk: DiskContents(), lease: lease.map { Lease(duration: $0) { elapsedTime } })
  }

  private init(peers: [ServerID], state: PersistentState, disk: DiskContents, lease: Lease?) throws
  {
    let run = try SimulatedRun.require()
    run.simulation.countAppliedEntriesAsProgress()
    folder = SimulatedFolder(disk, simulation: run.simulation, seed: run.seed)
    setup = ServerSetup(
      id: 1, peers: peers, network: network, electionTimer: electionTimer,
      heartbeatTimer: heartbeatTimer, persistedState: state, directory: folder, lease: lease,
      clock: ServerClock { elapsedTime })
  }

  /// The number of times that the server has fsynced a file.
  public var fsyncCount: Int { folder.syncCount }

  /// The contents of each file, as of its last fsync.
  public var syncedFiles: [[UInt8]] {
    folder.contents.withSyncedDirectory.afterPowerFailure().files.map(\.bytes)
  }

  /// The total size of those files.
  public var bytesOnDisk: Int { syncedFiles.joined().count }

  /// Returns a host for the same server, whose disk has only what was durable.
  public func afterPowerFailure() throws -> TestHost {
    try TestHost(
      peers: setup.peers, state: setup.persistedState, disk: folder.contents.afterPowerFailure(),
      lease: setup.lease)
  }
}

/// A timer that only counts calls. To make it fire, call the server's method yourself.
public struct TestTimer: RestartableTimer {
  private let counts: Locked<(restarts: Int, stops: Int, fires: Int)> = Locked((0, 0, 0))

  public var restartCount: Int { counts.value.restarts }
  public var stopCount: Int { counts.value.stops }
  public var fireCount: Int { counts.value.fires }

  public func restart() { counts.withLock { $0.restarts += 1 } }
  public func stop() { counts.withLock { $0.stops += 1 } }
  public func fire() { counts.withLock { $0.fires += 1 } }
}

/// A network of peers that grant every vote and acknowledge every entry, after 10 ms.
public struct TestNetwork: Network {
  private let sent: Locked<[(peer: ServerID, request: any Request)]> = Locked([])
  private let disconnected: Locked<Set<ServerID>> = Locked([])

  /// Makes requests to these peers time out after 500 ms.
  public func disconnect(_ peers: ServerID...) { disconnected.withLock { $0.formUnion(peers) } }

  /// Returns the requests of one type that the server has sent to a peer.
  public func requests<R: Request>(_ type: R.Type, to peer: ServerID) -> [R] {
    sent.value.filter { $0.peer == peer }.compactMap { $0.request as? R }
  }

  public func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    sent.withLock { $0.append((peer, request)) }
    guard !disconnected.value.contains(peer), let reply = Self.reply(to: request) as? R.Reply else {
      try await advanceTime(by: .milliseconds(500))
      throw RPCTimeout(peer)
    }
    try await advanceTime(by: .milliseconds(10))
    return reply
  }

  private static func reply(to request: any Request) -> (any RaftMessage)? {
    switch request {
    case let request as RequestVote: RequestVote.Reply(term: request.term, voteGranted: true)
    case let request as PreVote: PreVote.Reply(term: request.term, voteGranted: true)
    case let request as AppendEntries: AppendEntries.Reply(term: request.term, success: true)
    case let request as InstallSnapshot: InstallSnapshot.Reply(term: request.term)
    default: nil
    }
  }
}
