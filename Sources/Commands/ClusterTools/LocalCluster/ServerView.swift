internal import Grading
internal import Platform
internal import Server

/// A server's state as observed from outside.
package struct ServerView: Hashable {
  let server: Int
  /// The server's role, or else "starting", "killed", "removed", "paused", "ended" or "silent".
  let state: String
  /// Whose code the server runs, in a cluster with several answers.
  var owner: String?
  /// Nil if the server didn't respond.
  var status: ServerStatus?
  var blockedPeers: Set<Int> = []
  /// The delay of the server's outgoing messages in milliseconds.
  var delay = 0

  /// Whether the server is in its own configuration. Nil in chapters without membership changes.
  private var isMember: Bool? { status?.servers?.contains(server) }

  /// The view as JSON. Every key but "owner" is always present.
  var json: JSON {
    .object(
      [
        ("applied", JSON(status?.lastApplied)), ("commit", JSON(status?.commitIndex)),
        ("last", JSON(status?.lastIndex)), ("member", isMember.map(JSON.bool) ?? .null),
        ("server", .number(server)), ("state", .string(state)), ("term", JSON(status?.term)),
      ] + (owner.map { [("owner", .string($0))] } ?? []))
  }

  fileprivate var name: String { "S\(server)" + (owner.map { " (\($0))" } ?? "") }

  fileprivate func row(nameWidth: Int, style: TextStyle) -> String {
    let state = state.padded(to: 10)
    let styled =
      switch self.state {
      case "leader": style.success(state)
      case "follower", "candidate": state
      default: style.failure(state)
      }
    let numbers = [status?.term, status?.commitIndex, status?.lastApplied, status?.lastIndex]
      .map { ($0.map(String.init) ?? "–").rightAligned(to: 9) }.joined()
    let note = isMember == false ? "   non-voting member" : ""
    return "  " + name.padded(to: nameWidth) + styled + numbers + note
  }
}

extension [ServerView] {
  func table(style: TextStyle) -> [String] {
    let headings = ["term", "commit", "applied", "last"].map { $0.rightAligned(to: 9) }.joined()
    let width: Int = Swift.max(8, (map(\.name.displayWidth).max() ?? 0) + 2)
    return [style.dim("  " + "server".padded(to: width) + "state     " + headings)]
      + map { $0.row(nameWidth: width, style: style) }
  }
}
