// Your own tests for chapter 4 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=4 swift test --filter Experiments`.

import ClusterTesting
import Contracts
import Raft
import Testing

@testable import Chapter04

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...5))
  func `a write survives random faults`() async throws {
    let cluster = try TestCluster(State.self)
    try await cluster.submit("put x 1", to: cluster.waitForLeader())

    cluster.injectRandomFaults(for: .seconds(2))
    try await cluster.run(for: .seconds(5))

    let outcome = try await cluster.submit("get x", to: cluster.waitForLeader())
    #expect(outcome == .applied(.value("1")))
  }
}
