import Contracts
import Raft
import RaftTesting
import Simulator
import Testing

@testable import Curriculum04
@testable import Grading
@testable import Tracing

/// The conversations of chapter 4, on a server that was written apart from the reference: where it
/// differs rightly it passes, and where it leaves something out the verdict names that.
@Suite(.concurrent) struct ReplicationChecksTests {
  private typealias Checks = ReplicationChecks<ModelNode>

  private static let groups: [String: [Check]] = [
    "4.3": Checks.entrySendingChecks, "4.5": Checks.appendReplyChecks,
    "4.7": Checks.commitStreamChecks,
    "4.8": Checks.keyValueStoreChecks, "4.9": Checks.clientResponseChecks,
  ]

  @Test(arguments: ["4.3", "4.5", "4.7", "4.8", "4.9"])
  func `another right server passes`(_ step: String) throws {
    let checks = try #require(Self.groups[step])
    #expect(!checks.isEmpty)
    for check in checks { try check.run() }
  }

  /// The sketch gives no hints, which is right everywhere but in the extra step.
  @Test func `a hint that is missing is shown with the log that it would be about`() throws {
    let finding = try #require(
      #expect(throws: RuleViolation.self) {
        for check in Checks.optimizationChecks { try check.run() }
      })
    #expect(finding.rule.id == "4.11.hint")
    #expect(finding.summary == "S2 leads, and sent S1 a message for what comes after 1/1.")
    #expect(finding.facts.first == Fact("S1 had", "[]"))
    #expect(finding.facts.last == Fact("its hint", "none"))
    #expect(finding.reference == "no entry, from 1 on")
  }

  @Test func `a broken rule of a conversation has its run, for a picture`() throws {
    let finding = try #require(
      #expect(throws: RuleViolation.self) {
        for check in Checks.optimizationChecks { try check.run() }
      })
    let trace = try #require(finding.recording)
    #expect(trace.header.chapter == 4 && trace.header.servers == 3)
    #expect(trace.header.scenario == "receive(request): S1 is yours, its peers follow a script")
    #expect(
      trace.events.map(\.kind)
        == [.started, .started, .started, .changed, .sent, .delivered, .called, .failed])
    #expect(trace.events[4].message?.base is AppendEntries)
    let reply = trace.events[6].message?.base as? AppendEntries.Reply
    #expect(reply?.success == false && trace.events[6].after?.term == 4)
    let last = try #require(trace.events.last)
    #expect(last.word == "4.11.hint" && last.server == 1 && last.sentence == finding.summary)
  }

  @Test func `a scene is shown as the messages and the calls that it was made of`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let scene = ServerHarness<ModelNode>(simulation, servers: 3) { _, peer in
        peer == 2
          ? .heartbeat(success: true, after: .milliseconds(3)) : .unreachable(after: .seconds(1))
      }
      await scene.makeLeader()
      await scene.propose("x")
      scene.fireHeartbeatTimer()
      await scene.wait(until: .seconds(2))
    }
    func told(_ event: Trace.Event) -> String {
      let server = event.server.map(\.description) ?? "–"
      return "\(event.time / 1_000_000) \(server) \(event.kind) \(event.number ?? 0)"
    }
    #expect(
      simulation.events.filter { ![.started, .changed].contains($0.kind) }.map(told) == [
        "0 S1 called 0", "0 S1 called 0", "0 S1 timerElapsed 0", "0 S1 sent 1", "0 S2 delivered 1",
        "0 S2 sent 2", "0 S1 sent 3", "0 S3 lost 3", "3 S1 delivered 2", "1000 S1 unreachable 3",
      ])
    let calls = simulation.events.filter { $0.kind == .called }
    #expect(calls[0].after?.role == .leader && calls[1].log?.appended.map(\.command) == ["x"])
  }

  @Test func `each rule of a step has an id of its own, and belongs to the step`() {
    for (step, checks) in Self.groups {
      let ids = checks.map(\.rule.id)
      #expect(Set(ids).count == ids.count)
      #expect(ids.allSatisfy { $0.hasPrefix(step + ".") })
    }
  }

  @Test func `the peers keep what they are sent`() throws {
    let simulation = Simulation(schedule: .inOrder)
    try simulation.run { simulation in
      let saved = PersistentState(currentTerm: 1, log: [LogEntry(term: 1, command: "a")])
      let followers = ModelFollowers([2, 3], saved: [2: saved])
      let scene = ServerHarness<ModelNode>(simulation, servers: 3, saved: saved) {
        followers.reply($0, $1, after: .milliseconds(1))
      }
      await scene.makeLeader()
      await scene.propose("x")
      let log = await scene.log
      #expect(followers.peers(differingFrom: log) == [2, 3])
      await scene.run(until: .seconds(1))
      #expect(followers.peers(differingFrom: log).isEmpty)
    }
  }

  @Test func `a text is shown in one line, whatever is in it`() {
    #expect("put a b".abbreviated == "put a b")
    #expect("a\u{0}\n".abbreviated == "a\\0\\n")
    #expect(String(repeating: "x", count: 1 << 20).abbreviated == "xxxxxxxxxxxx… (1048576 bytes)")
    #expect(
      Log((1...9).map { LogEntry(term: Term($0), command: "a") }).fullDescription
        == "[1:a 2:a 3:a … 9:a] (9 of them)")
  }
}
