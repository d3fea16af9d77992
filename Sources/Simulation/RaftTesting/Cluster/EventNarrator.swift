internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// Adds a cluster's events to the transcript of the run that a learner is debugging.
///
/// Unlike `ClusterNarrator`, it includes every message, since any of them can lead to a `print`.
final class EventNarrator {
  private var messages: [Int: String] = [:]

  func narrate(_ event: Trace.Event) {
    guard var text = describe(event) else { return }
    let lane = event.server?.description ?? "network"
    if text.hasPrefix("\(lane) ") { text.removeFirst(lane.count + 1) }
    RunLog.narrate(lane, text)
  }

  private func describe(_ event: Trace.Event) -> String? {
    if let message = event.message, event.kind == .sent, let number = event.number {
      let count = message.entryCount ?? 0
      let omitted = count - ((message.base as? AppendEntries)?.entries.count ?? 0)
      messages[number] =
        AnyMessage(message.base).shortDescription + (omitted > 0 ? ", plus \(omitted) entries" : "")
    }
    let message = event.number.flatMap { messages[$0] } ?? "a message"
    let peer = event.peer?.description ?? "a peer"
    switch event.kind {
    case .sent: return "\(event.inReplyTo == nil ? "sends" : "replies") to \(peer): \(message)"
    case .delivered: return "receives from \(peer): \(message)"
    case .lost: return "never receives from \(peer): \(message)"
    case .unreachable: return "times out waiting for \(peer)'s reply to \(message)"
    case .timerExpired: return "\(event.timer == .election ? "election" : "heartbeat") timer fires"
    case .started:
      return event.after.map { "starts in term \($0.term), with last index \($0.lastIndex)" }
    case .crashed: return event.detail == nil ? "crashes" : "loses power"
    case .paused: return "pauses"
    case .resumed: return "resumes"
    case .cut: return "can no longer reach \(peer)"
    case .healed: return "heals"
    case .submitted: return "receives “\(event.command ?? "")” from a client"
    case .called, .changed: return event.text ?? Self.describeChanges(in: event)
    default: return event.text
    }
  }

  private static func describeChanges(in event: Trace.Event) -> String? {
    guard let before = event.before, let after = event.after else { return nil }
    func change<Value: Equatable>(_ name: String, _ field: (Trace.State) -> Value?) -> String? {
      guard field(before) != field(after) else { return nil }
      return "\(name) \(field(after).map { "\($0)" } ?? "nil")"
    }
    let changes = [
      change("term", \.term), change("votedFor", \.votedFor), change("last index", \.lastIndex),
      change("commitIndex", \.commitIndex), change("lastApplied", \.lastApplied),
      change("snapshot index", \.baseIndex),
    ].compactMap(\.self)
    return changes.isEmpty ? nil : "now has " + changes.joined(separator: ", ")
  }
}
