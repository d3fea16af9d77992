import Contracts
import Raft
import RaftLab
import Simulator
import Testing

/// `count` servers that keep the contract of chapter 3.
func sketches(_ count: Int) -> [any RaftServer.Type] {
  Array(repeating: ModelNode.self, count: count)
}

/// Clusters of servers that keep the contract: they elect, and nothing is found.
@Suite(.concurrent) struct ClusterTests {
  @Test(arguments: 1...5)
  func `a cluster of any size elects a leader, and keeps it`(_ count: Int) throws {
    var options = ClusterOptions()
    options.isTraced = true
    let outcome = try ClusterRun(
      sketches(count), seed: 7, duration: .seconds(10), options: options
    ).outcome()
    #expect(outcome.broken == [])
    #expect(outcome.misuses == [])
    #expect(outcome.liveness.agreement != nil)
  }
}
