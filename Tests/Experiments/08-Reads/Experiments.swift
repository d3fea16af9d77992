// Your own tests for chapter 8 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=8 swift test --filter Experiments`.

import ClusterTesting
import Contracts
import Raft
import Testing

@testable import Chapter08

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...5))
  func `every server can serve a read after random faults`() async throws {
    let cluster = try TestCluster(State.self)
    try await cluster.submit("put x 1", to: cluster.waitForLeader())

    cluster.injectRandomFaults(for: .seconds(2))
    try await cluster.run(for: .seconds(5))

    for id in cluster.servers {
      let outcome = try await cluster.submit("get x", to: id)
      #expect(outcome == .applied(.value("1")))
    }
  }
}
