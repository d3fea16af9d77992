import Contracts
import Raft
import RaftTesting
import Simulator

// Servers that are wrong about snapshots.

/// Takes its whole log out, with what is not committed yet.
struct CompactsUncommittedEntries: ModelVariant {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
  func afterHandler(on server: inout ModelServer, since before: ServerReport) {
    guard server.log.baseIndex > 3 else { return }
    server.log = Log([], after: server.log.lastIndex, of: server.log.lastTerm)
  }
}

/// Keeps its entries behind a snapshot, whatever stood before them.
struct KeepsConflictingSuffix: ModelVariant {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
  func receive(
    _ request: InstallSnapshot, on server: inout ModelServer
  ) -> InstallSnapshot.Reply {
    let before = server.log
    let reply = server.receive(request)
    if server.log.isEmpty {
      server.log.append(contentsOf: before.suffix(from: server.log.lastIndex.next))
    }
    return reply
  }
}

/// Says that it has a snapshot, and leaves it.
struct IgnoresSnapshots: ModelVariant {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
  func receive(
    _ request: InstallSnapshot, on server: inout ModelServer
  ) -> InstallSnapshot.Reply {
    server.observe(request.term)
    return InstallSnapshot.Reply(term: server.term)
  }
}
