import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import ModelVariants

/// Tests that misusing the host is reported and doesn't hang the run.
@Suite(.concurrent) struct ClusterMisuseTests {
  private func misuses(_ kind: (some RaftServer).Type, count: Int = 3) throws -> [HostMisuse] {
    try ClusterRun(
      Array(repeating: kind, count: count), seed: 5, duration: .seconds(5)
    ).outcome().misuses
  }

  @Test func `detects a server that sends to itself`() throws {
    let found = try misuses(VariantNode<SendsToItself>.self)
    #expect(found.first?.kind == .sentToItself)
    #expect(found.first?.summary.hasSuffix("sent a message to itself.") == true)
  }

  @Test func `detects a message to a server that isn't a peer`() throws {
    let found = try misuses(VariantNode<SendsToNonPeer>.self)
    #expect(found.first?.kind == .sentToNonPeer(9))
  }

  @Test func `a leader that floods heartbeats is stopped`() throws {
    let found = try misuses(VariantNode<FloodsHeartbeats>.self)
    #expect(found.first?.kind == .flood(count: 2_000))
  }

  @Test(arguments: [1, 3])
  func `a server that floods elections is stopped`(_ count: Int) throws {
    let found = try misuses(VariantNode<FloodsElections>.self, count: count)
    // A single server wins immediately, so it never starts another election.
    #expect(found.first?.kind == (count == 1 ? nil : .flood(count: 2_000)))
  }
}
