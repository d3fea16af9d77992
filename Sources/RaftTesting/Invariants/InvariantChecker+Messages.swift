internal import Raft
internal import Tracing

/// What servers say to each other.
extension InvariantChecker {
  /// A message is about to leave; `disk` is what the sender would know after a crash.
  mutating func checkOutgoing(_ envelope: Envelope, _ sender: ServerState, disk: PersistentState) {
    let id = envelope.from
    let term = envelope.message.term
    if term > sender.currentTerm {
      report(
        .messageMatchesSender,
        "\(id) sent a message of term \(term), and was in term \(sender.currentTerm).", [id])
    }
    let mayAskFirst = durableLogs[id] != nil && envelope.message.base is RequestVote
    if term > highestSentTerms[id.number - 1], !mayAskFirst || disk.currentTerm >= term {
      highestSentTerms[id.number - 1] = term
    }
    if disk.currentTerm < term, !mayAskFirst {
      report(
        .durableTermAndVote,
        "\(id) sent a message of term \(term), and its disk knew term \(disk.currentTerm).", [id])
    }
    switch (envelope.message.base, envelope.request?.base) {
    case (let request as RequestVote, _):
      checkCandidateID(request, id)
      if !mayAskFirst || disk.currentTerm == term && disk.votedFor == id {
        checkVote(request.candidateID, in: request.term, by: id, disk: disk)
      }
    case (let reply as RequestVote.Reply, let request as RequestVote):
      if reply.voteGranted {
        checkVote(request.candidateID, in: request.term, by: id, disk: disk)
      }
    case (let request as AppendEntries, _):
      checkAppendEntries(request, id, sender, disk: disk)
    case (let reply as AppendEntries.Reply, let request as AppendEntries):
      if reply.success, reply.term == request.term {
        let term = request.entries.last?.term ?? request.prevLogTerm
        checkAcknowledgment(request.lastIndex, of: term, id, to: request, disk: disk)
      }
    case (let request as InstallSnapshot, _): checkInstallSnapshot(request, id)
    case (let reply as InstallSnapshot.Reply, let request as InstallSnapshot):
      if reply.term == request.term {
        let snapshot = request.snapshot
        checkAcknowledgment(
          snapshot.lastIncludedIndex, of: snapshot.lastIncludedTerm, id, to: request, disk: disk)
      }
    default: break
    }
  }

  private mutating func checkCandidateID(_ request: RequestVote, _ id: ServerID) {
    guard request.candidateID != id else { return }
    report(
      .messageMatchesSender, "\(id) asked for votes in the name of \(request.candidateID).", [id])
  }

  /// Only a leader may send entries or a snapshot. A server with a majority's votes is one, even if
  /// it was deposed before its host could see it lead.
  private mutating func checkSenderIsLeader(_ request: any RaftRequest, from id: ServerID) -> Bool {
    let (name, term) = (AnyMessage(request).kind, request.term)
    if request.sender != id {
      report(.messageMatchesSender, "\(id) sent \(name) in the name of \(request.sender).", [id])
    }
    let members = logs.members(of: id)
    let isLeader = withTerm(term) { record in
      record.leader == id
        || record.leader == nil
          && Quorum(of: members.count)
            .isReached(by: members.count { record.votes[$0.number - 1] == id })
    }
    if !isLeader {
      report(
        .messageMatchesSender, "\(id) sent \(name) of term \(term), which it did not lead.", [id])
    }
    return isLeader
  }

  private mutating func checkInstallSnapshot(_ request: InstallSnapshot, _ id: ServerID) {
    let (index, term) = (request.snapshot.lastIncludedIndex, request.snapshot.lastIncludedTerm)
    guard checkSenderIsLeader(request, from: id), !commits.contains(index, term: term) else {
      return
    }
    report(
      .committedOnQuorum,
      "\(id) sent a snapshot up to index \(index) of term \(term), and that is not committed.",
      [id])
  }

  private mutating func checkAppendEntries(
    _ request: AppendEntries, _ id: ServerID, _ sender: ServerState, disk: PersistentState
  ) {
    guard checkSenderIsLeader(request, from: id) else { return }
    if durableLogs[id] != nil, disk.currentTerm == request.term, disk.votedFor != id {
      report(
        .durableTermAndVote,
        "\(id) leads term \(request.term), and its disk does not know that it voted for itself.",
        [id])
    }
    let leads = sender.role == .leader && sender.currentTerm == request.term
    if let log = leads ? sender.log : withTerm(request.term, { $0.leaderLog }) {
      checkEntries(request, id, against: log)
    }
    if leads, durableLogs[id] == nil, let last = request.entries.last,
      !disk.log.hasEntry(request.lastIndex, term: last.term)
    {
      report(
        .durableEntries,
        "\(id) sent its entries up to index \(request.lastIndex), and its disk "
          + LogHistory.describe(disk.log, at: request.lastIndex) + ".", [id])
    }
    if request.leaderCommit > commits.index {
      report(
        .committedOnQuorum,
        "\(id) told that the entries up to index \(request.leaderCommit) are committed: "
          + "those up to \(commits.index) are.", [id])
    }
  }

  /// What a leader sends is a piece of its log, in its place.
  private mutating func checkEntries(_ request: AppendEntries, _ id: ServerID, against log: Log) {
    let previous = request.prevLogIndex
    guard log.hasEntry(previous, term: request.prevLogTerm) else {
      return report(
        .messageMatchesSender,
        "\(id) sent AppendEntries after index \(previous) of term \(request.prevLogTerm), "
          + "and its log " + LogHistory.describe(log, at: previous) + ".", [id])
    }
    var index = previous
    for entry in request.entries {
      index = index.next
      guard index > log.baseIndex, log[index] != entry else { continue }
      return report(
        .messageMatchesSender,
        "\(id) sent AppendEntries with “\(Trace.abbreviated(entry.command))” of term \(entry.term) "
          + "for index \(index), and its log " + LogHistory.describe(log, at: index) + ".", [id])
    }
  }

  /// A success says that the log agrees with the leader's as far as the message reached, and it
  /// must still say so after a crash.
  private mutating func checkAcknowledgment(
    _ match: LogIndex, of term: Term, _ id: ServerID, to request: any RaftRequest,
    disk: PersistentState
  ) {
    if !disk.log.hasEntry(match, term: term) {
      return report(
        .durableEntries,
        "\(id) told \(request.sender) that it holds index \(match) of term \(term), "
          + "and its disk " + LogHistory.describe(disk.log, at: match) + ".", [id])
    }
    withTerm(request.term) { record in
      record.acknowledged[id.number - 1] = max(record.acknowledged[id.number - 1], match)
    }
  }

  /// A rule may apply later than it commits: so the second delivery may still apply entries.
  mutating func checkDuplicateDelivery(_ envelope: Envelope, after: ServerState, again: ServerState)
  {
    var (once, twice) = (after.report, again.report)
    once.lastApplied = twice.lastApplied
    guard once != twice else { return }
    report(
      .idempotentDelivery,
      "\(envelope.to) received the same message of \(envelope.from) twice in a row, "
        + "and the second time it changed again.", [envelope.to])
  }
}
