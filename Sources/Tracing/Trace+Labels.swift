internal import Raft

// The words of a diagram: short ones, since there is little room.

extension Trace.Event {
  /// What a server did, after its name; nil for what a diagram leaves out.
  var eventLabel: String? {
    switch kind {
    case .started where time > 0: after.map { "starts again, term \($0.term)" }
    case .crashed: "crashes"
    case .paused: "stands still"
    case .resumed: "goes on"
    case .called where (message?.base as? RequestVote.Reply)?.voteGranted == true:
      "votes for \(peer?.description ?? "?")"
    case .called where word == "propose": proposalLabel
    case .called, .changed: logChangeLabel
    case .role:
      switch word.flatMap(Role.init) {
      case .candidate: "stands"
      case .leader: "leads"
      case .follower: "follows"
      case nil: nil
      }
    default: nil
    }
  }

  private var proposalLabel: String {
    let command = command.map { " “\($0)”" } ?? ""
    guard log?.appended.isEmpty == false else { return "refuses\(command)" }
    return "takes\(command) as index \(after?.lastIndex.description ?? "?")"
  }

  /// What happened to a log and its commitIndex.
  private var logChangeLabel: String? {
    guard let before else { return nil }
    let after = after ?? before
    var deeds: [String] = []
    if let log, log.kept < before.lastIndex {
      deeds.append("drops \(range(log.kept, before.lastIndex))")
    }
    if let last = installed { deeds.append("installs a snapshot up to \(last)") }
    if let log, !log.appended.isEmpty {
      deeds.append("appends \(range(log.kept, after.lastIndex))")
    }
    // What is in the leader's snapshot was committed before.
    let known = max(before.commitIndex ?? 0, installed ?? 0)
    if let commit = after.commitIndex, commit > known {
      deeds.append("commits \(range(known, commit))")
    }
    if let base = after.baseIndex, base > max(before.baseIndex ?? 0, installed ?? 0) {
      deeds.append("makes a snapshot up to \(base)")
    }
    return deeds.isEmpty ? nil : deeds.joined(separator: ", ")
  }
}

extension Trace.Message {
  /// A message in words, from many to few.
  var labels: [String] {
    switch base {
    case is RequestVote:
      return ["RequestVote, term \(term)", "RequestVote \(term)", "vote? \(term)"]
    case let reply as RequestVote.Reply:
      return reply.voteGranted
        ? ["vote granted, term \(term)", "granted \(term)", "yes \(term)"]
        : ["vote refused, term \(term)", "refused \(term)", "no \(term)"]
    case let reply as PreVote.Reply:
      return reply.voteGranted
        ? ["would vote, term \(term)", "would vote", "yes \(term)"]
        : ["would not vote, term \(term)", "would not", "no \(term)"]
    case is AppendEntries where isHeartbeat:
      return ["heartbeat, term \(term)", "heartbeat \(term)", "beat \(term)"]
    case let request as AppendEntries:
      let first = request.prevLogIndex
      let entries = range(first, LogIndex(first.number + (count ?? 0)))
      return [
        "AppendEntries \(entries), term \(term)", "Append \(entries), term \(term)",
        "entries \(entries)", "\(entries)",
      ]
    case let reply as AppendEntries.Reply:
      return reply.success
        ? ["success, term \(term)", "success \(term)", "ok \(term)"]
        : ["no success, term \(term)", "refused \(term)", "no \(term)"]
    case let request as InstallSnapshot:
      let last = request.snapshot.lastIncludedIndex
      return ["snapshot up to \(last), term \(term)", "snapshot to \(last)", "to \(last)"]
    case is InstallSnapshot.Reply:
      return ["answer to snapshot, term \(term)", "answer \(term)", "\(term)"]
    default: return ["\(kind), term \(term)", "\(kind) \(term)", "\(term)"]
    }
  }
}

/// The indices after `first`, up to `last`.
private func range(_ first: LogIndex, _ last: LogIndex) -> String {
  first.next >= last ? "\(last)" : "\(first.next)–\(last)"
}
