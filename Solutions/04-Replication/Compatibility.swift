// You can ignore this file. It lets a State.swift from an earlier release compile beside today's
// provided files, and it has no effect on a current one.

import Contracts
import Raft

/// Shadows the protocol in Contracts, so that a legacy `State` adopts it without being edited.
protocol ReplicationChapter: Contracts.ReplicationChapter {
  func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T
}

extension State {
  func onState<T>(_ body: (isolated State) throws -> T) rethrows -> T { try body(self) }
}

/// The current names, for members that a legacy file declares.
extension ReplicationChapter {
  func makeRequestVote() -> RequestVote { onState { $0.requestForVotes() } }
  func appendEntries(from request: AppendEntries) -> AppendEntries.Reply {
    onState { $0.takeEntries(of: request) }
  }
}

/// Fallbacks, which the calls above resolve to if `State` doesn't have the member.
extension ServerContract {
  fileprivate func requestForVotes() -> RequestVote { missing() }
  fileprivate func takeEntries(of request: AppendEntries) -> AppendEntries.Reply { missing() }

  fileprivate func missing(_ member: String = #function) -> Never {
    fatalError("State doesn't declare \(member), under either its current or its earlier name.")
  }
}
