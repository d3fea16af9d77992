internal import Raft
internal import Tracing

// Invariants about the contents of logs (§5.3).
extension InvariantChecker {
  /// Checks that a log's terms never decrease, and that it satisfies Log Matching.
  ///
  /// - Parameter mayBeAhead: Whether to allow entry terms above the server's `currentTerm`. That
  ///   happens if the power fails after the entries are persisted but before the term is.
  @discardableResult
  mutating func checkLog(
    _ id: ServerID, state: ServerState, mayBeAhead: Bool = false
  ) -> Log.Difference {
    let log = state.log
    let isCompacted = log.baseIndex != logs.log(of: id).baseIndex
    var mismatches: [(LogIndex, LogEntry, LogHistory.Mismatch)] = []
    let change = logs.update(id, to: log) { mismatches.append(($0, $1, $2)) }
    if isCompacted { checkCompaction(id, state) }
    for (index, entry, mismatch) in mismatches { reportMismatch(id, index, entry, mismatch) }
    var lastTerm = change.appended.isEmpty ? 0 : log.term(at: change.lastCommonIndex) ?? 0
    for (offset, entry) in change.appended.enumerated() {
      let index = change.lastCommonIndex.number + offset + 1
      if entry.term < lastTerm {
        report(
          .logMatching, "The terms in \(id)'s log decrease at index \(index).", [id],
          expected: "term \(lastTerm) or higher", actual: "term \(entry.term)")
      }
      lastTerm = entry.term
    }
    if lastTerm > state.currentTerm, !mayBeAhead {
      report(
        .logMatching,
        "\(id) has an entry from term \(lastTerm), but it's only in term \(state.currentTerm).",
        [id], expected: "last entry's term at most \(state.currentTerm)",
        actual: "last entry's term \(lastTerm)")
    }
    return change
  }

  private mutating func reportMismatch(
    _ id: ServerID, _ index: LogIndex, _ entry: LogEntry, _ mismatch: LogHistory.Mismatch
  ) {
    let location = "at index \(index) (term \(entry.term))"
    switch mismatch {
    case .differentCommand(let command, let other):
      report(
        .logMatching,
        "\(id) has “\(Trace.abbreviated(entry.command))” \(location), where "
          + "\(other == id ? "it previously" : "\(other)") had “\(Trace.abbreviated(command))”.",
        [id, other], expected: command.quoted, actual: entry.command.quoted)
    case .differentPrefix(let other):
      report(
        .logMatching,
        other == id
          ? "\(id) kept its entry \(location), but changed the entries before it."
          : "\(id) and \(other) have the same entry \(location), but different entries before it.",
        [id, other], expected: "identical entries before index \(index)",
        actual: "different entries before index \(index)")
    }
  }

  /// Checks a state change in a server that is the leader or has just stepped down.
  mutating func checkLeadership(
    _ id: ServerID, from before: ServerState, to after: ServerState, lastKeptIndex: LogIndex
  ) {
    let isLeader = after.role == .leader
    let staysLeader = before.role == .leader && isLeader && before.currentTerm == after.currentTerm
    let isTruncated = lastKeptIndex < before.log.lastIndex
    if staysLeader, isTruncated {
      report(
        .leaderAppendOnly,
        "\(id) changed its own log after index \(lastKeptIndex) "
          + "as leader of term \(after.currentTerm).",
        [id], expected: "entries up to index \(before.log.lastIndex) unchanged",
        actual: "index \(lastKeptIndex.next) removed or replaced")
    }
    if before.role == .leader, !staysLeader {
      // Keep its final log as leader: `after` has any last appends, unless it was truncated too.
      withTerm(before.currentTerm) { record in
        if record.leader == id { record.leaderLog = isTruncated ? before.log : after.log }
      }
    }
    guard isLeader else { return }
    if !staysLeader {
      recordLeaderTerm(after.currentTerm)
      checkNewLeader(id, after)
    }
    withTerm(after.currentTerm) { if $0.leader == id { $0.leaderLog = after.log } }
    checkMatchIndex(id, after)
  }

  /// Checks that each peer either acknowledged its `matchIndex` in this term or has that entry.
  ///
  /// A leader never counts a server outside its configuration, so a stale value is harmless there.
  private mutating func checkMatchIndex(_ id: ServerID, _ state: ServerState) {
    let acknowledged = withTerm(state.currentTerm) { $0.acknowledgedIndices }
    for offset in acknowledged.indices {
      let peer = ServerID(offset + 1)
      guard peer != id, let match = state.report.matchIndex[peer], match > acknowledged[offset],
        logs.members(of: id).contains(peer)
      else { continue }
      let log = logs.log(of: peer)
      if match < state.log.baseIndex, match <= log.lastIndex { continue }
      if let term = state.log.term(at: match), log.hasEntry(match, term: term) { continue }
      report(
        .accurateMatchIndex,
        "\(id), the leader of term \(state.currentTerm), has matchIndex \(match) for \(peer), "
          + "whose log \(log.describeEntry(at: match)).", [id, peer],
        expected: "matchIndex \(acknowledged[offset]), the highest index \(peer) acknowledged",
        actual: "matchIndex \(match)")
    }
  }
}
