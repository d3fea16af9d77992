internal import Contracts
internal import Raft

extension RedisCommand {
  /// Shows or changes the cluster's configuration (chapter 10). Redis has no such command.
  static let membershipCommands = [
    RedisCommand("SERVERS [number ...]", "admin") { node, call throws(RedisValue) in
      guard node.host.supportsMembershipChanges else {
        throw .error("ERR Membership changes require a chapter 10 cluster.")
      }
      if call.arguments.count == 1 {
        return node.host.fetchReport { report in
          call.respond(.array(node.servers(in: report).map { .integer($0.number) }))
        }
      }
      let numbers = call.arguments.dropFirst().map { Int(String(decoding: $0, as: UTF8.self)) }
      let servers = numbers.compactMap { $0.map { ServerID($0) } }
      let knownServers = node.settings.servers
      guard servers.count == numbers.count, servers.allSatisfy({ knownServers[$0] != nil }) else {
        throw .error("ERR Each argument to SERVERS must be the number of a known server.")
      }
      guard Set(servers).count == servers.count else {
        throw .error("ERR SERVERS can't list a server twice.")
      }
      call.client.makeLaterCommandsWait()
      node.changeConfiguration(to: servers, call)
    }
  ]
}

extension RaftNode {
  /// Returns the servers in the latest configuration that this server knows of.
  func servers(in report: ServerReport) -> [ServerID] {
    guard host.supportsMembershipChanges else { return settings.servers.keys.sorted() }
    configurationTracker.update(with: report.persistent)
    return configurationTracker.servers
  }

  fileprivate func changeConfiguration(to servers: [ServerID], _ call: RedisCommand.Call) {
    host.fetchReport { [self] report in
      guard call.client.pipeline.isRunning(call.sequence) else { return }
      guard reachableLeader(in: report) == settings.id, !call.client.barrier.isRaised else {
        return hold(call) { [self] in changeConfiguration(to: servers, call) }
      }
      guard hasCapacity(for: call) else { return }
      let current: [ServerID] = self.servers(in: report)
      if Set(current) == Set(servers) {
        // The client may be retrying a change whose outcome it never learned. Committing a later
        // entry proves that the change is committed, and that this server is still the leader.
        submit("no-op", changingTo: servers, call, answering: .configurationIsInEffect)
      } else if let refusal = quorumRefusal(for: current) ?? quorumRefusal(for: servers) {
        call.client.refuse(call.sequence, with: refusal)
      } else {
        submit(Command(configuration: servers), changingTo: servers, call, answering: .ok)
      }
    }
  }

  /// Returns a refusal if too few of these servers are responding to form a quorum.
  ///
  /// Raft allows a change to such a configuration, but the cluster would stop until one came back.
  private func quorumRefusal(for servers: [ServerID]) -> Refusal? {
    let missing: [ServerID] = servers.filter { $0 != settings.id && !peers.isResponding($0) }
    guard !Quorum(of: servers.count).isReached(by: servers.count - missing.count) else {
      return nil
    }
    let names: String = missing.sorted().map(\.description).joined(separator: ", ")
    return .tryAgain(
      reason: "The cluster needs a quorum before and after the change, and too few servers are "
        + "responding. Nothing was changed. Bring back \(names) first.")
  }

  private func submit(
    _ command: Command, changingTo servers: [ServerID], _ call: RedisCommand.Call,
    answering answer: RedisValue
  ) {
    call.client.pipeline.markAsWrite(call.sequence)
    pendingCommandCount += 1
    host.submit(command, bypassingLog: false, behind: nil) { [self] outcome in
      pendingCommandCount -= 1
      switch outcome {
      case .applied: call.respond(answer)
      case .refused(let leader?) where leader == settings.id:
        call.client.refuse(call.sequence, with: .changeIsPremature)
      case .refused: hold(call) { [self] in changeConfiguration(to: servers, call) }
      case .unknown: call.respond(.steppedDown)
      }
    }
  }
}

extension RedisValue {
  package static let configurationIsInEffect: RedisValue =
    simpleString("OK That configuration is already in effect.")
}

extension Refusal {
  fileprivate static let changeIsPremature: Refusal = .tryAgain(
    reason: "The change can't start yet. Change one server at a time, and let a new server catch "
      + "up first.")
}
