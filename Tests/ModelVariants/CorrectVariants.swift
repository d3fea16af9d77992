import Contracts
import Raft
import RaftTesting
import Simulator

// Servers that differ from the model, and are right.

// MARK: - Elections

/// Restarts its election timer whenever it sees a later term.
struct RestartsTimerOnHigherTerm: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if server.term > before.currentTerm, server.electionTimer == nil {
      server.electionTimer = .restarted
    }
  }
}

/// Lets its election timer run while it leads, and so need not restart it when it steps down.
struct LetsTimersRun: ModelVariant {
  func observe(_ term: Term, on server: inout ModelServer) {
    server.observe(term)
    server.electionTimer = nil
  }
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if server.electionTimer == .stopped { server.electionTimer = .restarted }
  }
}

/// As long as it follows a leader, refuses its vote to all others, and stays in its term (§6).
struct SticksWithLeader: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    if server.report.role == .follower, let leader = server.report.leader,
      leader != request.candidateID
    {
      return RequestVote.Reply(term: server.term, voteGranted: false)
    }
    return server.receive(request)
  }
}

/// Does not read votes of an election that is over.
struct DropsStaleReplies: ModelVariant {
  func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer
  ) {
    guard server.report.role == .candidate, request.term == server.term else { return }
    server.receive(reply, from: peer, to: request)
  }
}

/// Never says whom it takes for the leader.
struct NeverReportsLeader: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    server.report.leader = nil
  }
}

// MARK: - Leaders

/// Begins its term with an entry of its own (§8).
struct AppendsNoOpWhenElected: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if server.hasWon(since: before) { _ = server.propose("no-op") }
  }
}

/// Takes nothing for granted at winning, and sends its whole log.
struct SendsFromTheFirstEntry: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    guard server.hasWon(since: before) else { return }
    for peer in server.peers { server.report.nextIndex[peer] = 1 }
  }
}

/// Has a matchIndex for itself as well.
struct CountsItselfInMatchIndex: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if server.report.role == .leader { server.report.matchIndex[server.id] = server.log.lastIndex }
  }
}

/// Does not wait for the next heartbeat when it has a new entry.
struct SendsImmediately: ModelVariant {
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    let said = server.propose(command)
    if case .accepted = said { server.heartbeatTimer = .fired }
    return said
  }
}

/// Sends one entry at a time.
struct SendsOneEntry: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    let request = server.entries(for: peer)
    return request.with(entries: Array(request.entries.prefix(1)))
  }
}

/// Tells a follower only of commits that the follower is known to hold.
struct CapsLeaderCommitAtMatchIndex: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    let match = server.report.matchIndex[peer] ?? 0
    return server.entries(for: peer).with(leaderCommit: min(server.report.commitIndex, match))
  }
}

/// After a refusal, goes back by half of the log, not by one entry.
struct BacksUpByHalf: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    let before = server.report.nextIndex[peer] ?? 1
    server.receive(reply, from: peer, to: request)
    if let next = server.report.nextIndex[peer], next < before {
      server.report.nextIndex[peer] = max(1, LogIndex(before.number / 2))
    }
  }
}

// MARK: - Followers

/// Refuses a message that does not fit its log, and removes the entry that differs at once.
struct TruncatesOnMismatch: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let reply = server.receive(request)
    if !reply.success, reply.term == request.term {
      server.log.truncate(after: request.prevLogIndex.previous)
    }
    return reply
  }
}

/// Applies what is committed only when the next message comes. Alone, it gets none.
struct AppliesLater: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    if !server.peers.isEmpty { server.report.lastApplied = before.commitIndex }
  }
}

// MARK: - Snapshots

/// Takes a snapshot after every entry that it has applied.
struct TakesSnapshots: ModelVariant {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
}

/// Takes one now and then, so that some entries are left, and others come with messages.
struct TakesOccasionalSnapshots: ModelVariant {
  func takesSnapshot(_ server: ModelServer) -> Bool {
    server.report.lastApplied.number.isMultiple(of: 7)
  }
}
