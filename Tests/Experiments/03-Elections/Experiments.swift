// Your own tests for chapter 3 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=3 swift test --filter Experiments`.

import ClusterTesting
import Contracts
import Raft
import Testing

@testable import Chapter03

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...5))
  func `a crashed leader is replaced in a higher term`() async throws {
    let cluster = try TestCluster(State.self)
    let oldLeader = try await cluster.waitForLeader()
    let oldTerm = try #require(cluster.report(of: oldLeader)?.currentTerm)

    cluster.crash(oldLeader)
    let newLeader = try await cluster.waitForLeader()

    let newTerm = try #require(cluster.report(of: newLeader)?.currentTerm)
    #expect(newTerm > oldTerm)
  }
}
