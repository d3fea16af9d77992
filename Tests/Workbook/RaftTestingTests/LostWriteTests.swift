import Contracts
import Foundation
import Grading
import GradingSupport
import Raft
import RaftTesting
import Simulator
import Testing

/// Tests the run that opens chapter 5, in which an acknowledged write is lost.
@Suite(.concurrent) struct LostWriteTests {
  /// Narrates a run in which two of three servers store a write, and then one of the two loses
  /// power.
  private func narration(persisting: Bool) throws -> [String] {
    var options = ClusterOptions()
    options.persistsBeforeSending = persisting
    options.checksInvariants = false
    options.isTraced = true
    let plan = FaultPlan([
      (.milliseconds(300), .isolate(1)),
      (.milliseconds(400), .command(KeyValue.Operation.put(key: "x", value: "1").command)),
      (.milliseconds(500), .crash(3)),
      (.milliseconds(500), .powerFailure(2)),
      (.milliseconds(520), .heal),
      (.milliseconds(600), .restart(2)),
      (.milliseconds(1_200), .command(KeyValue.Operation.get(key: "x").command)),
    ])
    let run = ClusterRun(
      Array(repeating: ModelNode.self, count: 3), seed: 1, plan: plan,
      duration: .seconds(2), options: options)
    return ClusterNarrator.lines(try run.outcome().events)
  }

  @Test func `the chapter's opening example matches a run without persistence`() throws {
    let path = StepLauncher.root.appendingPathComponent("Chapters/05-Disks/README.md")
    let text = try String(contentsOf: path, encoding: .utf8)
    let opening = text.components(separatedBy: "```")[1].split(separator: "\n").map(String.init)
    #expect(opening.count == 10)
    #expect(try narration(persisting: false).filter(opening.contains) == opening)
  }

  @Test func `servers that persist their state keep the write`() throws {
    #expect(try narration(persisting: true).contains { $0.hasSuffix("responds to “get x”: “1”") })
  }
}
