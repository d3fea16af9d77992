import Contracts
import Raft
import RaftTesting
import Simulator

// Variants with bugs in committing or applying entries.

// MARK: - Leaders

/// Commits an entry that's stored on only half of the servers.
struct CommitsOnHalfOfServers: ModelVariant {
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    let index = server.highestIndex(replicatedOn: (server.quorum.clusterSize + 1) / 2)
    if server.report.role == .leader, server.log.term(at: index) == server.term {
      server.commit(index)
    }
  }
}

/// Commits an entry as soon as it's appended.
struct CommitsWithoutQuorum: ModelVariant {
  func propose(_ command: Command, on server: inout ModelServer) -> ProposalResult {
    let proposal = server.propose(command)
    if case .accepted(let index, _) = proposal { server.commit(index) }
    return proposal
  }
}

/// Leaves `commitIndex` alone while it leads, even once a quorum has an entry.
struct NeverCommits: ModelVariant {
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    guard server.report.role == .leader else { return }
    server.report.commitIndex = before.commitIndex
    server.report.lastApplied = before.lastApplied
  }
}

/// Tells followers that its entire log is committed.
struct OverstatesLeaderCommit: ModelVariant {
  func entries(for peer: ServerID, on server: ModelServer) -> AppendEntries {
    server.entries(for: peer).with(leaderCommit: server.log.lastIndex)
  }
}

// MARK: - Followers

/// Commits its entire log after every successful AppendEntries.
struct CommitsEntireLog: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(server.log.lastIndex) }
    return reply
  }
}

/// Adopts every request's `leaderCommit`, even if it's lower.
struct LowersCommitIndex: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.report.commitIndex = min(request.leaderCommit, request.lastIndex) }
    return reply
  }
}

/// Commits one entry past `leaderCommit`, whether or not it has that entry.
struct CommitsPastEndOfLog: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if reply.success { server.commit(request.leaderCommit.next) }
    return reply
  }
}

// MARK: - Applying

/// Moves `lastApplied` back to 2 after it reaches 3.
struct LowersLastApplied: ModelVariant {
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    if before.lastApplied == 3 { server.report.lastApplied = 2 }
  }
}

struct AppliesPastCommitIndex: ModelVariant {
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    server.report.lastApplied = min(server.report.commitIndex.next, server.log.lastIndex)
  }
}

/// Publishes entries when they're appended instead of when they're committed.
struct AppliesTooEarly: ModelVariant {
  func publish(_: [CommittedEntry], on server: ModelServer, stateBefore before: ServerReport)
    -> [CommittedEntry]
  {
    server.commits(after: before.log.lastIndex, upTo: server.log.lastIndex)
  }
}

/// Publishes entries with the current term instead of their own.
struct PublishesCurrentTerm: ModelVariant {
  func publish(_ commits: [CommittedEntry], on server: ModelServer, stateBefore _: ServerReport)
    -> [CommittedEntry]
  {
    commits.map { CommittedEntry(index: $0.index, term: server.term, command: $0.command) }
  }
}

struct AppliesWrongCommand: ModelVariant {
  func publish(_ commits: [CommittedEntry], on _: ModelServer, stateBefore _: ServerReport)
    -> [CommittedEntry]
  {
    commits.map { CommittedEntry(index: $0.index, term: $0.term, command: "?") }
  }
}

struct SkipsACommit: ModelVariant {
  func publish(_ commits: [CommittedEntry], on _: ModelServer, stateBefore _: ServerReport)
    -> [CommittedEntry]
  {
    commits.filter { $0.index != 3 }
  }
}

struct RepeatsACommit: ModelVariant {
  func publish(_ commits: [CommittedEntry], on _: ModelServer, stateBefore _: ServerReport)
    -> [CommittedEntry]
  {
    commits.flatMap { $0.index == 3 ? [$0, $0] : [$0] }
  }
}
