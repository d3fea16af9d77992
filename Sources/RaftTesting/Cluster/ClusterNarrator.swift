internal import Grading
internal import Platform
internal import Raft
internal import Simulator
public import Tracing

/// A run as a person would tell it: who stood, who voted for whom, who led, what became of
/// commands, and what went wrong.
///
/// Made of a run's events and of nothing else, so it is the same wherever the run is the same.
public struct ClusterNarrator {
  /// The cuts of this moment, and the indices of its commands: they share a line.
  private var blockedLinks: [(from: ServerID, to: ServerID)] = []
  private var acceptedIndices: [LogIndex] = []
  private var startedServers: Set<ServerID> = []
  private var messages: [Int: Trace.Message] = [:]
  /// Leaders and their peers, while a snapshot is sent again and again. Only the first gets a line.
  private var snapshotTransfers: Set<[ServerID]> = []
  private var received = ReceivedSnapshots()

  /// One line per thing worth telling, in order, at most `width` columns wide.
  public static func lines(_ events: [Trace.Event], width: Int = 100) -> [String] {
    var (story, events) = (ClusterNarrator(), events)
    // A server steps down first, and then it votes or appends.
    for index in events.indices.dropFirst()
    where events[index].kind == .role && events[index - 1].kind == .called {
      events.swapAt(index - 1, index)
    }
    return events.indices.flatMap { index -> [String] in
      guard let text = story.describe(events[index], before: events[(index + 1)...]) else {
        return []
      }
      let head = timestamp(.nanoseconds(events[index].time)) + "  "
      let lines = TextStyle(width: width, usesColor: false).wrapped(text, indent: head.count)
      return [head + lines[0].dropFirst(head.count)] + lines.dropFirst()
    }
  }

  /// Nil for what a story leaves out, or tells together with one of the later events.
  private mutating func describe(
    _ event: Trace.Event, before later: ArraySlice<Trace.Event>
  ) -> String? {
    let installed = received.process(event)
    let atOnce = later.lazy.prefix { $0.time == event.time }
    let isCutNext = atOnce.first?.kind == .cut
    guard let id = event.server else {
      // A partition opens every way first: the next line says what it cuts.
      return event.kind == .healed && !isCutNext ? "every way is open" : event.sentence
    }
    let isFirst = [.started, .crashed].contains(event.kind) && startedServers.insert(id).inserted
    switch event.kind {
    case .started:
      return isFirst ? nil : event.after.map { "\(id) starts again, \($0.recoveryDescription)" }
    case .crashed: return event.word == nil ? "\(id) crashes" : "\(id) loses its power"
    case .paused: return "\(id) stands still"
    case .resumed: return "\(id) goes on"
    case .consumerBlocked: return "the consumer of \(id)'s commits stops reading"
    case .consumerUnblocked: return "the consumer of \(id)'s commits reads again"
    case .cut:
      blockedLinks.append((id, event.peer ?? id))
      if isCutNext { return nil }
      defer { blockedLinks = [] }
      return Self.describeBlockedLinks(blockedLinks)
    case .sent, .delivered: return describeSnapshotTransfer(event, id)
    case .submitted:
      // The line of a refusal is enough.
      let isRefused = atOnce.contains { $0.word == "refused" && $0.number == event.number }
      return isRefused ? nil : "\(id) is handed “\(event.command ?? "")”"
    case .called where event.command != nil:
      let silent: [Trace.Kind] = [.saved, .timerSet, .timerFired, .timerElapsed, .sent]
      return describeProposal(event, id, next: atOnce.first { !silent.contains($0.kind) })
    case .called, .changed:
      guard (event.message?.base as? RequestVote.Reply)?.voteGranted == true, let peer = event.peer,
        let term = event.message?.term
      else { return Self.describeLogChange(id, event, installed) }
      return "\(id) votes for \(peer) in term \(term)"
    case .broken: return "\(event.sentence ?? "") (\(event.word ?? ""))"
    default: return event.sentence
    }
  }

  private mutating func describeProposal(_ event: Trace.Event, _ id: ServerID, next: Trace.Event?)
    -> String?
  {
    if event.advancesCommitIndex { return event.sentence.map { $0 + ", and commits it" } }
    guard let index = event.index else { return event.sentence }
    acceptedIndices.append(index)
    if let next, next.kind == .called, next.server == id, next.index != nil,
      !next.advancesCommitIndex
    {
      return nil
    }
    defer { acceptedIndices = [] }
    return acceptedIndices.count == 1
      ? event.sentence
      : "\(id) takes \(acceptedIndices.count) commands, from index \(acceptedIndices[0]) on"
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
    return "\(id) sends \(peer) its snapshot up to \(request.lastIncludedIndex)"
  }

  /// How a server's log and its commitIndex have changed; nil where they have not.
  private static func describeLogChange(
    _ id: ServerID, _ event: Trace.Event, _ installed: InstallSnapshot?
  ) -> String? {
    guard let before = event.before else { return nil }
    let after = event.after ?? before
    var deeds: [String] = []
    if let change = event.log, change.kept < before.lastIndex {
      let dropped = range(change.kept.next, before.lastIndex)
      deeds.append("drops \(dropped)" + (event.peer.map { ", unlike \($0)'s log" } ?? ""))
    }
    if let installed {
      deeds.append("installs \(installed.leaderID)'s snapshot up to \(installed.lastIncludedIndex)")
    }
    if let change = event.log, !change.appended.isEmpty {
      let own = after.role == .leader ? " as leader of term \(after.term)" : ""
      let source = event.peer.map { " from \($0)" } ?? own
      deeds.append("appends \(range(change.kept.next, after.lastIndex))\(source)")
    }
    // What is in the leader's snapshot was committed before.
    let known = max(before.commitIndex ?? 0, installed?.lastIncludedIndex ?? 0)
    if let committed = after.commitIndex, committed > known {
      deeds.append("commits \(range(known.next, committed))")
    }
    if let base = after.baseIndex,
      base > max(before.baseIndex ?? 0, installed?.lastIncludedIndex ?? 0)
    {
      deeds.append("puts everything up to \(base) into a snapshot")
    }
    guard let last = deeds.popLast() else { return nil }
    return "\(id) " + (deeds.isEmpty ? last : deeds.joined(separator: ", ") + ", and " + last)
  }

  private static func range(_ first: LogIndex, _ last: LogIndex) -> String {
    first == last ? "index \(first)" : "indices \(first) to \(last)"
  }

  /// Cuts of one moment, in one line: "cut: S1 ↔ S2, S1 → S3".
  private static func describeBlockedLinks(_ cuts: [(from: ServerID, to: ServerID)]) -> String {
    var ways: [String] = []
    for (offset, cut) in cuts.enumerated() {
      let isBack = cuts.firstIndex { $0.from == cut.to && $0.to == cut.from }
      if let isBack, isBack < offset { continue }
      ways.append("\(cut.from) \(isBack == nil ? "→" : "↔") \(cut.to)")
    }
    return "cut: " + ways.joined(separator: ", ")
  }

  static func describeConditions(_ conditions: NetworkConditions) -> String {
    if conditions.dropPercent == 0, conditions.slowPercent == 0, conditions.duplicatePercent == 0 {
      return "the network is calm"
    }
    return "the network is rough: of 100 messages \(conditions.dropPercent) are lost, "
      + "\(conditions.duplicatePercent) arrive twice, \(conditions.slowPercent) are slow"
  }

  /// A virtual time to the millisecond: " 1.204 s".
  static func timestamp(_ time: Duration) -> String {
    let (seconds, rest) = (time.nanoseconds / 1_000_000).quotientAndRemainder(dividingBy: 1_000)
    return "\(seconds).\(String(1_000 + rest).dropFirst()) s".rightAligned(to: 8)
  }
}

extension Trace.Event {
  fileprivate var advancesCommitIndex: Bool { after?.commitIndex ?? 0 > before?.commitIndex ?? 0 }
}

extension Trace.State {
  fileprivate var recoveryDescription: String {
    let vote = votedFor.map { "its vote for \($0)" } ?? "no vote"
    let snapshot = baseIndex.map { ", a snapshot up to \($0)" } ?? ""
    let log = lastIndex > baseIndex ?? 0 ? ", and a log that ends at \(lastIndex)" : ""
    return "remembering term \(term) and \(vote)\(snapshot)\(log)"
  }
}
