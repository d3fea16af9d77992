internal import Raft

// Invariants about votes and leadership (§5.2, §5.4).
extension InvariantChecker {
  mutating func checkStartingTerm(_ id: ServerID, _ state: ServerState) {
    let (term, sentTerm) = (state.currentTerm, highestSentTerms[id.number - 1])
    guard term < sentTerm else { return }
    report(
      .monotonicTerm, "\(id) restarted in term \(term) after sending messages in term \(sentTerm).",
      [id], expected: "currentTerm at least \(sentTerm)", actual: "currentTerm \(term)")
  }

  mutating func checkNewLeader(_ id: ServerID, _ state: ServerState) {
    let term = state.currentTerm
    let members = logs.members(of: id)
    let (existingLeader, voteCount) = withTerm(term) { record in
      let existingLeader = record.leader
      record.leader = existingLeader ?? id
      let voteCount = members.count {
        record.hasVote(from: $0, for: id)
          || $0 == id && record.votes[id.number - 1] == nil && state.votedFor == id
      }
      return (existingLeader, voteCount)
    }
    let quorum = Quorum(of: members.count)
    if let existingLeader, existingLeader != id {
      report(
        .electionSafety, "\(existingLeader) and \(id) both became leader in term \(term).",
        [existingLeader, id],
        expected: "at most one leader in term \(term)",
        actual: "two leaders, \(existingLeader) and \(id)")
    } else if !quorum.isReached(by: voteCount) {
      report(
        .electionSafety, "\(id) became leader in term \(term) without a quorum of votes.", [id],
        expected: "votes from at least \(quorum.size) of \(quorum.clusterSize) servers",
        actual: "votes from \(voteCount) of \(quorum.clusterSize) servers")
    }
    checkLeaderCompleteness(id, state)
  }

  private mutating func checkLeaderCompleteness(_ id: ServerID, _ state: ServerState) {
    guard let last = commits.lastEntry(beforeTerm: state.currentTerm),
      !state.log.hasEntry(last.index, term: last.term)
    else { return }
    report(
      .leaderCompleteness,
      "\(id) became leader in term \(state.currentTerm) without the entry at index \(last.index), "
        + "which was committed in term \(last.term).", [id],
      expected: "a log with term \(last.term) at index \(last.index)",
      actual: "a log that \(state.log.describeEntry(at: last.index))")
  }

  /// Checks a granted vote against the server's state immediately before the call.
  mutating func checkCall(_ call: HostCall, server id: ServerID, stateBefore: ServerState) {
    guard case .deliver(let message, from: _, let reply) = call,
      let request = message.base as? RequestVote,
      let reply = reply.base as? RequestVote.Reply, reply.voteGranted
    else { return }
    let candidate = request.candidateID
    let reason: String
    if request.term < stateBefore.currentTerm {
      reason = "it was already in term \(stateBefore.currentTerm)"
    } else if request.term == stateBefore.currentTerm, let other = stateBefore.votedFor,
      other != candidate
    {
      reason = "it had already voted for \(name(other, relativeTo: id))"
    } else if withTerm(request.term, { $0.votes[id.number - 1] }) == candidate {
      // The server already voted for this candidate. Don't compare the logs again, because the
      // server's log might have grown since that vote.
      return
    } else if (request.lastLogTerm, request.lastLogIndex)
      < (stateBefore.log.lastTerm, stateBefore.log.lastIndex)
    {
      reason = "\(candidate)'s log was less up to date than its own"
    } else {
      return
    }
    report(
      .validVote, "\(id) voted for \(candidate) in term \(request.term), although \(reason).",
      [id, candidate], expected: "voteGranted false", actual: "voteGranted true")
  }

  /// Checks an outgoing vote: either a reply that grants a vote, or a candidate's own RequestVote.
  mutating func checkVote(
    for candidate: ServerID, term: Term, voter id: ServerID, disk: PersistentState
  ) {
    let earlierVote = withTerm(term) { record in
      let earlierVote = record.votes[id.number - 1]
      record.votes[id.number - 1] = earlierVote ?? candidate
      if !record.hasVote(from: id, for: candidate) { record.extraVotes.append((id, candidate)) }
      return earlierVote
    }
    if let earlierVote, earlierVote != candidate {
      report(
        .oneVotePerTerm,
        "\(id) voted twice in term \(term): first for \(name(earlierVote, relativeTo: id)), "
          + "then for \(name(candidate, relativeTo: id)).", [id, earlierVote, candidate],
        expected: "one vote, for \(earlierVote)",
        actual: "votes for \(earlierVote) and \(candidate)")
    }
    if disk.currentTerm == term, disk.votedFor != candidate {
      report(
        .durableTermAndVote,
        "\(id) voted for \(name(candidate, relativeTo: id)) in term \(term) without persisting "
          + "the vote.", [id], expected: "votedFor \(candidate) on disk",
        actual: "votedFor \(disk.votedFor.shortDescription) on disk")
    }
  }

  /// Returns how to refer to `server` in a sentence whose subject is `id`.
  private func name(_ server: ServerID, relativeTo id: ServerID) -> String {
    server == id ? "itself" : "\(server)"
  }
}
