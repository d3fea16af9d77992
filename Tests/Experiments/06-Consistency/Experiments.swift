// Your own tests for chapter 6 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=6 swift test --filter Experiments`.

import Contracts
import Raft
import SimulatedTesting
import Testing

@testable import Chapter06

@Suite(.simulated) struct Experiments {
  @Test(arguments: [1, 2])
  func `concurrent writes can take effect in either order`(winner: Int) throws {
    let history: [ClientOperation] = [
      .put("x", 1, client: 1, during: 1...3),
      .put("x", 2, client: 2, during: 2...4),
      .get("x", sees: winner, client: 3, during: 5...6),
    ]

    let order = try State(searchBudget: 1_000).linearization(of: history)

    #expect(order != nil)
  }
}
