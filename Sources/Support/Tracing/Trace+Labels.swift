internal import Raft

extension Trace.Event {
  /// A short phrase for what the server did, or nil if diagrams omit the event.
  package var eventLabel: String? {
    switch kind {
    case .started where time > 0: after.map { "restarts in term \($0.term)" }
    case .crashed: "crashes"
    case .paused: "is paused"
    case .resumed: "resumes"
    case .called where (message?.base as? RequestVote.Reply)?.voteGranted == true:
      "votes for \(peer?.description ?? "?")"
    case .called where detail == "propose": proposalLabel
    case .called, .changed: logChangeLabel
    case .roleChanged:
      switch detail.flatMap(Role.init) {
      case .candidate: "starts an election"
      case .leader: "becomes leader"
      case .follower: "steps down"
      case nil: nil
      }
    default: nil
    }
  }

  /// A phrase for a response to a client or for a leader's new entry, or nil for any other event.
  var clientLabel: String? {
    if kind == .answered { return text }
    guard let after, after.role == .leader, log?.appended.count == 1,
      let entry = log?.appended.first
    else { return nil }
    return "appends “\(entry.command.text)” at index \(after.lastIndex)"
  }

  private var proposalLabel: String {
    let command = command.map { " “\($0)”" } ?? ""
    guard log?.appended.isEmpty == false else { return "rejects\(command)" }
    return "accepts\(command) at index \(after?.lastIndex.description ?? "?")"
  }

  private var logChangeLabel: String? {
    guard let before else { return nil }
    let after = after ?? before
    var changes: [String] = []
    if let log, log.lastCommonIndex < before.lastIndex {
      changes.append("discards \(range(after: log.lastCommonIndex, through: before.lastIndex))")
    }
    if let last = installedSnapshotIndex { changes.append("installs a snapshot up to \(last)") }
    if let log, !log.appended.isEmpty {
      changes.append("appends \(range(after: log.lastCommonIndex, through: after.lastIndex))")
    }
    // Entries in the leader's snapshot were already committed.
    let oldCommitIndex = max(before.commitIndex ?? 0, installedSnapshotIndex ?? 0)
    if let commitIndex = after.commitIndex, commitIndex > oldCommitIndex {
      changes.append("commits \(range(after: oldCommitIndex, through: commitIndex))")
    }
    if let base = after.baseIndex, base > max(before.baseIndex ?? 0, installedSnapshotIndex ?? 0) {
      changes.append("takes a snapshot up to \(base)")
    }
    return changes.isEmpty ? nil : changes.joined(separator: ", ")
  }
}

extension Trace.Message {
  /// Alternative labels for the message, from longest to shortest.
  var labels: [String] {
    switch base {
    case is RequestVote:
      return ["RequestVote, term \(term)", "RequestVote \(term)", "vote? \(term)"]
    case let reply as RequestVote.Reply: return voteLabels("vote", isGranted: reply.voteGranted)
    case let reply as PreVote.Reply: return voteLabels("pre-vote", isGranted: reply.voteGranted)
    case is AppendEntries where isHeartbeat:
      return ["heartbeat, term \(term)", "heartbeat \(term)", "beat \(term)"]
    case let request as AppendEntries:
      let previous = request.prevLogIndex
      let entries = range(after: previous, through: LogIndex(previous.number + (entryCount ?? 0)))
      return [
        "AppendEntries \(entries), term \(term)", "Append \(entries), term \(term)",
        "entries \(entries)", "\(entries)",
      ]
    case let reply as AppendEntries.Reply:
      return reply.success
        ? ["success, term \(term)", "success \(term)", "ok \(term)"]
        : ["rejected, term \(term)", "rejected \(term)", "no \(term)"]
    case let request as InstallSnapshot:
      let last = request.snapshot.lastIncludedIndex
      return ["snapshot up to \(last), term \(term)", "snapshot to \(last)", "to \(last)"]
    case is InstallSnapshot.Reply:
      return ["snapshot reply, term \(term)", "reply \(term)", "\(term)"]
    default: return ["\(kind), term \(term)", "\(kind) \(term)", "\(term)"]
    }
  }

  private func voteLabels(_ vote: String, isGranted: Bool) -> [String] {
    isGranted
      ? ["\(vote) granted, term \(term)", "granted \(term)", "yes \(term)"]
      : ["\(vote) denied, term \(term)", "denied \(term)", "no \(term)"]
  }
}

/// Formats a range of log indexes, such as "4" or "4–6".
private func range(after previous: LogIndex, through last: LogIndex) -> String {
  previous.next >= last ? "\(last)" : "\(previous.next)–\(last)"
}
