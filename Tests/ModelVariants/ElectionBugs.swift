import Contracts
import Raft
import RaftTesting
import Simulator

// Servers that hold elections wrongly.

// MARK: - Terms and disks

/// Begins every life as if it were the first.
struct IgnoresTheDisk: ModelVariant {
  func start(_ setup: ServerSetup) -> ModelServer { ModelServer(setup.id, peers: setup.peers) }
}

/// Goes back to an earlier term when a leader of that term sends something.
struct AdoptsLowerTerm: ModelVariant {
  func receive(_ request: AppendEntries, on server: inout ModelServer) -> AppendEntries.Reply {
    server.report.persistent.currentTerm = min(server.term, request.term)
    return server.receive(request)
  }
}

/// Goes on leading in a later term that it hears of.
struct KeepsLeading: ModelVariant {
  func observe(_ term: Term, on server: inout ModelServer) {
    let role = server.report.role
    server.observe(term)
    if role == .leader { server.report.role = .leader }
  }
}

// MARK: - Giving votes

/// Votes for every candidate that asks, even if another one has its vote.
struct VotesTwice: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    if request.term == server.term { server.report.persistent.votedFor = nil }
    return server.receive(request)
  }
}

/// Gives its vote, and does not note it.
struct ForgetsItsVote: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    let reply = server.receive(request)
    if reply.voteGranted { server.report.persistent.votedFor = nil }
    return reply
  }
}

/// Votes in a term that is over, as if it were its own.
struct GrantsStaleRequests: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    server.receive(request.with(term: max(request.term, server.term)))
  }
}

/// Goes on to the next term each time that it is asked for its vote.
struct RaisesItsTermWhenAsked: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    let reply = server.receive(request)
    server.report.persistent.currentTerm = server.term.next
    return reply
  }
}

// MARK: - Standing

/// Stands for election in the term that it is in, not in the next.
struct KeepsItsTerm: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    server.report.persistent.currentTerm = Term(server.term.number - 1)
    return server.becomeCandidate()
  }
}

/// Counts its own vote as that of S1.
struct CountsOwnVoteAsS1: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    let request = server.becomeCandidate()
    server.report.votes = [1]
    return request
  }
}

/// Asks for votes in a term that it has not reached.
struct RequestsVotesInHigherTerm: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    let request = server.becomeCandidate()
    return request.with(term: request.term.next)
  }
}

struct SendsWrongCandidateID: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    server.becomeCandidate().with(candidateID: server.peers[0])
  }
}

/// Sends heartbeats as soon as it is a candidate.
struct SendsHeartbeatsAsCandidate: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    let request = server.becomeCandidate()
    server.heartbeatTimer = .fired
    return request
  }
  func sendsHeartbeats(_ server: ModelServer) -> Bool { server.report.role != .follower }
}

// MARK: - Winning

/// Takes half of the votes for a majority.
struct WinsWithHalf: ModelVariant {
  func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer
  ) {
    server.receive(reply, from: peer, to: request)
    let votes = server.report.votes.count
    if server.report.role == .candidate, 2 * votes == server.quorum.servers {
      server.becomeLeader()
    }
  }
}

/// Counts the votes of all its elections together, where no report shows it.
struct CountsOldVotes: ModelVariant {
  private var count = 0

  mutating func receive(
    _ reply: RequestVote.Reply, from peer: ServerID, to request: RequestVote,
    on server: inout ModelServer
  ) {
    let votes = server.report.votes
    server.receive(reply, from: peer, to: request)
    guard server.report.votes != votes else { return }
    count += 1
    let isElected = server.quorum.isReached(by: 1 + count)
    if isElected, server.report.role == .candidate { server.becomeLeader() }
  }
}

struct SendsWrongLeaderID: ModelVariant {
  func entries(for peer: ServerID, of server: ModelServer) -> AppendEntries {
    server.entries(for: peer).with(leaderID: server.peers[0])
  }
}

// MARK: - Disturbing the host

struct SendsToItself: ModelVariant {
  func start(_ setup: ServerSetup) -> ModelServer {
    ModelServer(setup.id, peers: setup.peers + [setup.id], saved: setup.saved)
  }
}

struct SendsToNonPeer: ModelVariant {
  func start(_ setup: ServerSetup) -> ModelServer {
    ModelServer(setup.id, peers: setup.peers + [9], saved: setup.saved)
  }
}

/// Sends the next heartbeats as soon as anybody has answered.
struct FloodsHeartbeats: ModelVariant {
  func receive(
    _ reply: AppendEntries.Reply, from peer: ServerID, to request: AppendEntries,
    on server: inout ModelServer
  ) {
    server.receive(reply, from: peer, to: request)
    server.heartbeatTimer = .fired
  }
}

/// Stands for the next election as soon as it stands.
struct FloodsElections: ModelVariant {
  func becomeCandidate(on server: inout ModelServer) -> RequestVote {
    let request = server.becomeCandidate()
    server.electionTimer = .fired
    return request
  }
}
