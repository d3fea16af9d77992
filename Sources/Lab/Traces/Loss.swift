/// Why a message did not arrive, or came too late.
public enum Loss: String, Hashable, Sendable {
  /// The network dropped it, or had no room for it.
  case dropped
  /// The way was cut.
  case cut
  /// Its receiver was down, or could not be reached.
  case down
  /// A reply to a conversation that has ended: answered before, given up, or lost in a crash.
  case unawaited
  /// It was addressed to its sender, or to a server that is not a peer.
  case misaddressed
}
