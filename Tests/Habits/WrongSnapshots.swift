import Contracts
import Raft
import RaftLab
import Simulator

// Servers that are wrong about snapshots.

/// Takes its whole log out, with what is not committed yet.
struct PutsItsWholeLogIntoASnapshot: Habit {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
  func afterRule(on server: inout ModelServer, since before: ServerReport) {
    guard server.log.baseIndex > 3 else { return }
    server.log = Log([], after: server.log.lastIndex, of: server.log.lastTerm)
  }
}

/// Keeps its entries behind a snapshot, whatever stood before them.
struct KeepsWhatASnapshotReplaces: Habit {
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
struct LeavesSnapshots: Habit {
  func takesSnapshot(_ server: ModelServer) -> Bool { true }
  func receive(
    _ request: InstallSnapshot, on server: inout ModelServer
  ) -> InstallSnapshot.Reply {
    server.observe(request.term)
    return InstallSnapshot.Reply(term: server.term)
  }
}
