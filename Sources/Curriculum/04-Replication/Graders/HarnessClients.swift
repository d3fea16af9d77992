internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Simulated clients of S1. Each client is a task that submits one command and records the outcome.
final class HarnessClients<State: ReplicationChapter>: Sendable {
  private struct Records {
    var outcomes: [Command: [Contracts.Outcome]] = [:]
    var tasks: [Command: Task<Void, Never>] = [:]
  }

  let harness: ServerHarness<State>
  private let records = Mutex(Records())

  init(_ harness: ServerHarness<State>) { self.harness = harness }

  /// Submits a command from a new client, even if another client has submitted the same command.
  func submit(_ command: Command) {
    harness.simulation.record("client", "submits \(command.text.abbreviated)")
    let task = Task {
      let outcome = await harness.submit(command, to: harness.server)
      harness.simulation.record(
        "client", "\(command.text.abbreviated): \(outcome.shortDescription)")
      records.withLock { $0.outcomes[command, default: []].append(outcome) }
    }
    records.withLock { $0.tasks[command] = task }
  }

  func submit(_ operation: KeyValue.Operation) { submit(operation.command) }

  /// Cancels the most recent client that submitted `command`.
  func cancel(_ command: Command) {
    harness.simulation.record("client", "cancels \(command.text.abbreviated)")
    records.withLock { $0.tasks[command] }?.cancel()
  }

  /// Returns the responses to `command`, in the order they arrived.
  func outcomes(of command: Command) -> [Contracts.Outcome] {
    records.withLock { $0.outcomes[command, default: []] }
  }

  /// The first response to `command`, or `nil` if no response has arrived.
  subscript(command: Command) -> Contracts.Outcome? { outcomes(of: command).first }

  subscript(operation: KeyValue.Operation) -> Contracts.Outcome? { self[operation.command] }

  func describeOutcome(of command: Command) -> String {
    self[command]?.shortDescription ?? "no response"
  }

  /// Returns the failure summary for a client whose response is missing or wrong.
  func summarizeWrongOutcome(of command: Command) -> String {
    "The client that submitted \"\(command.text.abbreviated)\" "
      + (self[command] == nil ? "never got a response." : "got the wrong response.")
  }
}

extension ServerHarness where State: ReplicationChapter {
  /// Returns a correct store's answer to each command that S1 has applied.
  func expectedAnswers<Store: StateMachine>(_: Store.Type) async -> [Command: KeyValue.Answer] {
    let report = await server.report
    var store = Store()
    var answers: [Command: KeyValue.Answer] = [:]
    for entry in uncompacted(report.log).entries.prefix(report.lastApplied.number) {
      answers[entry.command] = store.apply(entry.command)
    }
    return answers
  }

  /// Replaces S1's log from `index` onward with another leader's entries, and commits them.
  func overwriteLog(from index: LogIndex, leader: ServerID = 3, term: Term = 5) async {
    let log = await log
    let count = max(1, log.lastIndex.number - index.number + 1)
    let entries = (1...count).map { LogEntry(term: term, command: Command("z\($0)")) }
    await deliver(
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: index.previous,
        prevLogTerm: log.term(at: index.previous) ?? 0, entries: entries,
        leaderCommit: LogIndex(index.number + count - 1)))
  }

  /// Waits a few milliseconds, so that the server can respond to its clients.
  func settle() async { await wait(until: simulation.now + .milliseconds(5)) }
}
