import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import ModelVariants

extension InvariantViolation {
  /// The summary with the expected and actual values, for matching in tests.
  var message: String { "\(summary) expected: \(expected); actual: \(actual)" }
}

/// Returns the violations in faulty runs of one type of server, across several seeds.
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

/// Tests that the election invariants catch buggy servers and accept correct ones.
@Suite(.concurrent) struct ClusterInvariantTests {
  @Test(arguments: 1...5)
  func `correct servers violate no invariant`(_ count: Int) throws {
    #expect(try violations(by: ModelNode.self, count, seeds: 0..<60) == [])
  }

  @Test func `detects a server that votes twice`() throws {
    let found = try violations(by: VariantNode<VotesTwice>.self, 5)
    #expect(Set(found.map(\.number)).isSuperset(of: [1, 7, 11]))
    #expect(found.contains { $0.summary.contains(" both became leader in term ") })
    #expect(found.contains { $0.summary.contains(" voted twice in term ") })
    #expect(found.contains { $0.summary.contains(", although it had already voted for ") })
  }

  @Test func `detects a vote that isn't recorded`() throws {
    let found = try violations(by: VariantNode<ForgetsItsVote>.self, 5)
    #expect(Set(found.map(\.number)).isSuperset(of: [7, 10]))
    #expect(found.contains { $0.summary.contains("without persisting the vote") })
  }

  @Test func `detects a leader elected with half of the votes`() throws {
    let found = try violations(by: VariantNode<WinsWithHalf>.self, 4)
    #expect(
      found.contains {
        $0.number == 1 && $0.expected == "votes from at least 3 of 4 servers"
          && $0.actual == "votes from 2 of 4 servers"
      })
  }

  @Test func `an odd-sized cluster hides the half-of-the-votes bug`() throws {
    #expect(try violations(by: VariantNode<WinsWithHalf>.self, 5) == [])
  }

  @Test func `detects a term that decreases`() throws {
    let found = try violations(by: VariantNode<AdoptsLowerTerm>.self, 3)
    #expect(found.contains { $0.number == 6 && $0.summary.contains(" back to term ") })
  }

  @Test func `detects a term that's lost in a restart`() throws {
    let found = try violations(by: VariantNode<IgnoresTheDisk>.self, 3)
    #expect(Set(found.map(\.number)).isSuperset(of: [6, 7]))
  }

  @Test func `detects a candidate that sends heartbeats`() throws {
    let found = try violations(by: VariantNode<SendsHeartbeatsAsCandidate>.self, 3)
    #expect(found.contains { $0.number == 12 && $0.summary.contains("wasn't that term's leader") })
  }

  @Test func `detects a message with a higher term than its sender's`() throws {
    let found = try violations(by: VariantNode<RequestsVotesInHigherTerm>.self, 3)
    #expect(found.contains { $0.number == 12 && $0.summary.contains("while it was in term") })
  }

  @Test func `detects a request with another server's ID`() throws {
    let asking = try violations(by: VariantNode<SendsWrongCandidateID>.self, 3)
    #expect(asking.contains { $0.number == 12 && $0.summary.contains("another server's ID") })
    let leading = try violations(by: VariantNode<SendsWrongLeaderID>.self, 3)
    #expect(leading.contains { $0.number == 12 && $0.summary.contains("another server's ID") })
  }

  @Test func `detects a duplicate message that changes state`() throws {
    let found = try violations(by: VariantNode<RaisesItsTermWhenAsked>.self, 3)
    #expect(found.contains { $0.number == 13 })
  }

  @Test func `detects a vote granted in a stale term`() throws {
    let found = try violations(by: VariantNode<GrantsStaleRequests>.self, 3)
    #expect(found.contains { $0.number == 11 && $0.summary.contains("was already in term") })
  }

  @Test func `detects a host that doesn't persist votes`() throws {
    let found = try violations(by: ModelNode.self, 3, saving: false)
    #expect(Set(found.map(\.number)).isSuperset(of: [6, 7, 10]))
    #expect(found.contains { $0.number == 7 && $0.summary.contains(" voted twice in term ") })
    #expect(found.contains { $0.number == 10 && $0.actual == "currentTerm 0 on disk" })
  }

  @Test func `a run stops at its first violation`() throws {
    var options = ClusterOptions()
    options.persistsBeforeSending = false
    let outcome = try ClusterRun(
      modelNodes(3), seed: 1, duration: .seconds(60), options: options
    ).outcome()
    #expect(outcome.violations.first?.time == outcome.time)
    #expect(outcome.time < .seconds(1))
  }
}
