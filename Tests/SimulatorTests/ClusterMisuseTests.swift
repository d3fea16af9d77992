import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import ModelVariants

/// What a server must not do to its host becomes a finding, and the run comes to its end.
@Suite(.concurrent) struct ClusterMisuseTests {
  private func misuses(_ kind: (some RaftServer).Type, count: Int = 3) throws -> [HostMisuse] {
    try ClusterRun(
      Array(repeating: kind, count: count), seed: 5, duration: .seconds(5)
    ).outcome().misuses
  }

  @Test func `a message to oneself`() throws {
    let found = try misuses(VariantNode<SendsToItself>.self)
    #expect(found.first?.kind == .sentToItself)
    #expect(found.first?.summary.hasSuffix("sent a message to itself.") == true)
  }

  @Test func `a message to a stranger`() throws {
    let found = try misuses(VariantNode<SendsToNonPeer>.self)
    #expect(found.first?.kind == .sentToNonPeer(9))
  }

  @Test func `a leader that sends without a pause is stopped`() throws {
    let found = try misuses(VariantNode<FloodsHeartbeats>.self)
    #expect(found.first?.kind == .flood(count: 2_000))
  }

  @Test(arguments: [1, 3])
  func `a server that stands without a pause is stopped`(_ count: Int) throws {
    let found = try misuses(VariantNode<FloodsElections>.self, count: count)
    // Alone, it wins at once and stands no more.
    #expect(found.first?.kind == (count == 1 ? nil : .flood(count: 2_000)))
  }
}
