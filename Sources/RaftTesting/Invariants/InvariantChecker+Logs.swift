internal import Contracts
internal import Raft
internal import Tracing

/// Which entries stand where (Raft, §5.3).
extension InvariantChecker {
  /// Follows a server's log: terms do not fall along it, and where two logs have an entry of the
  /// same index and term, they agree up to there.
  ///
  /// - Parameter mayBeAhead: whether the log may have entries of a later term than the server's: it
  ///   saves by itself and has just started. The power went between its entries and their term.
  @discardableResult
  mutating func checkLog(
    _ id: ServerID, to situation: ServerState, mayBeAhead: Bool = false
  ) -> Log.Change {
    let log = situation.log
    if log.baseIndex != logs.log(of: id).baseIndex { checkCompaction(id, to: log) }
    var problems: [(LogIndex, LogEntry, LogHistory.Mismatch)] = []
    let change = logs.update(id, to: log) { problems.append(($0, $1, $2)) }
    for (index, entry, problem) in problems { reportMismatch(id, index, entry, problem) }
    var last = change.appended.isEmpty ? 0 : log.term(at: change.kept) ?? 0
    for (offset, entry) in change.appended.enumerated() {
      let index = change.kept.number + offset + 1
      if entry.term < last {
        report(
          .logMatching,
          "\(id) holds an entry of term \(entry.term) at index \(index), after one of term "
            + "\(last): terms never fall along a log.", [id])
      }
      last = entry.term
    }
    if last > situation.currentTerm, !mayBeAhead {
      report(
        .logMatching,
        "\(id) holds an entry of term \(last), and is in term \(situation.currentTerm).", [id])
    }
    return change
  }

  private mutating func reportMismatch(
    _ id: ServerID, _ index: LogIndex, _ entry: LogEntry, _ problem: LogHistory.Mismatch
  ) {
    let place = "at index \(index) of term \(entry.term)"
    switch problem {
    case .differentCommand(let command, let other):
      report(
        .logMatching,
        "\(id) holds “\(Trace.abbreviated(entry.command))” \(place), where "
          + "\(other == id ? "it" : "\(other)") held “\(Trace.abbreviated(command))”.",
        [id, other])
    case .differentPrefix(let other):
      report(
        .logMatching,
        other == id
          ? "\(id) has the entry \(place) that it had, and different ones before it."
          : "\(id) and \(other) have the same entry \(place), and different ones before it.",
        [id, other])
    }
  }

  /// A server led before, or leads now.
  mutating func checkLeadership(
    _ id: ServerID, from before: ServerState, to after: ServerState, kept: LogIndex
  ) {
    let leads = after.role == .leader
    let goesOn =
      before.role == .leader && leads && before.currentTerm == after.currentTerm
    let isCut = kept < before.log.lastIndex
    if goesOn, isCut {
      report(
        .leaderAppendOnly,
        "\(id) leads term \(after.currentTerm), and changed its own log after index \(kept).",
        [id])
    }
    if before.role == .leader, !goesOn {
      // It may have appended before it stepped down, or been cut back afterwards.
      withTerm(before.currentTerm) { record in
        if record.leader == id { record.leaderLog = isCut ? before.log : after.log }
      }
    }
    guard leads else { return }
    if !goesOn {
      recordLeaderTerm(after.currentTerm)
      self.checkNewLeader(id, after)
    }
    withTerm(after.currentTerm) { record in
      if record.leader == id { record.leaderLog = after.log }
    }
    checkMatchIndex(id, after)
  }

  /// What a leader notes of a peer's log must be what the peer has acknowledged in this term, or be
  /// true anyhow.
  private mutating func checkMatchIndex(_ id: ServerID, _ situation: ServerState) {
    let acknowledged = withTerm(situation.currentTerm) { $0.acknowledged }
    for place in acknowledged.indices {
      let peer = ServerID(place + 1)
      guard peer != id, let match = situation.report.matchIndex[peer], match > acknowledged[place]
      else { continue }
      let log = logs.log(of: peer)
      if match < situation.log.baseIndex, match <= log.lastIndex { continue }
      if let term = situation.log.term(at: match), log.hasEntry(match, term: term) { continue }
      report(
        .accurateMatchIndex,
        "\(id) leads term \(situation.currentTerm) with matchIndex \(match) for \(peer), "
          + "whose log " + LogHistory.describe(log, at: match) + ".", [id, peer])
    }
  }
}
