import Contracts
import Raft
import RaftTesting
import Simulator

// Servers that keep or compare logs wrongly, and those that apply them wrongly.

// MARK: - Voting

/// Takes every candidate's log for as good as its own.
struct VotesForAnybody: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    let log = server.log
    return server.receive(request.with(lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm))
  }
}

/// Takes the longer log for the better one, whatever its last term.
struct ComparesLengthOnly: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    server.receive(request.with(lastLogTerm: server.log.lastTerm))
  }
}

/// Loses its last entry when it gets a vote.
struct LosesItsTail: ModelVariant {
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

/// Appends whatever comes, as if it always continued its log.
struct AppendsBlindly: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let log = server.log
    return server.receive(request.with(prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm))
  }
}

/// Asks whether it has an entry before the new ones, and not of which term.
struct IgnoresPrevLogTerm: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    server.receive(request.with(prevLogTerm: server.log.term(at: request.prevLogIndex)))
  }
}

/// Keeps its own entries where the leader has others.
struct KeepsConflict: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let own = server.log.suffix(from: request.prevLogIndex.next).prefix(request.entries.count)
    let missing = request.entries.suffix(request.entries.count - own.count)
    return server.receive(request.with(entries: Array(own + missing)))
  }
}

/// Replaces entries that conflict, and keeps those after them.
struct KeepsTail: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let before = server.log
    let reply = server.receive(request)
    server.log.append(contentsOf: before.suffix(from: server.log.lastIndex.next))
    return reply
  }
}

/// Writes something else into its log than the leader sent.
struct GarblesCommands: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    let entries = request.entries.map { LogEntry(term: $0.term, command: "?") }
    return server.receive(request.with(entries: entries))
  }
}

/// Says that it holds whatever it is sent.
struct AcknowledgesBlindly: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    AppendEntries.Reply(term: server.receive(request).term, success: true)
  }
}

// MARK: - Leaders

/// Changes its last entry when a follower refuses it.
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

/// Writes the next term into new entries.
struct AppendsWithHigherTerm: ModelVariant {
  func propose(_ command: Command, on server: inout ModelServer) -> Proposal {
    let said = server.propose(command)
    if case .accepted(_, let term) = said {
      server.log.replaceLast(with: LogEntry(term: term.next, command: command))
    }
    return said
  }
}

/// Leaves out an entry between the one that it names and those that it sends.
struct SkipsEntries: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    let request = server.entries(for: peer)
    return request.with(entries: Array(request.entries.dropFirst()))
  }
}

/// Takes every entry of its log for one of its own term.
struct SendsWrongPrevLogTerm: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    let request = server.entries(for: peer)
    return request.prevLogIndex == 0 ? request : request.with(prevLogTerm: server.term)
  }
}

// MARK: - What followers hold

/// At winning, takes its followers' logs for the same as its own.
struct AssumesFollowersMatch: ModelVariant {
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    guard server.hasWon(since: before) else { return }
    for peer in server.peers { server.report.matchIndex[peer] = server.log.lastIndex }
  }
}

/// Takes a success for one of its whole log, with what came to it after the message had left.
struct SetsMatchIndexToLogEnd: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    let whole = request.with(prevLogIndex: server.log.lastIndex, entries: [])
    server.receive(reply, from: peer, to: reply.success ? whole : request)
  }
}

/// Takes a refusal for a success.
struct TreatsRejectionAsSuccess: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    let success = AppendEntries.Reply(term: reply.term, success: true)
    server.receive(success, from: peer, to: request)
  }
}
