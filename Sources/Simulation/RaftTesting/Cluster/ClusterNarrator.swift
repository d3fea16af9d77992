internal import Grading
internal import Platform
internal import Raft
internal import Simulator
package import Tracing

/// Describes a run in plain English: its elections, commands, faults and failures.
///
/// The output depends only on the run's events, so it's as deterministic as the run.
public struct ClusterNarrator {
  /// Simultaneous blocked links, or commands, are collected here so that they can share one line.
  private var blockedLinks: [(from: ServerID, to: ServerID)] = []
  private var acceptedIndices: [LogIndex] = []
  private var startedServers: Set<ServerID> = []
  private var messages: [Int: Trace.Message] = [:]
  /// The leader and peer of each snapshot transfer in progress, so that retries can be omitted.
  private var snapshotTransfers: Set<[ServerID]> = []
  private var receivedSnapshots = ReceivedSnapshots()

  /// Returns a timestamped description of each notable event, wrapped to `width` columns.
  package static func lines(
    _ events: [Trace.Event], printed: PrintedLines = [:], width: Int = 100
  ) -> [String] {
    var (narrator, events) = (ClusterNarrator(), events)
    // If a request made a server step down, show the role change before the vote or append.
    for index in events.indices.dropFirst()
    where events[index].kind == .roleChanged && events[index - 1].kind == .called {
      events.swapAt(index - 1, index)
    }
    func output(before index: Int) -> [String] {
      printed[index, default: []].map { "\(timestamp($0.time))  \($0.lane) \($0.markedText)" }
    }
    return events.indices.flatMap { index -> [String] in
      guard let description = narrator.describe(events[index], laterEvents: events[(index + 1)...])
      else { return output(before: index) }
      let prefix = timestamp(.nanoseconds(events[index].time)) + "  "
      let lines = TextStyle(width: width, usesColor: false).wrapped(
        description, indent: prefix.count)
      return output(before: index) + [prefix + lines[0].dropFirst(prefix.count)] + lines.dropFirst()
    } + output(before: events.count)
  }

  /// Returns nil for an event that's omitted or merged with a later event.
  private mutating func describe(
    _ event: Trace.Event, laterEvents: ArraySlice<Trace.Event>
  ) -> String? {
    let installed = receivedSnapshots.process(event)
    let simultaneous = laterEvents.lazy.prefix { $0.time == event.time }
    let isPartitionNext = simultaneous.first?.kind == .cut
    guard let id = event.server else {
      // Creating a partition starts by healing every link. Don't report that as a separate event.
      return event.kind == .healed && !isPartitionNext ? "the network heals" : event.text
    }
    let isFirstStart =
      [.started, .crashed].contains(event.kind) && startedServers.insert(id).inserted
    switch event.kind {
    case .started:
      return isFirstStart ? nil : event.after.map { "\(id) restarts, \($0.recoveryDescription)" }
    case .crashed:
      let loss = event.index.map {
        ". Its entries from index \($0) on weren't durable, and are lost"
      }
      return (event.detail == nil ? "\(id) crashes" : "\(id) loses power") + (loss ?? "")
    case .paused: return "\(id) pauses"
    case .resumed: return "\(id) resumes"
    case .consumerBlocked: return "\(id)'s commit consumer stops reading"
    case .consumerUnblocked: return "\(id)'s commit consumer resumes reading"
    case .cut:
      blockedLinks.append((id, event.peer ?? id))
      if isPartitionNext { return nil }
      defer { blockedLinks = [] }
      return Self.describeBlockedLinks(blockedLinks)
    case .sent, .delivered: return describeSnapshotTransfer(event, id)
    case .submitted:
      // A rejection is reported separately, so don't mention the command twice.
      let isRejected = simultaneous.contains {
        $0.outcome == .rejected && $0.number == event.number
      }
      return isRejected ? nil : "\(id) receives “\(event.command ?? "")”"
    case .called where event.command != nil:
      let ignoredKinds: [Trace.Kind] = [
        .saved, .timerSet, .timerFiredManually, .timerExpired, .sent,
      ]
      return describeProposal(
        event, id, next: simultaneous.first { !ignoredKinds.contains($0.kind) })
    case .called, .changed:
      guard (event.message?.base as? RequestVote.Reply)?.voteGranted == true, let peer = event.peer,
        let term = event.message?.term
      else { return Self.describeLogChange(id, event, installed) }
      return "\(id) votes for \(peer) in term \(term)"
    case .invariantViolated: return "\(event.text ?? "") (\(event.detail ?? ""))"
    default: return event.text
    }
  }

  private mutating func describeProposal(
    _ event: Trace.Event, _ id: ServerID, next: Trace.Event?
  ) -> String? {
    if event.advancesCommitIndex { return event.text.map { $0 + " and commits it" } }
    guard let index = event.index else { return event.text }
    acceptedIndices.append(index)
    if let next, next.kind == .called, next.server == id, next.index != nil,
      !next.advancesCommitIndex
    {
      return nil
    }
    defer { acceptedIndices = [] }
    return acceptedIndices.count == 1
      ? event.text
      : "\(id) accepts \(acceptedIndices.count) commands, starting at index \(acceptedIndices[0])"
  }

  private mutating func describeSnapshotTransfer(_ event: Trace.Event, _ id: ServerID) -> String? {
    guard let number = event.number, let peer = event.peer else { return nil }
    guard let message = event.message else {
      if messages[number]?.base is InstallSnapshot.Reply { snapshotTransfers.remove([id, peer]) }
      return nil
    }
    messages[number] = message
    guard let request = message.base as? InstallSnapshot,
      snapshotTransfers.insert([id, peer]).inserted
    else { return nil }
    return "\(id) sends \(peer) its snapshot up to index \(request.lastIncludedIndex)"
  }

  /// Describes the changes to a server's log and commit index, or returns nil if there are none.
  private static func describeLogChange(
    _ id: ServerID, _ event: Trace.Event, _ installed: InstallSnapshot?
  ) -> String? {
    guard let before = event.before else { return nil }
    let after = event.after ?? before
    var actions: [String] = []
    if let change = event.log, change.lastCommonIndex < before.lastIndex {
      let truncated = describeRange(change.lastCommonIndex.next, before.lastIndex)
      actions.append("truncates \(truncated)" + (event.peer.map { " to match \($0)'s log" } ?? ""))
    }
    if let installed {
      actions.append(
        "installs \(installed.leaderID)'s snapshot up to index \(installed.lastIncludedIndex)")
    }
    if let change = event.log, !change.appended.isEmpty {
      let asLeader = after.role == .leader ? " as leader of term \(after.term)" : ""
      let source = event.peer.map { " from \($0)" } ?? asLeader
      actions.append(
        "appends \(describeRange(change.lastCommonIndex.next, after.lastIndex))\(source)")
    }
    // An installed snapshot holds only committed entries, so don't report them as new commits.
    let previousCommit = max(before.commitIndex ?? 0, installed?.lastIncludedIndex ?? 0)
    if let committed = after.commitIndex, committed > previousCommit {
      actions.append("commits \(describeRange(previousCommit.next, committed))")
    }
    if let base = after.baseIndex,
      base > max(before.baseIndex ?? 0, installed?.lastIncludedIndex ?? 0)
    {
      actions.append("takes a snapshot up to index \(base)")
    }
    guard let last = actions.popLast() else { return nil }
    let separator = actions.count == 1 ? " and " : ", and "
    return "\(id) " + (actions.isEmpty ? last : actions.joined(separator: ", ") + separator + last)
  }

  private static func describeRange(_ first: LogIndex, _ last: LogIndex) -> String {
    first == last ? "index \(first)" : "indexes \(first) to \(last)"
  }

  /// Describes simultaneous blocked links, as in "partition blocks S1 ↔ S2, S1 → S3".
  private static func describeBlockedLinks(_ links: [(from: ServerID, to: ServerID)]) -> String {
    var descriptions: [String] = []
    for (offset, link) in links.enumerated() {
      let reverse = links.firstIndex { $0.from == link.to && $0.to == link.from }
      if let reverse, reverse < offset { continue }
      descriptions.append("\(link.from) \(reverse == nil ? "→" : "↔") \(link.to)")
    }
    return "partition blocks " + descriptions.joined(separator: ", ")
  }

  static func describeConditions(_ conditions: NetworkConditions) -> String {
    if conditions.dropPercent == 0, conditions.slowPercent == 0, conditions.duplicatePercent == 0 {
      return "the network becomes reliable"
    }
    return "the network becomes unreliable: \(conditions.dropPercent)% of messages dropped, "
      + "\(conditions.duplicatePercent)% duplicated, \(conditions.slowPercent)% delayed"
  }

  /// Formats a virtual time to the millisecond, as in " 1.204 s".
  package static func timestamp(_ time: Duration) -> String {
    Trace.formatTime(time.nanoseconds).rightAligned(to: 8)
  }
}

extension Trace.Event {
  fileprivate var advancesCommitIndex: Bool { after?.commitIndex ?? 0 > before?.commitIndex ?? 0 }
}

extension Trace.State {
  fileprivate var recoveryDescription: String {
    let vote = votedFor.map { "its vote for \($0)" } ?? "no vote"
    let snapshot = baseIndex.map { ", a snapshot up to index \($0)" } ?? ""
    let log = lastIndex > baseIndex ?? 0 ? ", and a log that ends at index \(lastIndex)" : ""
    return "remembering term \(term) and \(vote)\(snapshot)\(log)"
  }
}
