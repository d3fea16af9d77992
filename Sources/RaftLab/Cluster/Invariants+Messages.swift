internal import Lab
internal import Raft

/// What servers say to each other.
extension Invariants {
  /// A message is about to leave; `disk` is what the sender would know after a crash.
  mutating func leaving(_ envelope: Envelope, _ sender: Situation, disk: PersistentState) {
    let id = envelope.from
    let term = envelope.message.term
    if term > sender.currentTerm {
      report(
        .messageFitsSender,
        "\(id) sent a message of term \(term), and was in term \(sender.currentTerm).", [id])
    }
    let mayAskFirst = savedLogs[id] != nil && envelope.message.base is RequestVote
    if term > spoken[id.number - 1], !mayAskFirst || disk.currentTerm >= term {
      spoken[id.number - 1] = term
    }
    if disk.currentTerm < term, !mayAskFirst {
      report(
        .diskCoversPromises,
        "\(id) sent a message of term \(term), and its disk knew term \(disk.currentTerm).", [id])
    }
    switch (envelope.message.base, envelope.request?.base) {
    case (let request as RequestVote, _):
      asksForVotes(request, id)
      if !mayAskFirst || disk.currentTerm == term && disk.votedFor == id {
        promises(request.candidateID, in: request.term, by: id, disk: disk)
      }
    case (let reply as RequestVote.Reply, let request as RequestVote):
      if reply.voteGranted {
        promises(request.candidateID, in: request.term, by: id, disk: disk)
      }
    case (let request as AppendEntries, _):
      leadsBySending(request, id, sender, disk: disk)
    case (let reply as AppendEntries.Reply, let request as AppendEntries):
      if reply.success, reply.term == request.term {
        let term = request.entries.last?.term ?? request.prevLogTerm
        acknowledges(request.lastIndex, of: term, id, to: request, disk: disk)
      }
    case (let request as InstallSnapshot, _): sendsSnapshot(request, id)
    case (let reply as InstallSnapshot.Reply, let request as InstallSnapshot):
      if reply.term == request.term {
        let snapshot = request.snapshot
        acknowledges(
          snapshot.lastIncludedIndex, of: snapshot.lastIncludedTerm, id, to: request, disk: disk)
      }
    default: break
    }
  }

  private mutating func asksForVotes(_ request: RequestVote, _ id: ServerID) {
    guard request.candidateID != id else { return }
    report(
      .messageFitsSender, "\(id) asked for votes in the name of \(request.candidateID).", [id])
  }

  /// Only a leader may send entries or a snapshot. A server with a majority's votes is one, even if
  /// it was deposed before its host could see it lead.
  private mutating func isLeaders(_ request: any RaftRequest, of id: ServerID) -> Bool {
    let (name, term) = (AnyMessage(request).kind, request.term)
    if request.sender != id {
      report(.messageFitsSender, "\(id) sent \(name) in the name of \(request.sender).", [id])
    }
    let members = logs.members(of: id)
    let isLeader = withTerm(term) { record in
      record.leader == id
        || record.leader == nil
          && Quorum(of: members.count)
            .isReached(by: members.count { record.grants[$0.number - 1] == id })
    }
    if !isLeader {
      report(
        .messageFitsSender, "\(id) sent \(name) of term \(term), which it did not lead.", [id])
    }
    return isLeader
  }

  private mutating func sendsSnapshot(_ request: InstallSnapshot, _ id: ServerID) {
    let (index, term) = (request.snapshot.lastIncludedIndex, request.snapshot.lastIncludedTerm)
    guard isLeaders(request, of: id), !commits.has(index, of: term) else { return }
    report(
      .commitIsHeld,
      "\(id) sent a snapshot up to index \(index) of term \(term), and that is not committed.",
      [id])
  }

  private mutating func leadsBySending(
    _ request: AppendEntries, _ id: ServerID, _ sender: Situation, disk: PersistentState
  ) {
    guard isLeaders(request, of: id) else { return }
    if savedLogs[id] != nil, disk.currentTerm == request.term, disk.votedFor != id {
      report(
        .diskCoversPromises,
        "\(id) leads term \(request.term), and its disk does not know that it voted for itself.",
        [id])
    }
    let leads = sender.role == .leader && sender.currentTerm == request.term
    if let log = leads ? sender.log : withTerm(request.term, { $0.leaderLog }) {
      sends(request, id, outOf: log)
    }
    if leads, savedLogs[id] == nil, let last = request.entries.last,
      !disk.log.has(request.lastIndex, of: last.term)
    {
      report(
        .diskCoversEntries,
        "\(id) sent its entries up to index \(request.lastIndex), and its disk "
          + LogHistory.tells(disk.log, at: request.lastIndex) + ".", [id])
    }
    if request.leaderCommit > commits.index {
      report(
        .commitIsHeld,
        "\(id) told that the entries up to index \(request.leaderCommit) are committed: "
          + "those up to \(commits.index) are.", [id])
    }
  }

  /// What a leader sends is a piece of its log, in its place.
  private mutating func sends(_ request: AppendEntries, _ id: ServerID, outOf log: Log) {
    let previous = request.prevLogIndex
    guard log.has(previous, of: request.prevLogTerm) else {
      return report(
        .messageFitsSender,
        "\(id) sent AppendEntries after index \(previous) of term \(request.prevLogTerm), "
          + "and its log " + LogHistory.tells(log, at: previous) + ".", [id])
    }
    var index = previous
    for entry in request.entries {
      index = index.next
      guard index > log.baseIndex, log[index] != entry else { continue }
      return report(
        .messageFitsSender,
        "\(id) sent AppendEntries with “\(Trace.short(entry.command))” of term \(entry.term) "
          + "for index \(index), and its log " + LogHistory.tells(log, at: index) + ".", [id])
    }
  }

  /// A success says that the log agrees with the leader's as far as the message reached, and it
  /// must still say so after a crash.
  private mutating func acknowledges(
    _ match: LogIndex, of term: Term, _ id: ServerID, to request: any RaftRequest,
    disk: PersistentState
  ) {
    if !disk.log.has(match, of: term) {
      return report(
        .diskCoversEntries,
        "\(id) told \(request.sender) that it holds index \(match) of term \(term), "
          + "and its disk " + LogHistory.tells(disk.log, at: match) + ".", [id])
    }
    withTerm(request.term) { record in
      record.acknowledged[id.number - 1] = max(record.acknowledged[id.number - 1], match)
    }
  }

  /// A rule may apply later than it commits: so the second delivery may still apply entries.
  mutating func deliveredTwice(_ envelope: Envelope, after: Situation, again: Situation) {
    var (once, twice) = (after.report, again.report)
    once.lastApplied = twice.lastApplied
    guard once != twice else { return }
    report(
      .repetitionChangesNothing,
      "\(envelope.to) received the same message of \(envelope.from) twice in a row, "
        + "and the second time it changed again.", [envelope.to])
  }
}
