import Contracts
import Foundation
import Networking
import Raft
import RaftTesting
import Testing

@testable import Server

/// Something that a test has waited for long enough.
struct TestFailure: Error, CustomStringConvertible {
  let description: String
}

/// Waits until `condition` gives a value; five minutes are longer than any busy machine needs.
@discardableResult
func eventually<Value>(
  _ what: String, _ condition: () async throws -> Value?
) async throws -> Value {
  let end = ContinuousClock.now + .seconds(300)
  while ContinuousClock.now < end {
    if let value = try await condition() { return value }
    try await Task.sleep(for: .milliseconds(5))
  }
  throw TestFailure(description: "\(what): not within five minutes")
}

extension NodeLimits {
  /// For a machine that is busy with other tests: what is not tried is never in the way.
  static let relaxed: NodeLimits = {
    var limits = NodeLimits()
    limits.handshakeTimeout = 300_000_000_000
    limits.stallTimeout = 300_000_000_000
    limits.requestTimeout = 300_000_000_000
    limits.responseTimeout = 300_000_000_000
    limits.unreachableTimeout = 300_000_000_000
    return limits
  }()
}

/// Servers on loopback in this process, each with an event loop and a folder of its own.
final class TestCluster {
  let scratch: ScratchFolder
  var limits: NodeLimits
  let ids: [ServerID]
  private(set) var settings: [ServerID: NodeSettings] = [:]
  /// What the nodes have said.
  let notices = Locked<[String]>([])
  private var running: [ServerID: (node: RaftNode, loop: EventLoop)] = [:]
  private let chapter: Int

  /// Servers of chapter 4.
  static func replication(_ servers: Int, _ limits: NodeLimits = .relaxed) throws -> TestCluster {
    try TestCluster(servers, limits, chapter: 4)
  }

  /// Servers of chapter 4 that run, led by S1 as long as the test may take: no timer runs out by
  /// itself, however busy the machine is.
  static func withStableLeader(
    _ servers: Int, _ limits: NodeLimits = .relaxed, heartbeatInterval: Int = 30
  ) async throws -> TestCluster {
    let cluster = try replication(servers, limits)
    for id in cluster.ids {
      cluster.settings[id]?.electionTimeout = 600_000...900_000
      cluster.settings[id]?.heartbeatInterval = heartbeatInterval
    }
    try cluster.start()
    try await eventually("connections") {
      let peers = try await cluster.status(1)["peers"] as? [String: String]
      return peers?.values.allSatisfy { $0 == "connected" } == true ? true : nil
    }
    #expect(try await cluster.elect(1).status == 200)
    _ = try await cluster.leader()
    return cluster
  }

  /// Servers of chapter 3.
  static func elections(_ servers: Int) throws -> TestCluster {
    try TestCluster(servers, .relaxed, chapter: 3)
  }

  private init(_ servers: Int, _ limits: NodeLimits, chapter: Int) throws {
    scratch = try ScratchFolder()
    self.limits = limits
    self.chapter = chapter
    ids = (1...servers).map { ServerID($0) }
    let ports = try Self.freePorts(2 * servers)
    let addresses = Dictionary(
      uniqueKeysWithValues: ids.map { id in
        let place = id.number - 1
        let client = ports[servers + place]
        return (id, NodeSettings.Addresses(peer: ports[place], client: client))
      })
    for id in ids {
      var own = NodeSettings(
        id: id, servers: addresses, client: addresses[id]!.client!,
        folder: scratch.folder.appendingPathComponent("\(id)"))
      own.heartbeatInterval = 30
      own.allowsFaultInjection = true
      settings[id] = own
    }
  }

  deinit { for id in ids { stop(id) } }

  /// The port that the next cluster looks at first: no two clusters get the same.
  private static let nextPort = Locked(Int.random(in: 10_000..<18_000))

  /// Ports below those that the system gives to connections on their way out, and those that
  /// `cluster` takes: a server that was down must find its port free, whatever a thousand other
  /// connections and servers do meanwhile.
  private static func freePorts(_ count: Int) throws -> [SocketAddress] {
    let loop = try EventLoop()
    return nextPort.withLock { next in
      var found: [SocketAddress] = []
      while found.count < count {
        let address = SocketAddress("127.0.0.1:\(next)")!
        if (try? Listener(at: address, on: loop)) != nil { found.append(address) }
        next = next < 19_999 ? next + 1 : 10_000
      }
      return found
    }
  }

  /// Has the servers that start from now on say what becomes of them.
  func enableRoleLogging() { for id in ids { settings[id]?.logsRoleChanges = true } }

  func start(_ ids: [ServerID]? = nil) throws {
    for id in ids ?? self.ids where running[id] == nil {
      let loop = try EventLoop()
      let say = { @Sendable [notices] (line: String) in notices.withLock { $0.append(line) } }
      let world = try HostEnvironment(
        settings[id]!, limits, on: loop, chapter: chapter, rng: SplitMix64(UInt64(id.number)),
        log: say, fail: { say("\($0)") })
      let commands: Commands<ModelNode>? = chapter > 3 ? Commands() : nil
      let node = try RaftNode(ModelNode.self, of: chapter, commands, nil, in: world) { _, _ in }
      running[id] = (node, loop)
      loop.start("\(id)")
    }
  }

  /// Ends a server, as far as that goes within a process: nothing of it moves any more.
  func stop(_ id: ServerID) {
    guard let (node, loop) = running.removeValue(forKey: id) else { return }
    node.stop()
    loop.stop()
  }

  /// Starts a server again on what it has saved; its ports and its folder have to be let go first.
  func restart(_ id: ServerID) async throws {
    stop(id)
    try await eventually("a new start of \(id)") { try? start([id]) }
  }

  func address(_ id: ServerID) -> SocketAddress { settings[id]!.client }

  func request(_ id: ServerID, _ head: String, _ body: String = "") async throws -> ReceivedResponse
  {
    let client = try await RawClient(address(id))
    defer { client.close() }
    return try await client.request(head, body)
  }

  /// Sends a command of Redis to one server.
  func execute(_ id: ServerID, _ words: String...) async throws -> RedisValue {
    let client = try await RawClient(address(id))
    defer { client.close() }
    client.send(RedisValue.command(words.map { Array($0.utf8) }).bytes)
    return try await client.nextValue()
  }

  func status(_ id: ServerID) async throws -> [String: Any] {
    try await request(id, "GET /status").object
  }

  /// The leader that these servers agree on.
  func leader(among ids: [ServerID]? = nil) async throws -> ServerID {
    try await eventually("a leader") {
      var roles: [(ServerID, role: String?, leader: Int?, term: Int?)] = []
      for id in ids ?? self.ids {
        let status = try await self.status(id)
        roles.append(
          (id, status["role"] as? String, status["leader"] as? Int, status["term"] as? Int))
      }
      guard let leader = roles.first(where: { $0.role == "leader" }),
        roles.allSatisfy({ $0.term == leader.term && $0.leader == leader.0.number })
      else { return nil }
      return leader.0
    }
  }

  /// Writes, at whichever of these servers leads, until it is acknowledged.
  func put(_ key: String, _ value: String, among ids: [ServerID]? = nil) async throws {
    try await eventually("a write of \(key)") {
      for id in ids ?? self.ids {
        if (try? await execute(id, "SET", key, value)) == .ok { return true }
      }
      return nil
    }
  }

  func get(_ key: String, among ids: [ServerID]? = nil) async throws -> String? {
    let answer = try await eventually("a read of \(key)") {
      for id in ids ?? self.ids {
        let answer = try? await execute(id, "GET", key)
        if let answer, answer.code == nil { return answer }
      }
      return nil as RedisValue?
    }
    return answer.text
  }

  /// Lets the election timer of a server run out.
  func elect(_ id: ServerID) async throws -> ReceivedResponse {
    try await request(id, "POST /faults/elect\r\nX-Workbook: cut")
  }

  /// Cuts the connections of `id` to `peers`, in both directions; heals them for no peers.
  func partition(_ id: ServerID, from peers: [ServerID]) async throws {
    let body = peers.isEmpty ? "" : #"{"peers":\#(peers.map(\.number))}"#
    let path = peers.isEmpty ? "heal" : "cut"
    let answer = try await request(id, "POST /faults/\(path)\r\nX-Workbook: cut", body)
    #expect(answer.status == 200)
  }
}

extension RedisValue {
  /// The text of a value; nil for all others.
  var text: String? {
    if case .bytes(let bytes) = self { String(decoding: bytes, as: UTF8.self) } else { nil }
  }

  /// The first word of an error, by which clients know what to do; nil for all others.
  var code: String? {
    if case .error(let text) = self { String(text.prefix { $0 != " " }) } else { nil }
  }
}

extension ReceivedResponse {
  var text: String { String(decoding: body, as: UTF8.self) }

  var object: [String: Any] {
    (try? JSONSerialization.jsonObject(with: Data(body))) as? [String: Any] ?? [:]
  }

  var error: String? { object["error"] as? String }
}
