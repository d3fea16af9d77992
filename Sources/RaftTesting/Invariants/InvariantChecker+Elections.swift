internal import Raft

/// Who leads, and by whose votes (Raft, §5.2 and §5.4).
extension InvariantChecker {
  mutating func checkStartingTerm(_ id: ServerID, _ situation: ServerState) {
    let promised = highestSentTerms[id.number - 1]
    if situation.currentTerm < promised {
      report(
        .monotonicTerm,
        "\(id) had sent messages of term \(promised), "
          + "and started again in term \(situation.currentTerm).", [id])
    }
  }

  /// A server takes up leadership.
  mutating func checkNewLeader(_ id: ServerID, _ situation: ServerState) {
    let term = situation.currentTerm
    let members = logs.members(of: id)
    let (other, voters) = withTerm(term) { record in
      let other = record.leader
      record.leader = other ?? id
      let voters = members.count {
        record.votes[$0.number - 1] ?? ($0 == id ? situation.votedFor : nil) == id
      }
      return (other, voters)
    }
    let quorum = Quorum(of: members.count)
    if let other, other != id {
      report(.electionSafety, "\(other) and \(id) both lead term \(term).", [other, id])
    } else if !quorum.isReached(by: voters) {
      report(
        .electionSafety,
        "\(id) leads term \(term) with the votes of \(voters) of \(quorum.servers) servers: "
          + "\(quorum.size) are a majority.", [id])
    }
    checkLeaderCompleteness(id, situation)
  }

  /// Whatever was committed in an earlier term stands in every later leader's log.
  private mutating func checkLeaderCompleteness(_ id: ServerID, _ situation: ServerState) {
    guard let last = commits.last(before: situation.currentTerm),
      !situation.log.hasEntry(last.index, term: last.term)
    else { return }
    report(
      .leaderCompleteness,
      "\(id) leads term \(situation.currentTerm), and its log "
        + LogHistory.describe(situation.log, at: last.index)
        + ": index \(last.index) was committed in term \(last.term).", [id])
  }

  /// A rule was called, and the situation before it is known exactly: it may have granted a vote.
  mutating func checkCall(_ call: HostCall, on id: ServerID, before: ServerState) {
    guard case .deliver(let message, from: _, let reply) = call,
      let request = message.base as? RequestVote,
      let reply = reply.base as? RequestVote.Reply, reply.voteGranted
    else { return }
    let candidate = request.candidateID
    let granted = "\(id) granted \(candidate) its vote in term \(request.term)"
    if request.term < before.currentTerm {
      report(
        .validVote, "\(granted), and was in term \(before.currentTerm) already.",
        [id, candidate])
    } else if request.term == before.currentTerm, let other = before.votedFor,
      other != candidate
    {
      report(
        .validVote, "\(granted), and had voted for \(name(other, relativeTo: id)).",
        [id, candidate])
    } else if withTerm(request.term, { $0.votes[id.number - 1] }) == candidate {
      // The same vote again. The logs were compared when it was given, and may have grown since.
      return
    } else if (request.lastLogTerm, request.lastLogIndex)
      < (before.log.lastTerm, before.log.lastIndex)
    {
      report(.validVote, "\(granted), whose log was behind its own.", [id, candidate])
    }
  }

  /// A vote leaves its server: for another, or as a candidate for itself.
  mutating func checkVote(
    _ candidate: ServerID, in term: Term, by id: ServerID, disk: PersistentState
  ) {
    let earlier = withTerm(term) { record in
      let earlier = record.votes[id.number - 1]
      record.votes[id.number - 1] = earlier ?? candidate
      return earlier
    }
    if let earlier, earlier != candidate {
      report(
        .oneVotePerTerm,
        "\(id) voted twice in term \(term): "
          + "for \(name(earlier, relativeTo: id)), then for \(name(candidate, relativeTo: id)).",
        [id, earlier, candidate])
    }
    if disk.currentTerm == term, disk.votedFor != candidate {
      report(
        .durableTermAndVote,
        "\(id) voted for \(name(candidate, relativeTo: id)) in term \(term), and its disk did not know.",
        [id])
    }
  }

  /// What a server is called in a sentence about `id`.
  private func name(_ server: ServerID, relativeTo id: ServerID) -> String {
    server == id ? "itself" : "\(server)"
  }
}
