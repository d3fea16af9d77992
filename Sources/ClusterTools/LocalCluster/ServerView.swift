internal import Grading
internal import Platform
internal import Server

/// What is to be seen of a server from outside.
package struct ServerView: Hashable {
  let server: Int
  /// "leader", "follower", "candidate"; or "killed", "paused", "ended", "silent".
  let state: String
  /// What it reports, where it answers.
  var status: NodeStatus?
  /// The servers that it is cut off from.
  var blockedPeers: Set<Int> = []
  /// By how many milliseconds what it sends is delayed.
  var delay = 0

  /// Whether it is in its own list of the cluster's servers; nil where these do not change.
  private var isMember: Bool? { status?.servers?.contains(server) }

  /// Its row for a program. Every key is there in every row.
  var json: JSON {
    .object([
      ("applied", JSON(status?.lastApplied)), ("commit", JSON(status?.commitIndex)),
      ("last", JSON(status?.lastIndex)), ("member", isMember.map(JSON.bool) ?? .null),
      ("server", .number(server)), ("state", .string(state)), ("term", JSON(status?.term)),
    ])
  }

  fileprivate func row(style: TextStyle) -> String {
    let state = state.padded(to: 10)
    let painted =
      switch self.state {
      case "leader": style.success(state)
      case "follower", "candidate": state
      default: style.failure(state)
      }
    let numbers = [status?.term, status?.commitIndex, status?.lastApplied, status?.lastIndex]
      .map { ($0.map(String.init) ?? "–").rightAligned(to: 9) }.joined()
    let note = isMember == false ? "   gets the log, and has no vote" : ""
    return "  " + "S\(server)".padded(to: 8) + painted + numbers + note
  }
}

extension [ServerView] {
  /// The servers side by side.
  func table(style: TextStyle) -> [String] {
    let heads = ["term", "commit", "applied", "last"].map { $0.rightAligned(to: 9) }.joined()
    return [style.dim("  server  state     " + heads)] + map { $0.row(style: style) }
  }
}
