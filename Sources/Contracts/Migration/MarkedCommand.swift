package import Raft

/// A command that the translation of a release 0.2 log contains.
///
/// Redis and HTTP clients can't produce one, but the console's `submit` passes on any text.
package enum MarkedCommand {
  /// "once 3 8 +8 put x 1", which doesn't make its session the most recently used.
  case once(SessionCommand)
  /// "register 8 done", which opens a session that already has a response to command 8.
  case register(SessionRow.Row)

  package init?(_ command: Command) {
    let isOnce = command.text.hasPrefix("once ")
    guard isOnce || command.text.hasPrefix("register ") else { return nil }
    let words = command.text.utf8.split(separator: 0x20, maxSplits: isOnce ? 3 : 2)
    if isOnce {
      guard words.last?.first == UInt8(ascii: "+"),
        case .command(let once)? = ClientRequest(command)
      else { return nil }
      self = .once(once)
    } else {
      guard words.count == 3, let sequenceNumber = Int(Substring(words[1])),
        let response = KeyValue.Response(text: String(Substring(words[2])))
      else { return nil }
      self = .register((sequenceNumber, response))
    }
  }
}
