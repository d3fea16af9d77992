// You can ignore this file. It lets a State.swift from an earlier release compile beside today's
// provided files, and it has no effect on a current one.

import Contracts
import Raft

/// The current names, for members that a legacy file declares.
extension ReplicationChapter {
  func makeRequestVote() -> RequestVote { withState { $0.requestForVotes() } }
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    withState { $0.takeEntries(of: request) }
  }
}

/// Fallbacks, which the calls above resolve to if `State` doesn't have the member.
extension ServerContract {
  fileprivate func requestForVotes() -> RequestVote { missing() }
  fileprivate func takeEntries(of request: AppendEntries) -> AppendEntries.Reply { missing() }

  fileprivate func withState<T: Sendable>(_ body: (isolated State) throws -> T) rethrows -> T {
    try (self as! State).assumeIsolated(body)
  }

  fileprivate func missing(_ member: String = #function) -> Never {
    fatalError("State doesn't declare \(member), under either its current or its earlier name.")
  }
}
