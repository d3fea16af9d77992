import Contracts
import Foundation
import Networking
import Platform
import Raft
import RaftTesting
import Testing

@testable import Server

extension NodeLimits {
  /// Limits with timeouts so long that they never fire by accident on a busy machine.
  static let relaxed: NodeLimits = {
    var limits = NodeLimits()
    limits.replyTimeout = 300_000_000_000
    limits.lostRequestTimeout = 300_000_000_000
    limits.handshakeTimeout = 300_000_000_000
    limits.connectTimeout = 300_000_000_000
    limits.silenceTimeout = 300_000_000_000
    limits.stallTimeout = 300_000_000_000
    limits.requestTimeout = 300_000_000_000
    limits.responseTimeout = 300_000_000_000
    limits.unreachableTimeout = 300_000_000_000
    return limits
  }()
}

/// An in-process cluster on loopback. Each server has its own event loop and folder.
final class TestCluster {
  let scratch: ScratchFolder
  var limits: NodeLimits
  let ids: [ServerID]
  var settings: [ServerID: NodeSettings] = [:]
  /// The messages that the servers have logged.
  let logMessages = Locked<[String]>([])
  private var runningNodes: [ServerID: (node: RaftNode, loop: EventLoop)] = [:]
  private let chapter: Int

  /// Creates a cluster of chapter 4 servers, which use the formats of `chapter`.
  ///
  /// - Parameter hasSeparateDisks: Whether each server's folder is out of its peers' sight.
  static func replication(
    _ servers: Int, _ limits: NodeLimits = .relaxed, chapter: Int = 4,
    hasSeparateDisks: Bool = false
  ) throws -> TestCluster {
    try TestCluster(servers, limits, chapter: chapter, hasSeparateDisks: hasSeparateDisks)
  }

  /// Starts a chapter 4 cluster and elects S1. The election timeout outlasts any test, so the
  /// leader changes only when the test triggers an election.
  static func withStableLeader(
    _ servers: Int, _ limits: NodeLimits = .relaxed, heartbeatInterval: Int = 30
  ) async throws -> TestCluster {
    let cluster = try replication(servers, limits)
    for id in cluster.ids {
      cluster.settings[id]?.electionTimeout = 600_000...900_000
      cluster.settings[id]?.heartbeatInterval = heartbeatInterval
    }
    try cluster.start()
    try await eventually("the servers to connect") {
      let peers = try await cluster.status(1)["peers"] as? [String: String]
      return peers?.values.allSatisfy { $0 == "connected" } == true ? true : nil
    }
    #expect(try await cluster.elect(1).status == 200)
    _ = try await cluster.leader()
    return cluster
  }

  /// Creates a cluster of chapter 3 servers.
  static func elections(_ servers: Int) throws -> TestCluster {
    try TestCluster(servers, .relaxed, chapter: 3)
  }

  private init(_ servers: Int, _ limits: NodeLimits, chapter: Int, hasSeparateDisks: Bool = false)
    throws
  {
    scratch = try ScratchFolder()
    self.limits = limits
    self.chapter = chapter
    ids = (1...servers).map { ServerID($0) }
    let freeAddresses = try Self.findFreeAddresses(2 * servers)
    let addresses = Dictionary(
      uniqueKeysWithValues: ids.map { id in
        let offset = id.number - 1
        let client = freeAddresses[servers + offset]
        return (id, NodeSettings.Addresses(peer: freeAddresses[offset], client: client))
      })
    for id in ids {
      var nodeSettings = NodeSettings(
        id: id, servers: addresses, client: addresses[id]!.client!,
        folder: scratch.folder.appendingPathComponent(hasSeparateDisks ? "\(id)/data" : "\(id)"))
      nodeSettings.heartbeatInterval = 30
      // A single server can't be deposed, so there's no reason to wait for its election.
      if servers == 1 { nodeSettings.electionTimeout = 40...50 }
      nodeSettings.allowsFaultInjection = true
      settings[id] = nodeSettings
    }
  }

  deinit { for id in ids { stop(id) } }

  /// The next port to try. It's shared so that no two clusters get the same port.
  private static let nextPort = Locked(Int.random(in: 10_000..<18_000))

  /// Returns addresses with free ports. The ports are below the ranges that the system and the
  /// `cluster` command allocate from, so a server's port is still free when the server restarts.
  private static func findFreeAddresses(_ count: Int) throws -> [SocketAddress] {
    let loop = try EventLoop()
    return nextPort.withLock { next in
      var freeAddresses: [SocketAddress] = []
      while freeAddresses.count < count {
        let address = SocketAddress("127.0.0.1:\(next)")!
        if (try? Listener(address: address, loop: loop)) != nil { freeAddresses.append(address) }
        next = next < 19_999 ? next + 1 : 10_000
      }
      return freeAddresses
    }
  }

  /// Turns on role logging for servers that start after this call.
  func enableRoleLogging() { for id in ids { settings[id]?.logsRoleChanges = true } }

  func start(_ ids: [ServerID]? = nil) throws {
    for id in ids ?? self.ids where runningNodes[id] == nil {
      let loop = try EventLoop()
      let log = { @Sendable [logMessages] (line: String) in logMessages.withLock { $0.append(line) }
      }
      let environment = try HostEnvironment(
        settings[id]!, limits, loop: loop, chapter: chapter,
        rng: SystemRandomNumberGenerator(),
        log: log, onFailure: { log("\($0)") })
      let commands: CommandHooks<ModelNode>? = chapter > 3 ? CommandHooks() : nil
      let node = try RaftNode(
        ModelNode.self, chapter: chapter, commands, nil, environment: environment
      ) { _, _ in
      }
      runningNodes[id] = (node, loop)
      loop.start(threadName: "\(id)")
    }
  }

  /// Stops a server's event loop, which is the closest in-process equivalent of a crash.
  ///
  /// This waits until the server has closed its connections. Before that, a peer's message can make
  /// it replace `.identity` while the test is removing or copying the folder.
  func stop(_ id: ServerID) {
    guard let (node, loop) = runningNodes.removeValue(forKey: id) else { return }
    let hasStopped = DispatchSemaphore(value: 0)
    node.stop()
    loop.execute { hasStopped.signal() }
    loop.stop()
    hasStopped.wait()
  }

  /// Blocks a server's event loop, as if its process were paused. Returns once that has begun.
  func stall(_ id: ServerID, seconds: Double) async throws {
    let loop: EventLoop = try #require(runningNodes[id]).loop
    await withCheckedContinuation { continuation in
      loop.execute {
        continuation.resume()
        Thread.sleep(forTimeInterval: seconds)
      }
    }
  }

  /// Restarts a server from its saved state, retrying until its ports and folder are released.
  func restart(_ id: ServerID) async throws {
    stop(id)
    try await eventually("\(id) to restart") { try? start([id]) }
  }

  func address(_ id: ServerID) -> SocketAddress { settings[id]!.clientListenAddress }

  func request(_ id: ServerID, _ head: String, _ body: String = "") async throws -> ReceivedResponse
  {
    let client = try await RawClient(address(id))
    defer { client.close() }
    return try await client.request(head, body)
  }

  /// Sends a Redis command to one server.
  func execute(_ id: ServerID, _ arguments: String...) async throws -> RedisValue {
    let client = try await RawClient(address(id))
    defer { client.close() }
    client.send(RedisValue.command(arguments.map { Array($0.utf8) }).bytes)
    return try await client.nextValue()
  }

  func status(_ id: ServerID) async throws -> [String: Any] {
    try await request(id, "GET /status").jsonObject
  }

  /// Waits until these servers agree on a leader, and returns the leader's ID.
  func leader(among ids: [ServerID]? = nil) async throws -> ServerID {
    try await eventually("a leader") {
      var statuses: [(ServerID, role: String?, leader: Int?, term: Int?)] = []
      for id in ids ?? self.ids {
        let status = try await self.status(id)
        statuses.append(
          (id, status["role"] as? String, status["leader"] as? Int, status["term"] as? Int))
      }
      guard let leader = statuses.first(where: { $0.role == "leader" }),
        statuses.allSatisfy({ $0.term == leader.term && $0.leader == leader.0.number })
      else { return nil }
      return leader.0
    }
  }

  /// Tries the write on each of these servers until one acknowledges it.
  func put(_ key: String, _ value: String, among ids: [ServerID]? = nil) async throws {
    try await eventually("a write of \(key)") {
      for id in ids ?? self.ids {
        if (try? await execute(id, "SET", key, value)) == .ok { return true }
      }
      return nil
    }
  }

  func get(_ key: String, among ids: [ServerID]? = nil) async throws -> String? {
    let response = try await eventually("a read of \(key)") {
      for id in ids ?? self.ids {
        let response = try? await execute(id, "GET", key)
        if let response, response.errorCode == nil { return response }
      }
      return nil as RedisValue?
    }
    return response.text
  }

  /// Fires a server's election timer.
  func elect(_ id: ServerID) async throws -> ReceivedResponse {
    try await request(id, "POST /faults/elect\r\nX-Workbook: cut")
  }

  /// Fires a server's election timer until it leads.
  func makeLeader(_ id: ServerID, among ids: [ServerID]? = nil) async throws {
    try await waitUntil {
      guard try await status(id)["role"] as? String != "leader" else { return true }
      // A candidate whose log is behind can't win until another leader has brought it up to date.
      for candidate in (ids ?? self.ids).filter({ $0 != id }) + [id] {
        _ = try await elect(candidate)
        try await Task.sleep(for: .milliseconds(100))
      }
      return false
    }
    _ = try await leader(among: ids)
  }

  func linkState(from id: ServerID, to peer: ServerID) async throws -> String? {
    (try await status(id)["peers"] as? [String: String])?["\(peer.number)"]
  }

  /// Partitions `id` from `peers` in both directions, or heals the partition if `peers` is empty.
  func partition(_ id: ServerID, from peers: [ServerID]) async throws {
    let body = peers.isEmpty ? "" : #"{"peers":\#(peers.map(\.number))}"#
    let path = peers.isEmpty ? "heal" : "cut"
    let response = try await request(id, "POST /faults/\(path)\r\nX-Workbook: cut", body)
    #expect(response.status == 200)
  }
}

extension RedisValue {
  /// The value as a string if it's a bulk string, or nil otherwise.
  var text: String? {
    if case .bytes(let bytes) = self { String(decoding: bytes, as: UTF8.self) } else { nil }
  }

  var errorText: String? {
    if case .error(let text) = self { text } else { nil }
  }

  /// The error code if this is an error, or nil otherwise.
  var errorCode: String? { errorText.map { String($0.prefix { $0 != " " }) } }

  /// Encodes a command whose arguments are separated by spaces.
  static func command(words: String) -> [UInt8] {
    command(words.utf8.split(separator: 32).map(Array.init)).bytes
  }
}

extension ReceivedResponse {
  var text: String { String(decoding: body, as: UTF8.self) }

  var jsonObject: [String: Any] {
    (try? JSONSerialization.jsonObject(with: Data(body))) as? [String: Any] ?? [:]
  }

  var error: String? { jsonObject["error"] as? String }
}
