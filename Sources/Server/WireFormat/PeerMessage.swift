internal import Raft

/// What servers say to each other over a connection.
///
/// The server that opened the connection asks, and the other one answers: between two servers there
/// are two connections, one for the questions of each.
enum PeerMessage: Hashable {
  /// The first message of a connection: which server asks, and which it expects at the other end.
  case hello(Hello)
  /// The answer to a hello: this is the expected server, and requests may follow.
  case welcome
  /// The other answer to a hello: it is another server, or something else is wrong, in a sentence.
  /// The connection closes.
  case rejection(String)
  /// A request, under a number that its reply comes back with, or that reply.
  case raft(number: Int, AnyMessage)
}

/// The introduction that opens a connection.
struct Hello: Hashable {
  /// The protocol that this program speaks. Both must speak the same.
  static let version = 3

  var version = Hello.version
  let from: ServerID
  let to: ServerID
  /// How many servers the asking one believes the cluster to have.
  let serverCount: Int
}
