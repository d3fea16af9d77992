internal import Raft

// Invariants about the messages that servers send.
extension InvariantChecker {
  /// Checks a message just before it's sent. `disk` is what the sender would recover after a crash.
  mutating func checkOutgoing(_ envelope: Envelope, _ sender: ServerState, disk: PersistentState) {
    let id = envelope.from
    let term = envelope.message.term
    if term > sender.currentTerm {
      report(
        .messageMatchesSender,
        "\(id) sent a message with term \(term) while it was in term \(sender.currentTerm).", [id],
        expected: "term \(sender.currentTerm)", actual: "term \(term)")
    }
    let maySendBeforePersisting = durableLogs[id] != nil && envelope.message.base is RequestVote
    if term > highestSentTerms[id.number - 1], !maySendBeforePersisting || disk.currentTerm >= term
    {
      highestSentTerms[id.number - 1] = term
    }
    if disk.currentTerm < term, !maySendBeforePersisting {
      report(
        .durableTermAndVote, "\(id) sent a message with term \(term) before persisting that term.",
        [id], expected: "currentTerm \(term) on disk",
        actual: "currentTerm \(disk.currentTerm) on disk")
    }
    switch (envelope.message.base, envelope.request?.base) {
    case (let request as RequestVote, _):
      checkSender(of: request, "candidateID", id)
      if !maySendBeforePersisting || disk.currentTerm == term && disk.votedFor == id {
        checkVote(for: request.candidateID, term: request.term, voter: id, disk: disk)
      }
    case (let reply as RequestVote.Reply, let request as RequestVote):
      if reply.voteGranted {
        checkVote(for: request.candidateID, term: request.term, voter: id, disk: disk)
      }
    case (let request as AppendEntries, _): checkAppendEntries(request, id, sender, disk: disk)
    case (let reply as AppendEntries.Reply, let request as AppendEntries):
      guard reply.success, reply.term == request.term else { break }
      let (index, term) = (request.lastIndex, request.entries.last?.term ?? request.prevLogTerm)
      // A host persists whatever is in the log, so the fault can only be in the log itself.
      if durableLogs[id] == nil, !disk.log.hasEntry(index, term: term),
        !sender.log.hasEntry(index, term: term)
      {
        return report(
          .acknowledgesOwnLog,
          "\(id) acknowledged index \(index), but its log doesn't match \(request.sender)'s there.",
          [id], expected: "a log with term \(term) at index \(index)",
          actual: "a log that \(sender.log.describeEntry(at: index))")
      }
      checkAcknowledgment(index, term: term, sender: id, request: request, disk: disk)
    case (let request as InstallSnapshot, _): checkInstallSnapshot(request, id)
    case (let reply as InstallSnapshot.Reply, let request as InstallSnapshot):
      guard reply.term == request.term else { break }
      let (index, term) = (request.snapshot.lastIncludedIndex, request.snapshot.lastIncludedTerm)
      checkAcknowledgment(index, term: term, sender: id, request: request, disk: disk)
    default: break
    }
  }

  private mutating func checkSender(of request: any RaftRequest, _ field: String, _ id: ServerID) {
    guard request.sender != id else { return }
    report(
      .messageMatchesSender, "\(id) sent \(AnyMessage(request).kind) with another server's ID.",
      [id], expected: "\(field) \(id)", actual: "\(field) \(request.sender)")
  }

  /// Checks that entries or a snapshot come from a leader.
  ///
  /// Any server that won a quorum of votes qualifies, even if it was never observed as leader.
  private mutating func checkSenderIsLeader(_ request: any RaftRequest, from id: ServerID) -> Bool {
    let (name, term) = (AnyMessage(request).kind, request.term)
    checkSender(of: request, "leaderID", id)
    let members = logs.members(of: id)
    let isLeader = withTerm(term) { record in
      record.leader == id
        || Quorum(of: members.count)
          .isReached(by: members.count { record.hasVote(from: $0, for: id) })
    }
    if !isLeader {
      report(
        .messageMatchesSender, "\(id) sent \(name) in term \(term), but wasn't that term's leader.",
        [id], expected: "no \(name) from \(id)", actual: "\(name) with term \(term)")
    }
    return isLeader
  }

  private mutating func checkInstallSnapshot(_ request: InstallSnapshot, _ id: ServerID) {
    let (index, term) = (request.snapshot.lastIncludedIndex, request.snapshot.lastIncludedTerm)
    guard checkSenderIsLeader(request, from: id), !commits.contains(index, term: term) else {
      return
    }
    report(
      .committedOnQuorum, "\(id) sent a snapshot that includes uncommitted entries.", [id],
      expected: "a snapshot of committed entries (up to index \(commits.index))",
      actual: "a snapshot up to index \(index) (term \(term))")
  }

  private mutating func checkAppendEntries(
    _ request: AppendEntries, _ id: ServerID, _ sender: ServerState, disk: PersistentState
  ) {
    guard checkSenderIsLeader(request, from: id) else { return }
    if durableLogs[id] != nil, disk.currentTerm == request.term, disk.votedFor != id {
      report(
        .durableTermAndVote,
        "\(id) acted as leader in term \(request.term) before persisting its vote for itself.",
        [id], expected: "votedFor \(id) on disk",
        actual: "votedFor \(disk.votedFor.shortDescription) on disk")
    }
    let isLeader = sender.role == .leader && sender.currentTerm == request.term
    if let log = isLeader ? sender.log : withTerm(request.term, { $0.leaderLog }) {
      checkEntries(request, id, against: log)
    }
    if isLeader, durableLogs[id] == nil, let last = request.entries.last,
      !disk.log.hasEntry(request.lastIndex, term: last.term)
    {
      report(
        .durableEntries,
        "\(id) sent entries up to index \(request.lastIndex) before persisting them.", [id],
        expected: "a log on disk with term \(last.term) at index \(request.lastIndex)",
        actual: "a log on disk that \(disk.log.describeEntry(at: request.lastIndex))")
    }
    if request.leaderCommit > commits.index {
      report(
        .committedOnQuorum, "\(id) sent a leaderCommit past the last committed entry.", [id],
        expected: "leaderCommit at most \(commits.index)",
        actual: "leaderCommit \(request.leaderCommit)")
    }
  }

  private mutating func checkEntries(_ request: AppendEntries, _ id: ServerID, against log: Log) {
    let previous = request.prevLogIndex
    guard log.hasEntry(previous, term: request.prevLogTerm) else {
      return report(
        .messageMatchesSender,
        "\(id) sent AppendEntries with a prevLogIndex and prevLogTerm that don't match its log.",
        [id], expected: "a log with term \(request.prevLogTerm) at index \(previous)",
        actual: "a log that \(log.describeEntry(at: previous))")
    }
    var index = previous
    for entry in request.entries {
      index = index.next
      guard index > log.baseIndex, log[index] != entry else { continue }
      return report(
        .messageMatchesSender,
        "\(id) sent an entry for index \(index) that doesn't match its own log.", [id],
        expected: log[index].map { "\($0.command.quoted) (term \($0.term))" } ?? "no entry",
        actual: "\(entry.command.quoted) (term \(entry.term))")
    }
  }

  /// Checks that acknowledged entries are on disk, so that they survive a crash.
  private mutating func checkAcknowledgment(
    _ match: LogIndex, term: Term, sender id: ServerID, request: any RaftRequest,
    disk: PersistentState
  ) {
    if !disk.log.hasEntry(match, term: term) {
      return report(
        .durableEntries,
        "\(id) acknowledged index \(match) to \(request.sender) without having persisted it.", [id],
        expected: "a log on disk with term \(term) at index \(match)",
        actual: "a log on disk that \(disk.log.describeEntry(at: match))")
    }
    withTerm(request.term) { record in
      record.acknowledgedIndices[id.number - 1] = max(
        record.acknowledgedIndices[id.number - 1], match)
    }
  }

  /// Checks that a duplicate changes nothing. Ignores `lastApplied`, since applying can lag behind.
  mutating func checkDuplicateDelivery(
    _ envelope: Envelope, afterFirst: ServerState, afterSecond: ServerState
  ) {
    var (once, twice) = (afterFirst.report, afterSecond.report)
    once.lastApplied = twice.lastApplied
    guard once != twice else { return }
    let fallback: ServerReport.FieldChange =
      once.leader == twice.leader ? ("state", once, twice) : ("leader", once.leader, twice.leader)
    let (name, old, new) = twice.firstChange(since: once) ?? fallback
    let (expected, actual) = describeDifference(old, new)
    report(
      .idempotentDelivery,
      "\(envelope.to) changed state when it received the same message from \(envelope.from) again.",
      [envelope.to], expected: "\(name) \(expected)", actual: "\(name) \(actual)")
  }
}
