internal import Contracts
internal import Raft
internal import Tracing

/// What is committed, whether or not a server knows it yet.
///
/// An entry is committed as soon as a majority of disks holds it, or one after it, of the term that
/// those servers are in: from then on every majority that elects a leader includes a server that
/// holds it. A leader learns of it later, and followers later still.
struct CommitHistory {
  /// The last committed entry of each term in which there was one, in order.
  private var lastEntryPerTerm: [EntryID] = []
  /// A log that holds all that is committed, but for what was in a snapshot at the beginning.
  private var log = Log()

  var index: LogIndex { lastEntryPerTerm.last?.index ?? 0 }

  /// The last entry that was committed in a term before this one.
  func last(before term: Term) -> EntryID? { lastEntryPerTerm.last { $0.term < term } }

  /// The committed entry at `index`; nil where none is, or where no log was seen with it: a server
  /// may take an entry, apply it and put it into a snapshot in one step.
  subscript(index: LogIndex) -> LogEntry? { index <= self.index ? log[index] : nil }

  /// Whether an entry of this term is committed at `index`, as far as that is known.
  func contains(_ index: LogIndex, term: Term?) -> Bool {
    index <= self.index && (index < log.baseIndex || log.term(at: index) == term)
  }

  mutating func recordCommit(_ index: LogIndex, in term: Term, from log: Log) {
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
  /// A server has this on its disk.
  mutating func recordStored(_ id: ServerID, _ saved: PersistentState) {
    let log = saved.log
    guard log.lastIndex > 0, log.lastTerm == saved.currentTerm else { return }
    let isNews = withTerm(saved.currentTerm) { record in
      guard log.lastIndex > record.stored[id.number - 1] else { return false }
      record.stored[id.number - 1] = log.lastIndex
      return true
    }
    if isNews { updateCommitted(by: id, in: saved.currentTerm, of: log) }
  }

  /// Notes what is committed in a term, by the servers that the cluster has as this one knows it.
  private mutating func updateCommitted(by id: ServerID, in term: Term, of log: Log) {
    let stored = withTerm(term) { $0.stored }
    let memberships = logs.configurations(of: id)
    guard let reach = memberships.quorumIndex(of: stored) else { return }
    // What comes after its log may name other servers.
    var index = min(reach, log.lastIndex)
    // Its disk may have entries with which it has not been seen yet. These may name other servers.
    let seen = logs.log(of: id).lastIndex
    let unseen = log.suffix(from: seen.next).firstIndex { $0.command.servers != nil }
    if let unseen { index = min(index, LogIndex(seen.number + unseen)) }
    // Where lists change, the reach may end at an entry of an earlier term. It does not count.
    if unseen != nil || memberships.count > 1, log.term(at: index) != term { return }
    commits.recordCommit(index, in: term, from: log)
  }

  /// What a server says of commits.
  mutating func checkIndices(_ id: ServerID, from before: ServerState, to after: ServerState) {
    let committed = after.commitIndex
    if committed < before.commitIndex {
      report(
        .monotonicIndices,
        "\(id) had commitIndex \(before.commitIndex), and then \(committed).", [id])
    }
    if after.lastApplied < before.lastApplied {
      report(
        .monotonicIndices,
        "\(id) had lastApplied \(before.lastApplied), and then \(after.lastApplied).", [id])
    }
    if after.lastApplied > committed, after.lastApplied > before.lastApplied {
      report(
        .monotonicIndices,
        "\(id) has applied index \(after.lastApplied), and its commitIndex is \(committed).", [id])
    }
    if committed > after.log.lastIndex {
      report(
        .monotonicIndices,
        "\(id) has commitIndex \(committed), and its log "
          + LogHistory.describe(after.log, at: committed) + ".", [id])
    } else if committed > before.commitIndex {
      checkCommitIndex(id, after)
    }
  }

  private mutating func checkCommitIndex(_ id: ServerID, _ situation: ServerState) {
    // It may have taken a change since the entry was saved, and count by that.
    if situation.role == .leader {
      updateCommitted(by: id, in: situation.currentTerm, of: situation.log)
    }
    let index = situation.commitIndex
    guard let term = situation.log.term(at: index), !commits.contains(index, term: term) else {
      return
    }
    let entry = "\(id), in term \(situation.currentTerm), committed index \(index) of term \(term)"
    if let other = commits[index] {
      return report(
        .committedOnQuorum, "\(entry), where an entry of term \(other.term) is committed.", [id])
    }
    let members = logs.members(of: id)
    let holders = members.count {
      (durableLogs[$0] ?? logs.log(of: $0)).hasEntry(index, term: term)
    }
    guard Quorum(of: members.count).isReached(by: holders) else {
      let places = durableLogs.isEmpty ? "servers hold it" : "disks have it"
      return report(
        .committedOnQuorum, "\(entry): \(holders) of \(members.count) \(places).", [id])
    }
    report(
      .committedOnQuorum,
      "\(entry): a majority holds it, and none from there on of its leader's own term, "
        + "so that it can still be overwritten.", [id])
  }

  /// A server's log begins somewhere else than before: a snapshot stands in for what was there.
  mutating func checkCompaction(_ id: ServerID, to log: Log) {
    if commits.contains(log.baseIndex, term: log.baseTerm) { return }
    report(
      .committedOnQuorum,
      "\(id) has a snapshot in place of its log up to index \(log.baseIndex) of term "
        + "\(log.baseTerm), and that is not committed.", [id])
  }

  /// A commit is read from a server's stream; `last` is the one read before it in this life, or the
  /// last one that is in a snapshot instead.
  mutating func checkApplied(_ commit: Commit, by id: ServerID, after last: LogIndex) {
    if commit.index != last.next {
      report(
        .appliedInOrder,
        last == 0
          ? "\(id) handed on index \(commit.index) first."
          : "\(id) handed on index \(commit.index) after index \(last).", [id])
    }
    guard commit.index <= commits.index else {
      return report(
        .stateMachineSafety,
        "\(id) handed on index \(commit.index), and only those up to \(commits.index) "
          + "are committed.", [id])
    }
    guard let entry = commits[commit.index] else { return }
    if commit.command != entry.command {
      report(
        .stateMachineSafety,
        "\(id) handed on “\(Trace.abbreviated(commit.command))” at index \(commit.index), where "
          + "“\(Trace.abbreviated(entry.command))” is committed.", [id])
    } else if commit.term != entry.term {
      report(
        .stateMachineSafety,
        "\(id) handed on index \(commit.index) with term \(commit.term): the entry is of term "
          + "\(entry.term).", [id])
    }
  }
}

extension [LogHistory.Configuration] {
  /// Up to which index a majority has a log, where each server has it up to one of these.
  ///
  /// A leader may count an entry by the servers that the cluster has with it, or has later.
  fileprivate func quorumIndex(of stored: [LogIndex]) -> LogIndex? {
    indices.map { place in
      let servers = self[place].servers
      let reach = Quorum(of: servers.count).quorumIndex(of: servers.map { stored[$0.number - 1] })
      return Swift.min(reach, place + 1 < count ? self[place + 1].from.previous : reach)
    }.max()
  }
}
