internal import Networking
internal import Raft

extension RedisCommand {
  /// The commands that clients use to find the leader.
  ///
  /// The leader appears as the master of every slot, and the other servers as its replicas.
  static let clusterCommands = [
    RedisCommand("HELLO [version [AUTH user password] [SETNAME name]]", "fast") {
      node, call throws(RedisValue) in
      let client = call.client
      client.protocolVersion = try requestedVersion(in: call)
      let (id, version) = (client.id, client.protocolVersion)
      node.respondWithTopology(call) { topology in
        .map([
          .text("server"), .text("redis"), .text("version"), .text(RedisTopology.version),
          .text("proto"), .integer(version), .text("id"), .integer(id),
          .text("mode"), .text("cluster"), .text("role"),
          .text(topology.isMaster ? "master" : "replica"), .text("modules"), .array([]),
        ])
      }
    },
    RedisCommand("INFO [sections]", "loading") { node, call in
      node.respondWithTopology(call) { topology in
        .text(
          """
          # Server\r
          redis_version:\(RedisTopology.version)\r
          redis_mode:cluster\r
          tcp_port:\(node.settings.clientListenAddress.port)\r
          # Clients\r
          connected_clients:\(node.clientPort?.clientCount ?? 0)\r
          # Persistence\r
          loading:0\r
          # Replication\r
          role:\(topology.isMaster ? "master" : "slave")\r
          # Cluster\r
          cluster_enabled:1\r

          """)
      }
    },
    RedisCommand("CLUSTER subcommand [arg ...]", "loading") { node, call throws(RedisValue) in
      switch call.keyword(at: 1) {
      case "SLOTS": node.respondWithTopology(call) { $0.slots }
      case "SHARDS": node.respondWithTopology(call) { $0.shards }
      case "NODES": node.respondWithTopology(call) { $0.nodes }
      case "INFO": node.respondWithTopology(call) { $0.info }
      default: throw unknownSubcommandError(for: call)
      }
    },
  ]

  /// Returns the protocol version that a HELLO requests.
  ///
  /// Like a Redis server without a password, this accepts any password for the user "default".
  private static func requestedVersion(in call: Call) throws(RedisValue) -> Int {
    guard call.arguments.count > 1 else { return call.client.protocolVersion }
    guard let version = Int(call.keyword(at: 1)) else {
      throw .error("ERR Protocol version is not an integer or out of range")
    }
    guard 2...3 ~= version else { throw .error("NOPROTO unsupported protocol version") }
    var index = 2
    while index < call.arguments.count {
      switch (call.keyword(at: index), call.arguments.count - index) {
      case ("AUTH", 3...):
        guard call.arguments[index + 1].elementsEqual("default".utf8) else {
          throw .error("WRONGPASS invalid username-password pair or user is disabled.")
        }
        index += 3
      case ("SETNAME", 2...): index += 2
      default: throw .error("ERR Syntax error in HELLO option '\(call.keyword(at: index))'")
      }
    }
    return version
  }
}

extension RaftNode {
  fileprivate func respondWithTopology(
    _ call: RedisCommand.Call, _ makeResponse: @escaping @Sendable (RedisTopology) -> RedisValue
  ) {
    host.fetchReport { call.respond(makeResponse(RedisTopology(self, $0))) }
  }
}

/// The cluster, described in the terms that Redis Cluster clients expect.
private struct RedisTopology {
  struct Member {
    let id: ServerID
    let address: SocketAddress
    let isMaster: Bool
    let isConnected: Bool

    /// The server's number, padded to the 40 digits of a Redis node ID.
    var nodeID: String {
      let number = "\(id.number)"
      return String(repeating: "0", count: 40 - number.count) + number
    }
  }

  /// The Redis version that these responses imitate.
  static let version = "7.0.0"

  let localID: ServerID
  let term: Term
  let hasLeader: Bool
  /// The servers whose client addresses are known, starting with the master.
  let members: [Member]

  init(_ node: RaftNode, _ report: ServerReport) {
    let (settings, peers) = (node.settings, node.peers)
    let leader = node.reachableLeader(in: report)
    let localID = settings.id
    self.localID = localID
    term = report.currentTerm
    hasLeader = leader != nil
    // Clients expect a master. If the leader is unknown, name a server that can redirect them.
    let servers = node.servers(in: report)
    let otherServers = servers.filter { $0 != localID }
    let candidates = [leader, node.redirectCandidate].compactMap { $0 } + otherServers + [localID]
    let master = candidates.first { settings.clientAddress(of: $0) != nil }
    // The master and this server are listed even if they aren't in the configuration.
    members =
      Set(servers + [master ?? localID, localID]).compactMap { id in
        settings.clientAddress(of: id).map {
          Member(
            id: id, address: $0, isMaster: id == master,
            isConnected: id == localID || peers.isConnected(to: id))
        }
      }
      .sorted { ($1.isMaster ? 1 : 0, $0.id) < ($0.isMaster ? 1 : 0, $1.id) }
  }

  var isMaster: Bool { members.first?.id == localID }

  private static var slotRange: [RedisValue] {
    [.integer(HashSlot.all.lowerBound), .integer(HashSlot.all.upperBound)]
  }

  var slots: RedisValue {
    let members = members.map { member in
      RedisValue.array([
        .text(member.address.host), .integer(member.address.port), .text(member.nodeID), .array([]),
      ])
    }
    return .array([.array(Self.slotRange + members)])
  }

  var shards: RedisValue {
    let members = members.map { member in
      RedisValue.map([
        .text("id"), .text(member.nodeID), .text("port"), .integer(member.address.port),
        .text("ip"), .text(member.address.host), .text("endpoint"), .text(member.address.host),
        .text("role"), .text(member.isMaster ? "master" : "replica"),
        .text("replication-offset"), .integer(0), .text("health"), .text("online"),
      ])
    }
    return .array([.map([.text("slots"), .array(Self.slotRange), .text("nodes"), .array(members)])])
  }

  var nodes: RedisValue {
    let master = members.first?.nodeID ?? "-"
    let lines = members.map { member in
      let flags = (member.id == localID ? "myself," : "") + (member.isMaster ? "master" : "slave")
      let slots = member.isMaster ? " \(HashSlot.all.lowerBound)-\(HashSlot.all.upperBound)" : ""
      return "\(member.nodeID) \(member.address)@\(member.address.port) \(flags) "
        + "\(member.isMaster ? "-" : master) 0 0 \(term.number) "
        + "\(member.isConnected ? "connected" : "disconnected")\(slots)\n"
    }
    return .text(lines.joined())
  }

  var info: RedisValue {
    .text(
      """
      cluster_state:\(hasLeader ? "ok" : "fail")\r
      cluster_slots_assigned:\(HashSlot.all.count)\r
      cluster_known_nodes:\(members.count)\r
      cluster_size:1\r
      cluster_current_epoch:\(term.number)\r

      """)
  }
}
