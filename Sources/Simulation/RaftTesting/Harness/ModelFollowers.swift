package import Raft
internal import Synchronization

/// Correct followers that store the entries they receive. For use with `ServerHarness`.
package final class ModelFollowers: Sendable {
  private let servers: Mutex<[ServerID: ModelServer]>

  /// - Parameter saved: Each follower's initial persistent state.
  package init(_ peers: [ServerID], saved: [ServerID: PersistentState] = [:]) {
    let followers = peers.map { id in
      ModelServer(
        id, peers: ([1] + peers).filter { $0 != id }, saved: saved[id] ?? PersistentState())
    }
    servers = Mutex(Dictionary(uniqueKeysWithValues: zip(peers, followers)))
  }

  package func reply(
    _ message: AnyMessage, _ peer: ServerID, after delay: Duration = .zero, withHints: Bool = false
  ) -> ScriptedPeers.Reply {
    servers.withLock { servers in
      guard servers[peer] != nil else { return .unreachable(after: delay) }
      switch message.base {
      case let request as RequestVote:
        let reply = servers[peer]?.receive(request)
        return .init(requestType: RequestVote.self, after: delay) { _ in reply }
      case let request as AppendEntries:
        guard let reply = servers[peer]?.receive(request) else { return .unreachable() }
        return .heartbeat(
          success: reply.success, term: reply.term, conflict: withHints ? reply.conflict : nil,
          after: delay)
      case let request as InstallSnapshot:
        let reply = servers[peer]?.receive(request)
        return .init(requestType: InstallSnapshot.self, after: delay) { _ in reply }
      default: return .unreachable(after: delay)
      }
    }
  }

  package func log(of peer: ServerID) -> Log { servers.withLock { $0[peer]?.log ?? Log() } }

  /// Returns the followers whose log differs from `log`, ignoring differences in compaction.
  package func peers(differingFrom log: Log) -> [ServerID] {
    servers.withLock { $0.keys.sorted() }.filter {
      let peerLog = self.log(of: $0)
      return (peerLog.lastIndex, peerLog.lastTerm) != (log.lastIndex, log.lastTerm)
        || peerLog.lastCommonIndex(with: log) < log.lastIndex
    }
  }
}
