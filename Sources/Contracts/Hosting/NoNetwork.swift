package import Raft

/// A network where every server is unreachable, for steps that don't send messages.
package struct NoNetwork: Network {
  package init() {}

  package func send<R: Request>(_ request: R, to peer: ServerID) async throws -> R.Reply {
    try Task.checkCancellation()
    throw RPCTimeout(peer)
  }
}
