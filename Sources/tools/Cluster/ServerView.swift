internal import Commands
internal import Lab

/// What is to be seen of a server from outside.
struct ServerView: Hashable, Sendable, Encodable {
  let server: Int
  /// "leader", "follower", "candidate"; or "killed", "paused", "ended", "silent".
  let state: String
  var term: Int?
  var commit: Int?
  var applied: Int?
  var last: Int?
  /// Whether it is in its own list of the cluster's servers; nil where these do not change.
  var isMember: Bool?

  private enum Key: String, CodingKey {
    case server, state, term, commit, applied, last
    case isMember = "member"
  }

  /// Every key is there in every entry.
  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: Key.self)
    try container.encode(server, forKey: .server)
    try container.encode(state, forKey: .state)
    try container.encode(term, forKey: .term)
    try container.encode(commit, forKey: .commit)
    try container.encode(applied, forKey: .applied)
    try container.encode(last, forKey: .last)
    try container.encode(isMember, forKey: .isMember)
  }
}

extension ServerView {
  init(_ status: NodeStatus) {
    self.init(
      server: status.server, state: status.role, term: status.term, commit: status.commitIndex,
      applied: status.lastApplied, last: status.lastIndex,
      isMember: status.servers?.contains(status.server))
  }

  fileprivate func row(style: Style) -> String {
    let state = state.padded(to: 10)
    let painted =
      switch self.state {
      case "leader": style.good(state)
      case "follower", "candidate": state
      default: style.bad(state)
      }
    let numbers = [term, commit, applied, last]
      .map { ($0.map(String.init) ?? "–").rightAligned(to: 9) }.joined()
    let note = isMember == false ? "   gets the log, and has no vote" : ""
    return "  " + "S\(server)".padded(to: 8) + painted + numbers + note
  }
}

extension [ServerView] {
  /// The servers side by side.
  func table(style: Style) -> [String] {
    let heads = ["term", "commit", "applied", "last"].map { $0.rightAligned(to: 9) }.joined()
    return [style.quiet("  server  state     " + heads)] + map { $0.row(style: style) }
  }
}
