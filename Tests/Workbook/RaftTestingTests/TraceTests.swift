import Contracts
import Platform
import Raft
import RaftTesting
import Simulator
import Testing
import Tracing

@testable import ModelVariants

/// Returns the trace of a run with faults, and its first violation.
private func run(
  _ serverType: (some ServerContract).Type, _ count: Int, seed: UInt64
) throws -> (trace: Trace, violation: InvariantViolation?) {
  var options = ClusterOptions()
  options.conditions = .unreliable
  options.isTraced = true
  let end = Duration.seconds(4)
  let outcome = try ClusterRun(
    Array(repeating: serverType, count: count), seed: seed,
    plan: .seeded(seed, servers: count, until: end), duration: .zero, options: options
  ).outcome { await generateLoad($0, until: end) }
  let header = Trace.Header(chapter: 4, servers: count, seed: seed, scenario: "test")
  return (Trace(header: header, events: outcome.events), outcome.violations.first)
}

/// Returns the first run that violates the named invariant before any other invariant.
private func violatingRun(
  _ serverType: (some ServerContract).Type, _ count: Int, _ name: String
) throws -> (trace: Trace, event: Trace.Event, violation: InvariantViolation) {
  for seed in 0..<200 as Range<UInt64> {
    let (trace, violation) = try run(serverType, count, seed: seed)
    guard let violation, violation.name == name else { continue }
    return (trace, try #require(trace.events.first { $0.kind == .invariantViolated }), violation)
  }
  throw NotFound(name: name)
}

private struct NotFound: Error {
  let name: String
}

@Suite(.concurrent) struct TraceTests {
  @Test func `a trace survives a round trip through JSON Lines`() throws {
    let trace = try run(ModelNode.self, 5, seed: 3).trace
    #expect(trace.events.count > 500)
    #expect(try Trace(jsonLines: trace.jsonLines) == trace)
  }

  @Test func `a trace records a snapshot's last index but not its contents`() throws {
    let trace = try run(VariantNode<TakesSnapshots>.self, 3, seed: 3).trace
    let requests = trace.events.compactMap { $0.message?.base as? InstallSnapshot }
    #expect(!requests.isEmpty)
    #expect(requests.allSatisfy { $0.snapshot.data.isEmpty })
    #expect(SequenceDiagram(trace).lines(width: 120).contains { $0.contains("snapshot ") })
    #expect(try Trace(jsonLines: trace.jsonLines) == trace)
  }

  @Test func `the same seed produces the same bytes`() throws {
    let first = try run(ModelNode.self, 3, seed: 4).trace.jsonLines
    #expect(try run(ModelNode.self, 3, seed: 4).trace.jsonLines == first)
    #expect(try run(ModelNode.self, 3, seed: 5).trace.jsonLines != first)
  }

  @Test func `each message is sent once and then delivered or lost`() throws {
    let events = try run(ModelNode.self, 3, seed: 1).trace.events
    var sent: [Int: Trace.Event] = [:]
    var outcomeCount = 0
    for event in events {
      guard let number = event.number else { continue }
      switch event.kind {
      case .sent:
        #expect(sent.updateValue(event, forKey: number) == nil)
      case .delivered, .lost:
        outcomeCount += 1
        let start = try #require(sent[number])
        #expect(start.time <= event.time)
        // Both kinds of event belong to the recipient, even if the sender's link was blocked.
        #expect(start.peer == event.server && start.server == event.peer)
        #expect((event.detail != nil) == (event.kind == .lost))
      default: break
      }
    }
    #expect(outcomeCount > 100)
  }

  @Test func `states and logs can be reconstructed from a trace`() throws {
    var terms: [ServerID: Term] = [:]
    var logs: [ServerID: [LogEntry]] = [:]
    var appendedCount = 0
    for event in try run(ModelNode.self, 3, seed: 2).trace.events {
      guard [.started, .called, .changed].contains(event.kind), let id = event.server else {
        continue
      }
      if let before = event.before { #expect(before.term == terms[id]) }
      let after = try #require(event.after ?? event.before)
      terms[id] = after.term
      if event.kind == .started { logs[id] = [] }
      if let change = event.log {
        appendedCount += change.appended.count
        logs[id] =
          Array(logs[id, default: []].prefix(change.lastCommonIndex.number)) + change.appended
      }
      #expect(logs[id]?.count == after.lastIndex.number)
      #expect(logs[id]?.last?.term ?? 0 == after.lastTerm)
    }
    #expect(appendedCount > 30)
  }

  @Test func `compacted logs can be reconstructed from a trace`() throws {
    var lastIndices: [ServerID: Int] = [:]
    var compactedCount = 0
    for event in try run(VariantNode<TakesSnapshots>.self, 3, seed: 3).trace.events {
      guard [.started, .called, .changed].contains(event.kind), let id = event.server,
        let after = event.after ?? event.before
      else { continue }
      let base = after.baseIndex?.number ?? 0
      if event.kind == .started { lastIndices[id] = 0 }
      lastIndices[id] =
        event.log.map { $0.lastCommonIndex.number + $0.appended.count }
        ?? max(lastIndices[id, default: 0], base)
      #expect(lastIndices[id] == after.lastIndex.number)
      if base > 0 { compactedCount += 1 }
    }
    #expect(compactedCount > 0)
  }

  @Test func `the failure is the last event and names the server that violated the invariant`()
    throws
  {
    var (trace, event, _) = try violatingRun(
      VariantNode<VotesTwice>.self, 5, "only valid votes are granted")
    trace.recordFailure("3.8.safe", "Something broke.", at: .zero)
    let last = try #require(trace.events.last)
    #expect(last.kind == .failed && last.detail == "3.8.safe")
    #expect(last.server == event.server && last.number == event.number)
    #expect(trace.events.allSatisfy { $0.time <= last.time })
  }

  @Test func `an invalid trace is rejected with its line number`() throws {
    let lines = try run(ModelNode.self, 1, seed: 1).trace.jsonLines
    #expect(throws: WorkbookError.self) { try Trace(jsonLines: lines.dropFirst(10)) }
    #expect(throws: WorkbookError.self) { try Trace(jsonLines: lines.dropLast(10) + "\n".utf8) }
    let newerVersion = lines.replacing("\"version\":1".utf8, with: "\"version\":2".utf8)
    let error = #expect(throws: WorkbookError.self) { try Trace(jsonLines: newerVersion) }
    #expect(error?.description == "Invalid trace: line 1 has version 2 (expected 1).")
  }
}

/// Tests that a violation's event identifies the server and message that caused it.
@Suite(.concurrent) struct TraceViolationTests {
  @Test func `a double vote points to the RequestVote`() throws {
    let (trace, event, violation) = try violatingRun(
      VariantNode<VotesTwice>.self, 5, "only valid votes are granted")
    let request = try sendEvent(for: event, in: trace)
    #expect(event.server == violation.servers[0])
    #expect(request.message?.base is RequestVote)
    #expect(request.peer == event.server)
    #expect(request.server == violation.servers[1])
  }

  @Test func `an unpersisted vote points to the reply`() throws {
    let (trace, event, violation) = try violatingRun(
      VariantNode<ForgetsItsVote>.self, 3, "terms and votes are persisted before sending")
    let reply = try sendEvent(for: event, in: trace)
    #expect([event.server] == violation.servers)
    #expect(reply.message?.base is RequestVote.Reply)
    #expect((reply.message?.base as? RequestVote.Reply)?.voteGranted == true)
    #expect(reply.server == event.server)
  }

  @Test func `a win without a quorum points to the last vote`() throws {
    let (trace, event, _) = try violatingRun(
      VariantNode<WinsWithHalfOfVotes>.self, 4, "Election Safety")
    let vote = try sendEvent(for: event, in: trace)
    #expect(vote.message?.base is RequestVote.Reply)
    #expect(vote.peer == event.server)
    #expect(event.text?.contains("\(event.server ?? 0) became leader in term") == true)
  }

  @Test func `a Log Matching violation points to the AppendEntries`() throws {
    let (trace, event, violation) = try violatingRun(
      VariantNode<AppendsBlindly>.self, 3, "Log Matching")
    let request = try sendEvent(for: event, in: trace)
    #expect(event.server == violation.servers[0])
    #expect(request.message?.base is AppendEntries)
    #expect(request.message?.entryCount ?? 0 > 0)
    #expect(request.peer == event.server)
  }

  @Test func `a commit without a quorum points to the leader`() throws {
    let (trace, event, violation) = try violatingRun(
      VariantNode<CommitsWithoutQuorum>.self, 3, "committed entries are on a quorum")
    #expect([event.server] == violation.servers)
    let roleChange = trace.events.last { $0.kind == .roleChanged && $0.server == event.server }
    #expect(roleChange?.detail == "leader")
  }

  @Test func `a false acknowledgment points to the reply`() throws {
    let (trace, event, violation) = try violatingRun(
      VariantNode<AcknowledgesBlindly>.self, 3, "only entries in the log are acknowledged")
    let reply = try sendEvent(for: event, in: trace)
    #expect([event.server] == violation.servers)
    #expect(reply.message?.base is AppendEntries.Reply)
    #expect((reply.message?.base as? AppendEntries.Reply)?.success == true)
    #expect(reply.server == event.server)
  }

  /// Returns the `sent` event of the message that a violation refers to.
  private func sendEvent(for event: Trace.Event, in trace: Trace) throws -> Trace.Event {
    let number = try #require(event.number)
    return try #require(trace.events.first { $0.kind == .sent && $0.number == number })
  }
}
