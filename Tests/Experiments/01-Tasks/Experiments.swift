// Your own tests for chapter 1 go in this folder. Chapters/Testing.md explains how to write them.
// Run them with `CHAPTER=1 swift test --filter Experiments`.

import Contracts
import Raft
import SimulatedTesting
import Testing

@testable import Chapter01

@Suite(.simulated) struct Experiments {
  @Test
  func `a missing file stops the reads`() async throws {
    let state = try State.make(readSeconds: ["a": 1, "c": 5])

    let contents = try? await state.readSequentially(["a", "b", "c"])

    #expect(contents == nil)
    #expect(elapsedTime == .seconds(1))
  }
}
