import Contracts
import Raft
import RaftLab
import Simulator

// Servers that commit or apply wrongly.

// MARK: - Leaders

/// Commits what a majority holds, of whatever term it is (Figure 8).
struct CommitsOldTerms: Habit {
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    guard server.report.role == .leader else { return }
    server.commit(server.held(by: server.quorum.size))
  }
}

/// Commits what half of the servers hold.
struct HalfIsEnough: Habit {
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    let index = server.held(by: (server.quorum.servers + 1) / 2)
    if server.report.role == .leader, server.log.term(at: index) == server.term {
      server.commit(index)
    }
  }
}

/// Commits an entry as soon as it has it.
struct CommitsAlone: Habit {
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    let said = server.propose(command)
    if case .accepted(let index, _) = said { server.commit(index) }
    return said
  }
}

/// Tells followers that its whole log is committed.
struct TellsOfTooManyCommits: Habit {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    server.entries(for: peer).with(leaderCommit: server.log.lastIndex)
  }
}

// MARK: - Followers

/// Commits its whole log with every message that fits it.
struct CommitsItsWholeLog: Habit {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(server.log.lastIndex) }
    return reply
  }
}

/// Believes every message's commit index, be it an earlier one.
struct CommitFalls: Habit {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success {
      server.report.commitIndex = min(request.leaderCommit, request.lastIndex)
    }
    return reply
  }
}

/// Commits one entry more than the leader, whether it has it or not.
struct CommitsPastTheEnd: Habit {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(request.leaderCommit.next) }
    return reply
  }
}

// MARK: - Applying

/// Goes back by one when it has applied three entries.
struct AppliedFalls: Habit {
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    if before.lastApplied == 3 { server.report.lastApplied = 2 }
  }
}

/// Applies one entry more than is committed.
struct AppliesPastTheCommit: Habit {
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    server.report.lastApplied = min(server.report.commitIndex.next, server.log.lastIndex)
  }
}

/// Hands on what it appends, and not what is committed.
struct AppliesTooEarly: Habit {
  func handOn(_: [Commit], of server: ModelServer, since before: ServerReport) -> [Commit] {
    server.commits(after: before.log.lastIndex, upTo: server.log.lastIndex)
  }
}

/// Hands on entries with the term that it is in, and not with theirs.
struct TellsTheCurrentTerm: Habit {
  func handOn(_ commits: [Commit], of server: ModelServer, since _: ServerReport) -> [Commit] {
    commits.map { Commit(index: $0.index, term: server.term, command: $0.command) }
  }
}

struct AppliesAnotherCommand: Habit {
  func handOn(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.map { Commit(index: $0.index, term: $0.term, command: "?") }
  }
}

struct LosesACommit: Habit {
  func handOn(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.filter { $0.index != 3 }
  }
}

struct RepeatsACommit: Habit {
  func handOn(_ commits: [Commit], of _: ModelServer, since _: ServerReport) -> [Commit] {
    commits.flatMap { $0.index == 3 ? [$0, $0] : [$0] }
  }
}
