import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import ModelVariants

/// Clusters whose servers change, by entries in their logs.
@Suite(.concurrent) struct ClusterMembershipTests {
  /// Proposes until a leader takes it and a majority holds it.
  private func change(_ cluster: Cluster, to servers: [ServerID]) async {
    for number in 0..<200 where !cluster.hasFailures {
      let leaders = cluster.servers.filter { cluster.state(of: $0)?.role == .leader }
      for leader in leaders {
        // The first one of its term, so that it may begin a change.
        await cluster.propose(Command("\(number)"), at: leader)
        await cluster.run(for: .milliseconds(200))
        let proposal = await cluster.propose(Command(servers: servers), at: leader)
        guard case .accepted(let index, let term)? = proposal else { continue }
        let isDone = await cluster.wait(atMost: .seconds(2)) {
          $0.commitIndex >= index && $0.state(of: leader)?.currentTerm == term
        }
        if isDone, cluster.state(of: leader)?.log.term(at: index) == term { return }
      }
      await cluster.run(for: .milliseconds(50))
    }
    #expect(cluster.hasFailures, "The change to \(servers) was never committed.")
  }

  @Test(arguments: 0..<10 as Range<UInt64>)
  func `all servers are replaced, one after the other`(_ seed: UInt64) throws {
    var options = ClusterOptions()
    options.initialMemberCount = 3
    options.conditions = .unreliable
    let members = Array(repeating: VariantNode<ChangesMembership>.self, count: 6)
    let outcome = try ClusterRun(members, seed: seed, duration: .zero, options: options).outcome {
      cluster in
      for (old, new) in [(ServerID(1), ServerID(4)), (2, 5), (3, 6)] {
        let before = (old.number..<new.number).map { ServerID($0) }
        await change(cluster, to: before + [new])
        await change(cluster, to: before.dropFirst() + [new])
        cluster.apply(.crash(old))
      }
      // A new leader commits what it has with the first entry of its own.
      cluster.apply(.conditions(.reliable))
      #expect(await cluster.wait(atMost: .seconds(5)) { $0.liveness.agreement != nil })
      let leader = try #require(cluster.liveness.agreement?.leader)
      await cluster.propose("the last", at: leader)
      let last = try #require(cluster.state(of: leader)?.log.lastIndex)
      let isEverywhere = await cluster.wait(atMost: .seconds(5)) { cluster in
        [4, 5, 6].allSatisfy { cluster.lastApplied(by: $0) ?? 0 >= last }
      }
      #expect(isEverywhere && last > 12)
    }
    #expect(outcome.violations == [])
    #expect(outcome.misuses == [])
  }

  /// S1 adds S5, and reaches only S5. S2 removes S1, and that is committed. With the five servers
  /// that it knows of, S1 is elected again.
  private func playRunOf2015(_ kind: (some RaftServer).Type) throws -> [InvariantViolation] {
    var options = ClusterOptions()
    options.initialMemberCount = 4
    let members = Array(repeating: kind, count: 5)
    return try ClusterRun(members, seed: 1, duration: .zero, options: options).outcome { cluster in
      func lead(_ id: ServerID, among groups: [[ServerID]]) async {
        cluster.apply(.partition(groups))
        for _ in 0..<3 where cluster.state(of: id)?.role != .leader {
          cluster.apply(.forceElection(id))
          await cluster.run(for: .milliseconds(60))
        }
      }
      await lead(1, among: [[1, 2, 3, 4]])
      cluster.apply(.partition([[1, 5], [2, 3, 4]]))
      await cluster.propose(Command(servers: [1, 2, 3, 4, 5]), at: 1)
      await cluster.run(for: .milliseconds(60))
      await lead(2, among: [[1, 5], [2, 3, 4]])
      cluster.apply(.partition([[1, 5], [2, 3], [4]]))
      await cluster.propose(Command(servers: [2, 3, 4]), at: 2)
      await cluster.run(for: .milliseconds(120))
      await lead(1, among: [[1, 4, 5], [2, 3]])
      await cluster.run(for: .seconds(1))
    }.violations
  }

  @Test func `the mistake of 2015 is found, and only where it is made`() throws {
    #expect(try playRunOf2015(VariantNode<ChangesMembership>.self) == [])
    let broken = try playRunOf2015(VariantNode<ChangesMembershipTooSoon>.self)
    #expect(broken.contains { $0.name == "Leader Completeness" }, "\(broken)")
  }
}
