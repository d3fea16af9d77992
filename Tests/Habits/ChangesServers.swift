import Contracts
import Raft
import RaftLab
import Simulator

// Servers that are replaced while the cluster runs: an entry in the log says which ones there are.

/// Changes one server at a time (Ongaro's dissertation, §4).
struct ChangesServers: Habit {
  func start(_ setup: ServerSetup) -> ModelServer {
    var server = ModelServer(setup.id, peers: setup.peers, saved: setup.saved)
    server.go(by: setup.founders)
    return server
  }

  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    guard let servers = command.servers else { return server.propose(command) }
    // What an earlier leader has begun may still be committed, or not: an entry of this term that is
    // committed decides it.
    guard server.log.term(at: server.report.commitIndex) == server.term else {
      return .refused(leader: server.report.leader)
    }
    return server.change(to: servers)
  }

  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    if let servers = server.log.servers { server.go(by: servers) }
  }
}

/// A new leader begins a change before anything of its own term is committed: the mistake that
/// Raft's author found in 2015.
struct ChangesServersTooSoon: Habit {
  func start(_ setup: ServerSetup) -> ModelServer { ChangesServers().start(setup) }
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    command.servers.map { server.change(to: $0) } ?? server.propose(command)
  }
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    ChangesServers().afterRule(on: &server, since: before)
  }
}

extension ModelServer {
  /// Takes a change into the log, unless another one is under way.
  fileprivate mutating func change(to servers: [ServerID]) -> Proposal {
    let last = log.entries.lastIndex { $0.command.servers != nil }.map { LogIndex($0 + 1) } ?? 0
    guard report.role == .leader, last <= report.commitIndex else {
      return .refused(leader: report.leader)
    }
    log.append(LogEntry(term: term, command: Command(servers: servers)))
    go(by: servers)
    for peer in peers where report.nextIndex[peer] == nil {
      report.nextIndex[peer] = log.lastIndex.next
      report.matchIndex[peer] = 0
    }
    advanceCommitIndex()
    return .accepted(index: log.lastIndex, term: term)
  }

  fileprivate mutating func go(by servers: [ServerID]) {
    isMember = servers.contains(id)
    peers = servers.filter { $0 != id }
  }
}

extension Log {
  fileprivate var servers: [ServerID]? {
    entries.lazy.reversed().compactMap(\.command.servers).first
  }
}
