import Contracts
import Grading
import Raft
import RaftTesting
import Simulator
import Testing
import Tracing

@testable import ModelVariants

/// A run with faults, and what broke in it first.
private func run(
  _ kind: (some RaftServer).Type, _ count: Int, seed: UInt64
) throws -> (trace: Trace, broken: InvariantViolation?) {
  var options = ClusterOptions()
  options.conditions = .unreliable
  options.isTraced = true
  let end = Duration.seconds(4)
  let outcome = try ClusterRun(
    Array(repeating: kind, count: count), seed: seed,
    plan: .seeded(seed, servers: count, until: end), duration: .zero, options: options
  ).outcome { await load($0, until: end) }
  let header = Trace.Header(chapter: 4, servers: count, seed: seed, scenario: "test")
  return (Trace(header: header, events: outcome.events), outcome.violations.first)
}

/// The trace of the first run that breaks the invariant called `name`, and the breach in it.
private func violatingRun(
  _ kind: (some RaftServer).Type, _ count: Int, _ name: String
) throws -> (trace: Trace, event: Trace.Event, broken: InvariantViolation) {
  for seed in 0..<200 as Range<UInt64> {
    let (trace, broken) = try run(kind, count, seed: seed)
    guard let broken, broken.name == name else { continue }
    return (trace, try #require(trace.events.first { $0.kind == .broken }), broken)
  }
  throw NotFound(name: name)
}

private struct NotFound: Error {
  let name: String
}

@Suite(.concurrent) struct TraceTests {
  @Test func `a trace is read as it was written`() throws {
    let trace = try run(ModelNode.self, 5, seed: 3).trace
    #expect(trace.events.count > 500)
    #expect(try Trace(jsonLines: trace.jsonLines) == trace)
  }

  @Test func `a snapshot is told by its last index, and not by its contents`() throws {
    let trace = try run(VariantNode<TakesSnapshots>.self, 3, seed: 3).trace
    let requests = trace.events.compactMap { $0.message?.base as? InstallSnapshot }
    #expect(!requests.isEmpty)
    #expect(requests.allSatisfy { $0.snapshot.contents.isEmpty })
    #expect(SequenceDiagram(trace).lines(width: 120).contains { $0.contains("snapshot ") })
    #expect(try Trace(jsonLines: trace.jsonLines) == trace)
  }

  @Test func `the same seed gives the same bytes`() throws {
    let first = try run(ModelNode.self, 3, seed: 4).trace.jsonLines
    #expect(try run(ModelNode.self, 3, seed: 4).trace.jsonLines == first)
    #expect(try run(ModelNode.self, 3, seed: 5).trace.jsonLines != first)
  }

  @Test func `a message is sent once, and arrives or is lost`() throws {
    let events = try run(ModelNode.self, 3, seed: 1).trace.events
    var sent: [Int: Trace.Event] = [:]
    var ends = 0
    for event in events {
      guard let number = event.number else { continue }
      switch event.kind {
      case .sent:
        #expect(sent.updateValue(event, forKey: number) == nil)
      case .delivered, .lost:
        ends += 1
        let start = try #require(sent[number])
        #expect(start.time <= event.time)
        // Lost by its sender's own cut way, or on the way to its receiver.
        #expect(start.peer == event.server && start.server == event.peer)
        #expect((event.word != nil) == (event.kind == .lost))
      default: break
      }
    }
    #expect(ends > 100)
  }

  @Test func `states and logs can be followed`() throws {
    var terms: [ServerID: Term] = [:]
    var logs: [ServerID: [LogEntry]] = [:]
    var grown = 0
    for event in try run(ModelNode.self, 3, seed: 2).trace.events {
      guard [.started, .called, .changed].contains(event.kind), let id = event.server else {
        continue
      }
      if let before = event.before { #expect(before.term == terms[id]) }
      let after = try #require(event.after ?? event.before)
      terms[id] = after.term
      if event.kind == .started { logs[id] = [] }
      if let change = event.log {
        grown += change.appended.count
        logs[id] = Array(logs[id, default: []].prefix(change.kept.number)) + change.appended
      }
      #expect(logs[id]?.count == after.lastIndex.number)
      #expect(logs[id]?.last?.term ?? 0 == after.lastTerm)
    }
    #expect(grown > 30)
  }

  @Test func `logs that begin after a snapshot can be followed`() throws {
    var ends: [ServerID: Int] = [:]
    var compacted = 0
    for event in try run(VariantNode<TakesSnapshots>.self, 3, seed: 3).trace.events {
      guard [.started, .called, .changed].contains(event.kind), let id = event.server,
        let after = event.after ?? event.before
      else { continue }
      let base = after.baseIndex?.number ?? 0
      if event.kind == .started { ends[id] = 0 }
      ends[id] =
        event.log.map { $0.kept.number + $0.appended.count } ?? max(ends[id, default: 0], base)
      #expect(ends[id] == after.lastIndex.number)
      if base > 0 { compacted += 1 }
    }
    #expect(compacted > 0)
  }

  @Test func `what a run fails of comes last, and is laid to what broke`() throws {
    var (trace, event, _) = try violatingRun(
      VariantNode<VotesTwice>.self, 5, "a vote granted was a vote to grant")
    trace.fail("3.8.safe", "Something broke.", at: .zero)
    let last = try #require(trace.events.last)
    #expect(last.kind == .failed && last.word == "3.8.safe")
    #expect(last.server == event.server && last.number == event.number)
    #expect(trace.events.allSatisfy { $0.time <= last.time })
  }

  @Test func `a file that is no trace says where it is none`() throws {
    let lines = try run(ModelNode.self, 1, seed: 1).trace.jsonLines
    #expect(throws: WorkbookError.self) { try Trace(jsonLines: lines.dropFirst(10)) }
    #expect(throws: WorkbookError.self) { try Trace(jsonLines: lines.dropLast(10) + "\n".utf8) }
    let later = lines.replacing("\"version\":1".utf8, with: "\"version\":2".utf8)
    let error = #expect(throws: WorkbookError.self) { try Trace(jsonLines: later) }
    #expect(error?.description == "This is no trace: line 1, it is of version 2, not 1.")
  }
}

/// A breach names a server, and the message with which it happened.
@Suite(.concurrent) struct TraceViolationTests {
  @Test func `a server votes twice`() throws {
    let (trace, event, broken) = try violatingRun(
      VariantNode<VotesTwice>.self, 5, "a vote granted was a vote to grant")
    let request = try message(event, in: trace)
    #expect(event.server == broken.servers[0])
    #expect(request.message?.base is RequestVote)
    #expect(request.peer == event.server)
    #expect(request.server == broken.servers[1])
  }

  @Test func `a server's disk does not know of its vote`() throws {
    let (trace, event, broken) = try violatingRun(
      VariantNode<ForgetsItsVote>.self, 3, "the disk covers every promise sent")
    let reply = try message(event, in: trace)
    #expect([event.server] == broken.servers)
    #expect(reply.message?.base is RequestVote.Reply)
    #expect((reply.message?.base as? RequestVote.Reply)?.voteGranted == true)
    #expect(reply.server == event.server)
  }

  @Test func `a server leads with too few votes`() throws {
    let (trace, event, _) = try violatingRun(VariantNode<WinsWithHalf>.self, 4, "Election Safety")
    let vote = try message(event, in: trace)
    #expect(vote.message?.base is RequestVote.Reply)
    #expect(vote.peer == event.server)
    #expect(event.sentence?.contains("\(event.server ?? 0) leads term") == true)
  }

  @Test func `a follower appends what does not fit its log`() throws {
    let (trace, event, broken) = try violatingRun(
      VariantNode<AppendsBlindly>.self, 3, "Log Matching")
    let request = try message(event, in: trace)
    #expect(event.server == broken.servers[0])
    #expect(request.message?.base is AppendEntries)
    #expect(request.message?.count ?? 0 > 0)
    #expect(request.peer == event.server)
  }

  @Test func `a leader commits what it holds alone`() throws {
    let (trace, event, broken) = try violatingRun(
      VariantNode<CommitsWithoutQuorum>.self, 3, "what is committed, a majority holds")
    #expect([event.server] == broken.servers)
    let leads = trace.events.last { $0.kind == .role && $0.server == event.server }
    #expect(leads?.word == "leader")
  }

  @Test func `a follower says that it holds what it does not`() throws {
    let (trace, event, broken) = try violatingRun(
      VariantNode<AcknowledgesBlindly>.self, 3, "the disk covers every entry sent or acknowledged")
    let reply = try message(event, in: trace)
    #expect([event.server] == broken.servers)
    #expect(reply.message?.base is AppendEntries.Reply)
    #expect((reply.message?.base as? AppendEntries.Reply)?.success == true)
    #expect(reply.server == event.server)
  }

  /// The sending of the message that the breach names.
  private func message(_ event: Trace.Event, in trace: Trace) throws -> Trace.Event {
    let number = try #require(event.number)
    return try #require(trace.events.first { $0.kind == .sent && $0.number == number })
  }
}
