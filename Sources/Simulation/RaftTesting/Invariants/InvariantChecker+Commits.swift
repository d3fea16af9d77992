internal import Contracts
internal import Raft

/// The entries that are actually committed, whether or not any server knows that yet.
///
/// An entry is committed once, for some term T, a quorum of servers have each persisted an entry
/// from T at the same or a higher index while in term T. From then on, every quorum that elects a
/// leader includes a server with the entry. The leader finds out later, and followers later still.
struct CommitHistory {
  private var lastEntryPerTerm: [EntryID] = []
  /// A log with every committed entry, except those compacted before the run began.
  private var log = Log()

  var index: LogIndex { lastEntryPerTerm.last?.index ?? 0 }

  func lastEntry(beforeTerm term: Term) -> EntryID? { lastEntryPerTerm.last { $0.term < term } }

  /// The committed entry at `index`, if it was ever observed. A server can append, apply and
  /// compact an entry in a single step, so some entries are never observed.
  subscript(index: LogIndex) -> LogEntry? { index <= self.index ? log[index] : nil }

  /// Returns whether the entry committed at `index` is from `term`. Compacted entries always match.
  func contains(_ index: LogIndex, term: Term?) -> Bool {
    index <= self.index && (index < log.baseIndex || log.term(at: index) == term)
  }

  /// Commits the entries that every server starts with, since any leader will have them.
  mutating func recordCommonPrefix(of logs: [Log]) {
    guard let log = logs.first, let index = logs.map(log.lastCommonIndex(with:)).min(),
      let term = log.term(at: index)
    else { return }
    recordCommit(index, term: term, log: log)
  }

  mutating func recordCommit(_ index: LogIndex, term: Term, log: Log) {
    let last = self.index
    guard index > last else { return }
    if lastEntryPerTerm.last?.term == term { lastEntryPerTerm.removeLast() }
    lastEntryPerTerm.append(EntryID(index: index, term: term))
    if log.baseIndex <= self.log.baseIndex || log.baseIndex > last {
      self.log = log
    } else {
      self.log.truncate(after: last)
      self.log.append(contentsOf: log.suffix(from: last.next))
    }
  }
}

extension InvariantChecker {
  /// Records what a server has persisted, which can commit more entries.
  mutating func recordStored(_ id: ServerID, _ saved: PersistentState) {
    let log = saved.log
    guard log.lastIndex > 0, log.lastTerm == saved.currentTerm else { return }
    let didGrow = withTerm(saved.currentTerm) { record in
      guard log.lastIndex > record.storedIndices[id.number - 1] else { return false }
      record.storedIndices[id.number - 1] = log.lastIndex
      return true
    }
    if didGrow { updateCommitted(server: id, term: saved.currentTerm, log: log) }
  }

  private mutating func updateCommitted(server id: ServerID, term: Term, log: Log) {
    let stored = withTerm(term) { $0.storedIndices }
    let configurations = logs.configurations(of: id)
    guard let replicatedIndex = configurations.quorumIndex(of: stored) else { return }
    // Stop at the end of this server's log, because later entries might change the configuration.
    var index = min(replicatedIndex, log.lastIndex)
    // Also stop before any configuration entry that `logs` hasn't recorded yet.
    let lastSeen = logs.log(of: id).lastIndex
    let configOffset = log.suffix(from: lastSeen.next).firstIndex {
      $0.command.configuration != nil
    }
    if let configOffset { index = min(index, LogIndex(lastSeen.number + configOffset)) }
    // `index` might now be an older term's entry, which can't be committed by counting replicas.
    if configOffset != nil || configurations.count > 1, log.term(at: index) != term { return }
    commits.recordCommit(index, term: term, log: log)
  }

  /// Checks a change to a server's `commitIndex` or `lastApplied`.
  mutating func checkIndices(_ id: ServerID, from before: ServerState, to after: ServerState) {
    let committed = after.commitIndex
    if committed < before.commitIndex {
      report(
        .monotonicIndices, "\(id) decreased its commitIndex.", [id],
        expected: "commitIndex at least \(before.commitIndex)", actual: "commitIndex \(committed)")
    }
    if after.lastApplied < before.lastApplied {
      report(
        .monotonicIndices, "\(id) decreased its lastApplied.", [id],
        expected: "lastApplied at least \(before.lastApplied)",
        actual: "lastApplied \(after.lastApplied)")
    }
    if after.lastApplied > committed, after.lastApplied > before.lastApplied {
      report(
        .monotonicIndices,
        "\(id) applied index \(after.lastApplied), but its commitIndex is only \(committed).", [id],
        expected: "lastApplied at most \(committed)", actual: "lastApplied \(after.lastApplied)")
    }
    if committed > after.log.lastIndex {
      let end = after.log.describeEntry(at: committed)
      report(
        .monotonicIndices, "\(id) has commitIndex \(committed), but its log \(end).", [id],
        expected: "commitIndex at most \(after.log.lastIndex)", actual: "commitIndex \(committed)")
    } else if committed > before.commitIndex {
      checkCommitIndex(id, after)
    }
  }

  private mutating func checkCommitIndex(_ id: ServerID, _ state: ServerState) {
    // Recompute what's committed, in case the configuration changed after the entry was saved.
    if state.role == .leader {
      updateCommitted(server: id, term: state.currentTerm, log: state.log)
    }
    let index = state.commitIndex
    guard let term = state.log.term(at: index), !commits.contains(index, term: term) else { return }
    let claim = "In term \(state.currentTerm), \(id) committed index \(index) (term \(term))"
    if let other = commits[index] {
      return report(
        .committedOnQuorum, "\(claim), but a different entry is already committed there.", [id],
        expected: "term \(other.term) at index \(index)", actual: "term \(term) at index \(index)")
    }
    let members = logs.members(of: id)
    let replicas = members.count {
      (durableLogs[$0] ?? logs.log(of: $0)).hasEntry(index, term: term)
    }
    let quorum = Quorum(of: members.count)
    guard quorum.isReached(by: replicas) else {
      let replicaNoun = durableLogs.isEmpty ? "servers" : "disks"
      return report(
        .committedOnQuorum, "\(claim) before a quorum had stored it.", [id],
        expected: "stored on at least \(quorum.size) of \(members.count) \(replicaNoun)",
        actual: "stored on \(replicas) of \(members.count) \(replicaNoun)")
    }
    report(
      .commitsOwnTerm,
      "\(claim), which can still be overwritten: a quorum has it, but not together with an "
        + "entry from the leader's own term.", [id],
      expected: "commitIndex at most \(commits.index)", actual: "commitIndex \(index)")
  }

  /// Checks that a server compacted only committed entries.
  mutating func checkCompaction(_ id: ServerID, _ state: ServerState) {
    let log = state.log
    // In one step, a leader can change the configuration, commit under the new one, and compact.
    if state.role == .leader { updateCommitted(server: id, term: state.currentTerm, log: log) }
    if commits.contains(log.baseIndex, term: log.baseTerm) { return }
    report(
      .committedOnQuorum,
      "\(id) compacted its log through index \(log.baseIndex) (term \(log.baseTerm)), which "
        + "isn't committed.", [id],
      expected: "a snapshot of committed entries (up to index \(commits.index))",
      actual: "a snapshot up to index \(log.baseIndex) (term \(log.baseTerm))")
  }

  /// Checks an applied entry. `last` is where the previous entry, or a restored snapshot, ended.
  mutating func checkApplied(
    _ commit: CommittedEntry, server id: ServerID, previousIndex last: LogIndex
  ) {
    if commit.index != last.next {
      report(
        .appliedInOrder,
        last == 0
          ? "\(id) applied index \(commit.index) first."
          : "\(id) applied index \(commit.index) after index \(last).", [id],
        expected: "index \(last.next)", actual: "index \(commit.index)")
    }
    guard commit.index <= commits.index else {
      return report(
        .stateMachineSafety, "\(id) applied index \(commit.index) before it was committed.", [id],
        expected: "lastApplied at most \(commits.index)", actual: "lastApplied \(commit.index)")
    }
    guard let entry = commits[commit.index] else { return }
    if commit.command != entry.command {
      report(
        .stateMachineSafety, "\(id) applied the wrong command at index \(commit.index).", [id],
        expected: entry.command.quoted, actual: commit.command.quoted)
    } else if commit.term != entry.term {
      report(
        .stateMachineSafety, "\(id) applied index \(commit.index) with the wrong term.", [id],
        expected: "term \(entry.term)", actual: "term \(commit.term)")
    }
  }
}

extension [LogHistory.Configuration] {
  /// Returns the highest index stored on a quorum, given the highest index on each server.
  ///
  /// A leader may count replicas using the configuration in effect at that index, or a later one.
  fileprivate func quorumIndex(of stored: [LogIndex]) -> LogIndex? {
    indices.map { position in
      let replicated = self[position].servers.map { stored[$0.number - 1] }.quorumValue
      return position + 1 < count
        ? Swift.min(replicated, self[position + 1].from.previous) : replicated
    }.max()
  }
}
