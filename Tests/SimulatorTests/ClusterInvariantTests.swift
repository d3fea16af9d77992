import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import ModelVariants

/// Clusters of one kind of server, over several seeds, with faults.
private func violations(
  by kind: (some RaftServer).Type, _ count: Int, saving: Bool = true, seeds: Range<UInt64> = 0..<40
) throws -> [InvariantViolation] {
  var options = ClusterOptions()
  options.conditions = .unreliable
  options.persistsBeforeSending = saving
  options.stopsAtFirstFailure = false
  return try seeds.flatMap { seed in
    try ClusterRun(
      Array(repeating: kind, count: count), seed: seed,
      plan: .seeded(seed, servers: count, until: .seconds(4)), duration: .seconds(5),
      options: options
    ).outcome().violations
  }
}

/// Each invariant falls to a server that breaks it, and to no server that keeps the contract.
@Suite(.concurrent) struct ClusterInvariantTests {
  @Test(arguments: 1...5)
  func `nothing is found where nothing is wrong`(_ count: Int) throws {
    #expect(try violations(by: ModelNode.self, count, seeds: 0..<60) == [])
  }

  @Test func `a log does not disturb what elections need`() throws {
    #expect(try violations(by: ModelNode.self, 3, seeds: 0..<20) == [])
  }

  @Test func `a server that votes twice`() throws {
    let broken = try violations(by: VariantNode<VotesTwice>.self, 5)
    #expect(Set(broken.map(\.number)).isSuperset(of: [1, 7, 11]))
    #expect(broken.contains { $0.summary.contains(" both lead term ") })
    #expect(broken.contains { $0.summary.contains(" voted twice in term ") })
    #expect(broken.contains { $0.summary.contains(", and had voted for ") })
  }

  @Test func `a server that grants a vote and does not note it`() throws {
    let broken = try violations(by: VariantNode<ForgetsItsVote>.self, 5)
    #expect(Set(broken.map(\.number)).isSuperset(of: [7, 10]))
    #expect(broken.contains { $0.summary.contains("its disk did not know") })
  }

  @Test func `a server that leads with half of the votes`() throws {
    let broken = try violations(by: VariantNode<WinsWithHalf>.self, 4)
    #expect(
      broken.contains {
        $0.number == 1 && $0.summary.contains("with the votes of 2 of 4 servers: 3 are a majority")
      })
  }

  @Test func `half of an odd number is a majority, so nothing is wrong there`() throws {
    #expect(try violations(by: VariantNode<WinsWithHalf>.self, 5) == [])
  }

  @Test func `a server whose term falls`() throws {
    let broken = try violations(by: VariantNode<AdoptsLowerTerm>.self, 3)
    #expect(broken.contains { $0.number == 6 && $0.summary.contains(" back to term ") })
  }

  @Test func `a server that forgets its term at a restart`() throws {
    let broken = try violations(by: VariantNode<IgnoresTheDisk>.self, 3)
    #expect(Set(broken.map(\.number)).isSuperset(of: [6, 7]))
  }

  @Test func `a candidate that sends heartbeats`() throws {
    let broken = try violations(by: VariantNode<SendsHeartbeatsAsCandidate>.self, 3)
    #expect(broken.contains { $0.number == 12 && $0.summary.contains("which it did not lead") })
  }

  @Test func `a message of a term that its sender has not reached`() throws {
    let broken = try violations(by: VariantNode<RequestsVotesInHigherTerm>.self, 3)
    #expect(broken.contains { $0.number == 12 && $0.summary.contains("and was in term") })
  }

  @Test func `a request in another's name`() throws {
    let asking = try violations(by: VariantNode<SendsWrongCandidateID>.self, 3)
    #expect(asking.contains { $0.number == 12 && $0.summary.contains("in the name of") })
    let leading = try violations(by: VariantNode<SendsWrongLeaderID>.self, 3)
    #expect(leading.contains { $0.number == 12 && $0.summary.contains("in the name of") })
  }

  @Test func `a message that changes something each time it comes`() throws {
    let broken = try violations(by: VariantNode<RaisesItsTermWhenAsked>.self, 3)
    #expect(broken.contains { $0.number == 13 })
  }

  @Test func `a vote granted in a term long over`() throws {
    let broken = try violations(by: VariantNode<GrantsStaleRequests>.self, 3)
    #expect(broken.contains { $0.number == 11 && $0.summary.contains("was in term") })
  }

  @Test func `a promise is lost when the host does not save it`() throws {
    let broken = try violations(by: ModelNode.self, 3, saving: false)
    #expect(Set(broken.map(\.number)).isSuperset(of: [6, 7, 10]))
    #expect(broken.contains { $0.number == 7 && $0.summary.contains(" voted twice in term ") })
    #expect(broken.contains { $0.number == 10 && $0.summary.contains("its disk knew term 0") })
  }

  @Test func `a run ends at the first finding, at its time`() throws {
    var options = ClusterOptions()
    options.persistsBeforeSending = false
    let outcome = try ClusterRun(
      modelNodes(3), seed: 1, duration: .seconds(60), options: options
    ).outcome()
    #expect(outcome.violations.first?.time == outcome.time)
    #expect(outcome.time < .seconds(1))
  }
}
