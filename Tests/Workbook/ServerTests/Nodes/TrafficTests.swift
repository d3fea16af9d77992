import Foundation
import Platform
import Raft
import Testing
import Tracing

@testable import Server

/// Tests the message and timer information that a server reports to the dashboard.
@Suite(.concurrent) struct TrafficTests {
  private static let voteRequest = AnyMessage(RequestVote(term: 3, candidateID: 1))

  @Test(arguments: [0, 123_456_789, 86_400_000_000_000])
  func `the most recent messages are kept in order`(_ start: Int64) {
    let traffic = TrafficRecorder(server: 1, startTime: start)
    let base = traffic.lastSequence
    for _ in 1...150 { traffic.recordSent(Self.voteRequest, traffic.nextRequestID(), to: 2, nil) }
    #expect(traffic.lastSequence == base + 150)
    let retainedMessages = traffic.messages(after: 0)
    #expect(retainedMessages.map(\.sequence) == Array(base + 87...base + 150))
    #expect(Set(retainedMessages.map(\.messageID)).count == TrafficRecorder.capacity)
    #expect(traffic.messages(after: base + 148).map(\.sequence) == [base + 149, base + 150])
    #expect(traffic.messages(after: base + 150).isEmpty)
  }

  @Test func `both ends compute the same message ID, and a reply has a distinct ID`() {
    let (requester, responder) = (
      TrafficRecorder(server: 1, startTime: 0), TrafficRecorder(server: 2, startTime: 0)
    )
    requester.recordSent(Self.voteRequest, 7, to: 2, .cut)
    let reply = AnyMessage(RequestVote.Reply(term: 3, voteGranted: true))
    responder.recordSent(reply, 7, to: 1, nil)
    let sentRequest = requester.messages(after: 0)[0]
    #expect(
      sentRequest.messageID == TrafficRecorder.messageID(requestID: 7, requester: 1, isReply: false)
    )
    #expect(sentRequest.loss == .cut && !sentRequest.kind.isReply)
    let sentReply = responder.messages(after: 0)[0]
    #expect(
      sentReply.messageID == TrafficRecorder.messageID(requestID: 7, requester: 1, isReply: true))
    #expect(sentReply.loss == nil && sentReply.kind.isReply && sentReply.term == 3)
    let restartedRecorder = TrafficRecorder(server: 1, startTime: 1_000_000_000)
    #expect(restartedRecorder.nextRequestID() > 7)
  }

  @Test func `the status lists sent and lost messages`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    let leader = try await cluster.leader()
    let others = cluster.ids.filter { $0 != leader }
    func messages(_ query: String) async throws -> [[String: Any]] {
      try await cluster.request(leader, "GET /status\(query)").jsonObject["messages"]
        as? [[String: Any]]
        ?? []
    }
    #expect(try await messages("").isEmpty)
    let lastSequence = try #require(try await cluster.status(leader)["sent"] as? Int)
    try await eventually("heartbeats to both followers") {
      let messages = try await messages("?since=\(lastSequence)")
      let heartbeats = messages.filter { $0["kind"] as? String == "AppendEntries" }
      #expect(messages.allSatisfy { $0["from"] as? Int == leader.number })
      let peers = Set(heartbeats.compactMap { $0["to"] as? Int })
      return peers == Set(others.map(\.number)) ? true : nil
    }
    #expect(try await messages("?since=0").count <= 64)
    try await cluster.partition(leader, from: [others[0]])
    try await eventually("a lost message") {
      try await messages("?since=\(lastSequence)").contains { message in
        message["to"] as? Int == others[0].number && message["lost"] as? Bool == true
      } ? true : nil
    }
    let response = try await cluster.request(leader, "GET /status?since=x")
    #expect(response.error == "since must be a number from 0 to \(1 << 60).")
  }

  @Test func `the status truncates commands only on request`() async throws {
    let cluster = try TestCluster.replication(1)
    try cluster.start()
    try await cluster.put("x", "éééé")
    for (query, expected) in [
      ("", #""command":"put x éééé"}"#), ("?truncate=10", #""command":"put x éééé"}"#),
      ("?truncate=7", #""command":"put x é","isTruncated":true}"#),
    ] {
      let response = try await cluster.request(1, "GET /status" + query)
      #expect(String(decoding: response.body, as: UTF8.self).contains(expected))
    }
  }

  @Test func `the status includes the election timer only while the timer is running`() async throws
  {
    let cluster = try TestCluster.replication(3)
    try cluster.start()
    try await eventually("only the followers to have election timers") {
      var timerStates: [String] = []
      for id in cluster.ids {
        let status = try await cluster.status(id)
        let timer = status["timer"] as? [String: Int]
        if let timer {
          let due = try #require(timer["due"])
          let period = try #require(timer["period"])
          #expect((300_000_000...600_000_000).contains(period))
          #expect(due <= MonotonicClock.nanoseconds + Int64(period))
        }
        timerStates.append("\(status["role"] ?? "") \(timer == nil ? "stopped" : "running")")
      }
      return timerStates.sorted() == ["follower running", "follower running", "leader stopped"]
        ? true : nil
    }
  }
}
