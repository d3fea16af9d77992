import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import Curriculum04
@testable import Grading
@testable import Tracing

/// Runs chapter 4's RPC checks on an independent implementation. Harmless differences must pass,
/// and a missing feature must be named in the failure message.
@Suite(.concurrent) struct ReplicationChecksTests {
  private typealias Checks = ReplicationChecks<ModelNode>

  private static let groups: [String: [Check]] = [
    "4.3": Checks.entrySendingChecks, "4.5": Checks.appendReplyChecks,
    "4.7": Checks.commitStreamChecks, "4.8": Checks.keyValueStoreChecks,
    "4.9": Checks.clientResponseChecks,
  ]

  @Test(arguments: ["4.3", "4.5", "4.7", "4.8", "4.9"])
  func `an independent, correct implementation passes the checks`(_ step: String) throws {
    let checks = try #require(Self.groups[step])
    #expect(!checks.isEmpty)
    for check in checks where check.rule.id != Checks.thousandsCheck.rule.id { try check.run() }
  }

  /// Runs alone because the check counts the whole process's log reads.
  @Test(.exclusive) func `an independent implementation applies entries without scanning its log`()
  {
    #expect(throws: Never.self) { try Checks.thousandsCheck.run() }
  }

  /// The model server doesn't send conflict hints. Only the optional step, 4.11, requires them.
  @Test func `a missing conflict hint is reported along with the follower's log`() throws {
    let violation = try #require(
      #expect(throws: RuleViolation.self) {
        for check in Checks.optimizationChecks { try check.run() }
      })
    #expect(violation.rule.id == "4.11.hint")
    #expect(
      violation.summary
        == "S1 failed the consistency check at index 1, but didn't reply with the right conflict "
        + "hint.")
    #expect(violation.facts.first == Fact("S1's log", "[]"))
    #expect(violation.mismatch == Mismatch(expected: "no entry, firstIndex 1", actual: "no hint"))
  }

  @Test func `a violation in an RPC check includes a trace of its run`() throws {
    let violation = try #require(
      #expect(throws: RuleViolation.self) {
        for check in Checks.optimizationChecks { try check.run() }
      })
    let trace = try #require(violation.recording)
    #expect(trace.header.chapter == 4 && trace.header.servers == 3)
    #expect(
      trace.header.scenario == "receive(request): S1 runs your code, and its peers are scripted")
    #expect(trace.header.testedServer == 1)
    #expect(
      trace.events.map(\.kind)
        == [.started, .started, .started, .changed, .sent, .delivered, .called, .failed])
    #expect(trace.events[4].message?.base is AppendEntries)
    let reply = trace.events[6].message?.base as? AppendEntries.Reply
    #expect(reply?.success == false && trace.events[6].after?.term == 4)
    let lastEvent = try #require(trace.events.last)
    #expect(
      lastEvent.detail == "4.11.hint" && lastEvent.server == 1
        && lastEvent.text == violation.summary)
  }

  @Test func `the harness records its messages and handler calls`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let harness = ServerHarness<ModelNode>(simulation, servers: 3) { _, peer in
        peer == 2
          ? .heartbeat(success: true, after: .milliseconds(3)) : .unreachable(after: .seconds(1))
      }
      await harness.makeLeader()
      await harness.propose("x")
      harness.fireHeartbeatTimer()
      await harness.wait(until: .seconds(2))
    }
    func describe(_ event: Trace.Event) -> String {
      let server = event.server.map(\.description) ?? "–"
      return "\(event.time / 1_000_000) \(server) \(event.kind.rawValue) \(event.number ?? 0)"
    }
    #expect(
      simulation.events.filter { ![.started, .changed].contains($0.kind) }.map(describe) == [
        "0 S1 called 0", "0 S1 called 0", "0 S1 timerElapsed 0", "0 S1 sent 1", "0 S2 delivered 1",
        "0 S2 sent 2", "0 S1 sent 3", "0 S3 lost 3", "3 S1 delivered 2", "1000 S1 unreachable 3",
      ])
    let calls = simulation.events.filter { $0.kind == .called }
    #expect(calls[0].after?.role == .leader && calls[1].log?.appended.map(\.command) == ["x"])
  }

  @Test func `each rule has a unique ID that starts with its step`() {
    for (step, checks) in Self.groups {
      let ids = checks.map(\.rule.id)
      // A step may run several kinds of random history, which share one ID.
      let scriptedIDs = ids.filter { !$0.hasSuffix(".history") }
      #expect(Set(scriptedIDs).count == scriptedIDs.count)
      #expect(ids.allSatisfy { $0.hasPrefix(step + ".") })
    }
  }

  @Test func `model followers keep the entries they receive`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let saved = PersistentState(currentTerm: 1, log: [LogEntry(term: 1, command: "a")])
      let followers = ModelFollowers([2, 3], saved: [2: saved])
      let harness = ServerHarness<ModelNode>(simulation, servers: 3, saved: saved) {
        followers.reply($0, $1, after: .milliseconds(1))
      }
      await harness.makeLeader()
      await harness.propose("x")
      let log = await harness.log
      #expect(followers.peers(differingFrom: log) == [2, 3])
      await harness.run(until: .seconds(1))
      #expect(followers.peers(differingFrom: log).isEmpty)
    }
  }

  @Test func `any string is abbreviated to a single line`() {
    #expect("put a b".abbreviated == "put a b")
    #expect("a\u{0}\n".abbreviated == "a\\0\\n")
    #expect(String(repeating: "x", count: 1 << 20).abbreviated == "xxxxxxxxxxxx… (1048576 bytes)")
    #expect(
      Log((1...9).map { LogEntry(term: Term($0), command: "a") }).fullDescription
        == "[1:a 2:a 3:a … 9:a] (9 entries)")
  }
}
