import Contracts
import Raft
import RaftTesting
import Simulator

// Variants with bugs in storing or comparing logs.

// MARK: - Voting

/// Drops its last entry when it receives a vote.
struct DropsLastEntry: ModelVariant {
  func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer
  ) {
    if server.report.role == .candidate, reply.voteGranted, server.log.lastIndex > 0 {
      server.log.truncate(after: server.log.lastIndex.previous)
    }
    server.receive(reply, from: peer, to: request)
  }
}

// MARK: - Followers

/// Appends every request's entries to the end of its log, without the consistency check.
struct AppendsBlindly: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let log = server.log
    return server.receive(request.with(prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm))
  }
}

/// Checks that it has an entry at `prevLogIndex`, but doesn't check that entry's term.
struct IgnoresPrevLogTerm: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    server.receive(request.with(prevLogTerm: server.log.term(at: request.prevLogIndex)))
  }
}

/// Keeps its own entries when they conflict with the leader's.
struct KeepsConflictingEntries: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let existing = server.log.suffix(from: request.prevLogIndex.next).prefix(request.entries.count)
    let missing = request.entries.suffix(request.entries.count - existing.count)
    return server.receive(request.with(entries: Array(existing + missing)))
  }
}

/// Replaces conflicting entries, but keeps the entries that follow them.
struct KeepsEntriesAfterConflict: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let before = server.log
    let reply = server.receive(request)
    server.log.append(contentsOf: before.suffix(from: server.log.lastIndex.next))
    return reply
  }
}

/// Stores the wrong command in every entry that it receives.
struct GarblesCommands: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let entries = request.entries.map { LogEntry(term: $0.term, command: "?") }
    return server.receive(request.with(entries: entries))
  }
}

/// Replies with success to every request.
struct AcknowledgesBlindly: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    AppendEntries.Reply(term: server.receive(request).term, success: true)
  }
}

// MARK: - Leaders

/// Overwrites its last entry when a follower rejects a request.
struct ChangesItsOwnLog: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    server.receive(reply, from: peer, to: request)
    if server.report.role == .leader, request.term == server.term, !reply.success {
      server.log.replaceLast(with: LogEntry(term: server.log.lastTerm, command: "?"))
    }
  }
}

/// Gives new entries the next term instead of the current term.
struct AppendsWithHigherTerm: ModelVariant {
  func propose(_ command: Command, on server: inout ModelServer) -> ProposalResult {
    let proposal = server.propose(command)
    if case .accepted(_, let term) = proposal {
      server.log.replaceLast(with: LogEntry(term: term.next, command: command))
    }
    return proposal
  }
}

/// Omits the entry that follows `prevLogIndex`.
struct SkipsEntries: ModelVariant {
  func entries(for peer: ServerID, on server: ModelServer) -> AppendEntries {
    let request = server.entries(for: peer)
    return request.with(entries: Array(request.entries.dropFirst()))
  }
}

/// Sends its current term as `prevLogTerm`.
struct SendsWrongPrevLogTerm: ModelVariant {
  func entries(for peer: ServerID, on server: ModelServer) -> AppendEntries {
    let request = server.entries(for: peer)
    return request.prevLogIndex == 0 ? request : request.with(prevLogTerm: server.term)
  }
}

// MARK: - Tracking followers

/// Initializes `matchIndex` to the end of its own log.
struct AssumesFollowersMatch: ModelVariant {
  func afterHandler(on server: inout ModelServer, stateBefore before: ServerReport) {
    guard server.hasWon(since: before) else { return }
    for peer in server.peers { server.report.matchIndex[peer] = server.log.lastIndex }
  }
}

/// Assumes that a successful reply covers its whole log, even entries added after the request.
struct SetsMatchIndexToLogEnd: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    let wholeLogRequest = request.with(prevLogIndex: server.log.lastIndex, entries: [])
    server.receive(reply, from: peer, to: reply.success ? wholeLogRequest : request)
  }
}

struct TreatsRejectionAsSuccess: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    let success = AppendEntries.Reply(term: reply.term, success: true)
    server.receive(success, from: peer, to: request)
  }
}
