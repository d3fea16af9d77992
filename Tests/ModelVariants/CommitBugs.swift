import Contracts
import Raft
import RaftTesting
import Simulator

// Servers that commit or apply wrongly.

// MARK: - Leaders

/// Commits what a majority holds, of whatever term it is (Figure 8).
struct CommitsOldTerms: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    guard server.report.role == .leader else { return }
    server.commit(server.highestIndex(replicatedOn: server.quorum.size))
  }
}

/// Commits what half of the servers hold.
struct CommitsWithHalf: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    let index = server.highestIndex(replicatedOn: (server.quorum.servers + 1) / 2)
    if server.report.role == .leader, server.log.term(at: index) == server.term {
      server.commit(index)
    }
  }
}

/// Commits an entry as soon as it has it.
struct CommitsWithoutQuorum: ModelVariant {
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    let said = server.propose(command)
    if case .accepted(let index, _) = said { server.commit(index) }
    return said
  }
}

/// Tells followers that its whole log is committed.
struct OverstatesLeaderCommit: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    server.entries(for: peer).with(leaderCommit: server.log.lastIndex)
  }
}

// MARK: - Followers

/// Commits its whole log with every message that fits it.
struct CommitsItsWholeLog: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(server.log.lastIndex) }
    return reply
  }
}

/// Believes every message's commit index, be it an earlier one.
struct LowersCommitIndex: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success {
      server.report.commitIndex = min(request.leaderCommit, request.lastIndex)
    }
    return reply
  }
}

/// Commits one entry more than the leader, whether it has it or not.
struct CommitsPastTheEnd: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(request.leaderCommit.next) }
    return reply
  }
}

// MARK: - Applying

/// Goes back by one when it has applied three entries.
struct LowersLastApplied: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if before.lastApplied == 3 { server.report.lastApplied = 2 }
  }
}

/// Applies one entry more than is committed.
struct AppliesPastCommitIndex: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    server.report.lastApplied = min(server.report.commitIndex.next, server.log.lastIndex)
  }
}

/// Hands on what it appends, and not what is committed.
struct AppliesTooEarly: ModelVariant {
  func publish(_: [Commit], of server: ModelServer, since before: ServerReport) -> [Commit] {
    server.commits(after: before.log.lastIndex, upTo: server.log.lastIndex)
  }
}

/// Hands on entries with the term that it is in, and not with theirs.
struct PublishesCurrentTerm: ModelVariant {
  func publish(_ commits: [Commit], of server: ModelServer, since _: ServerReport) -> [Commit] {
    commits.map { Commit(index: $0.index, term: server.term, command: $0.command) }
  }
}

struct AppliesWrongCommand: ModelVariant {
  func publish(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.map { Commit(index: $0.index, term: $0.term, command: "?") }
  }
}

struct SkipsACommit: ModelVariant {
  func publish(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.filter { $0.index != 3 }
  }
}

struct RepeatsACommit: ModelVariant {
  func publish(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.flatMap { $0.index == 3 ? [$0, $0] : [$0] }
  }
}
