// Your own tests for chapter 10 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=10 swift test --filter Experiments`.

import ClusterTesting
import Contracts
import Raft
import Testing

@testable import Chapter10

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...5))
  func `a follower that rejoins does not depose the leader`() async throws {
    let cluster = try TestCluster(State.self)
    let leader = try await cluster.waitForLeader()

    cluster.partition([cluster.servers(except: leader)[0]])
    try await cluster.run(for: .seconds(2))
    cluster.heal()
    try await cluster.run(for: .seconds(2))

    #expect(cluster.leader == leader)
  }
}
