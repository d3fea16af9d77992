public import Raft

/// One move in a puzzle of step 4.12, where you decide what happens to three servers.
///
/// The servers are 1, 2 and 3. No timer fires, and no message arrives, unless a move says so.
public enum PuzzleMove: Hashable, Sendable {
  /// The server starts an election in a term that's new to both, and asks only that peer to vote.
  case elect(ServerID, asking: ServerID)
  /// If the server believes that it's the leader, it appends a client's command, and sends nothing.
  case write(to: ServerID)
  /// A leader and one peer exchange `AppendEntries` and replies until nothing more changes.
  case replicate(from: ServerID, to: ServerID)
}
