import Raft
import Testing

@testable import Server

/// What a person reads who follows along: `docker logs`, for example.
@Suite(.concurrent) struct RoleChangeLoggerTests {
  @Test func `each change is told once, when it happens`() {
    let said = Locked<[String]>([])
    let teller = RoleChangeLogger(of: 1) { sentence in said.withLock { $0.append(sentence) } }
    func see(_ role: Role, _ term: Term, votes: Set<ServerID> = [], leader: ServerID? = nil) {
      for _ in 1...3 {
        teller.observe(
          ServerReport(
            persistent: PersistentState(currentTerm: term), role: role, votes: votes,
            leader: leader))
      }
    }
    see(.follower, 0)
    see(.follower, 1)
    see(.candidate, 2, votes: [1])
    see(.candidate, 2, votes: [1, 3])
    see(.candidate, 3, votes: [1])
    see(.leader, 3, votes: [1, 2])
    see(.leader, 3, votes: [1, 2], leader: 1)
    see(.follower, 4)
    see(.follower, 4, leader: 2)
    see(.follower, 5, leader: 3)
    #expect(
      said.withLock { $0 } == [
        "S1 stands in term 2", "S1 stands in term 3", "S1 leads term 3 with S1, S2",
        "S1 leads no longer: it is in term 4", "S1 follows S2 in term 4",
        "S1 follows S3 in term 5",
      ])
  }

  @Test func `servers that are asked to tell of the leader that they elect`() async throws {
    let cluster = try TestCluster.replication(3)
    cluster.enableRoleLogging()
    try cluster.start()
    try await cluster.put("x", "1")
    let told = try await eventually("a leader and two who follow") {
      let leader = try await cluster.leader()
      let told = cluster.notices.withLock { $0 }
      let others = cluster.ids.filter { $0 != leader }
      let isWhole =
        told.contains { $0.hasPrefix("\(leader) leads term ") }
        && others.allSatisfy { id in
          told.contains { $0.hasPrefix("\(id) follows \(leader) in term ") }
        }
      return isWhole ? told : nil
    }
    #expect(Set(told).count == told.count)
  }
}
