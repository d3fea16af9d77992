internal import Raft

/// The words of a diagram: short ones, since there is little room.
enum Deed {
  /// What a server did, after its name; nil for what a diagram leaves out.
  static func words(for event: Trace.Event) -> String? {
    switch event.kind {
    case .started: started(event)
    case .crashed: "crashes"
    case .paused: "stands still"
    case .resumed: "goes on"
    case .called where (event.message?.base as? RequestVote.Reply)?.voteGranted == true:
      "votes for \(event.peer?.description ?? "?")"
    case .called where event.word == "propose": taken(event)
    case .called, .changed: moved(event)
    case .role: role(event)
    default: nil
    }
  }

  private static func started(_ event: Trace.Event) -> String? {
    guard let after = event.after, event.time > 0 else { return nil }
    return "starts again, term \(after.term)"
  }

  private static func taken(_ event: Trace.Event) -> String? {
    let command = event.command.map { " “\($0)”" } ?? ""
    guard event.log?.appended.isEmpty == false else { return "refuses\(command)" }
    return "takes\(command) as index \(event.after?.lastIndex.description ?? "?")"
  }

  private static func role(_ event: Trace.Event) -> String? {
    switch event.word.flatMap(Role.init) {
    case .candidate: "stands"
    case .leader: "leads"
    case .follower: "follows"
    case nil: nil
    }
  }

  /// What happened to a log and its commitIndex.
  private static func moved(_ event: Trace.Event) -> String? {
    guard let before = event.before else { return nil }
    let after = event.after ?? before
    var deeds: [String] = []
    if let log = event.log {
      if log.kept < before.lastIndex { deeds.append("drops \(range(log.kept, before.lastIndex))") }
    }
    if let last = event.installed { deeds.append("installs a snapshot up to \(last)") }
    if let log = event.log {
      if !log.appended.isEmpty { deeds.append("appends \(range(log.kept, after.lastIndex))") }
    }
    // What is in the leader's snapshot was committed before.
    let known = max(before.commitIndex ?? 0, event.installed ?? 0)
    if let commit = after.commitIndex, commit > known {
      deeds.append("commits \(range(known, commit))")
    }
    if let base = after.baseIndex, base > max(before.baseIndex ?? 0, event.installed ?? 0) {
      deeds.append("makes a snapshot up to \(base)")
    }
    return deeds.isEmpty ? nil : deeds.joined(separator: ", ")
  }

  /// The indices after `first`, up to `last`.
  private static func range(_ first: LogIndex, _ last: LogIndex) -> String {
    first.next >= last ? "\(last)" : "\(first.next)–\(last)"
  }

  /// A message in words, from many to few.
  static func labels(_ message: Trace.Message) -> [String] {
    let term = message.term
    switch message.base {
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
    case is AppendEntries where message.isHeartbeat:
      return ["heartbeat, term \(term)", "heartbeat \(term)", "beat \(term)"]
    case let request as AppendEntries:
      let first = request.prevLogIndex
      let entries = range(first, LogIndex(first.number + (message.count ?? 0)))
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
    default: return ["\(message.kind), term \(term)", "\(message.kind) \(term)", "\(term)"]
    }
  }
}
