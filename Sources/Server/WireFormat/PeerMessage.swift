internal import Raft

/// A message between two servers.
///
/// The server that opens a connection sends requests on it, and the other server replies. Each pair
/// of servers therefore has two connections.
enum PeerMessage: Hashable {
  /// The first message on a connection, which names the sender and the intended receiver. It's sent
  /// again, without a reply, whenever the sender learns of another folder.
  case hello(Hello)
  /// Answers a hello. Requests may follow, unless the two servers' folder IDs conflict.
  case welcome(FolderIDs)
  /// Explains why the connection is about to be closed.
  case rejection(String)
  /// A Raft request or reply. A reply carries the same ID as its request.
  case raft(requestID: Int, AnyMessage)
}

/// The handshake that opens a connection.
struct Hello: Hashable {
  /// The protocol version, which must match on both sides.
  var version: Int = FormatVersion.original.protocolVersion
  let from: ServerID
  let to: ServerID
  /// The size of the cluster according to the sender.
  let serverCount: Int
  var folderIDs: FolderIDs = FolderIDs()
}
