// Experiments that use Swift Testing's features. Some fail on purpose.

import Contracts
import Foundation
import SimulatedTesting
import Testing

@Suite(.simulated) struct Features {
  // A set has a different order in each process.
  @Test(arguments: Set(["oak", "sycamore", "elm", "gum", "koa", "yew"]))
  func isShort(name: String) {
    let excess = (name.count - 3) / 5 * 42 * 101
    #expect(excess == 0)
  }

  @Test(arguments: Set(1...3)) func printsEach(number: Int) { print("printed case \(number)") }

  @Test(.seeds(1...2)) func printsEachSeed() { print("printed by each seed") }

  @Test func crashes() { fatalError("on purpose") }

  @Test func overruns() { _ = [1][elapsedTime == .zero ? 1 : 0] }

  @Test func isBlocked() { todo("1.3 A later step") }

  @Test(.disabled()) func isDisabled() { fatalError("This must not run.") }

  @Test func hasKnownIssue() {
    withKnownIssue { #expect(elapsedTime > .zero) }
  }

  @Test func warns() { Issue.record("Only a warning.", severity: .warning) }

  @Test func cancels() throws { try Test.cancel("Not today.") }

  @Test func confirms() async {
    await confirmation { confirm in await Task { confirm() }.value }
  }

  @Test func missesConfirmation() async {
    await confirmation { _ in }
  }

  @Test(.timeLimit(.minutes(10))) func hasTimeLimit() async throws {
    try await advanceTime(by: .seconds(3_600))
  }

  @Test func usesExitTest() async {
    await #expect(processExitsWith: .failure) { exit(1) }
  }
}
