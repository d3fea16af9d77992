// Your own tests for chapter 2 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=2 swift test --filter Experiments`.

import Contracts
import Raft
import SimulatedTesting
import Testing

@testable import Chapter02

@Suite(.simulated) struct Experiments {
  @Test(.seeds(1...20))
  func `no interleaving loses an increment`() async {
    let counter = State.make()

    await withDiscardingTaskGroup { group in
      for _ in 1...5 { group.addTask { _ = await counter.increment(pausing: TestPause()) } }
    }

    let value = await counter.value
    #expect(value == 5)
  }
}
