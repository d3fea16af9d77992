// Your own tests for chapter 7 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=7 swift test --filter Experiments`.

import ClusterTesting
import Contracts
import Raft
import Testing

@testable import Chapter07

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...5))
  func `a session outlives its leader`() async throws {
    let cluster = try TestCluster(stateMachine: State.Machine.self)
    let client = State.make(on: cluster)
    _ = await client.execute(.put(key: "x", value: "1"))

    cluster.crash(try await cluster.waitForLeader())

    let response = await client.execute(.get(key: "x"))
    #expect(response == .value("1"))
  }
}
