internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Synchronization

/// Clients of S1, each a task of its own that submits one command and notes the answer.
final class HarnessClients<State: ReplicationChapter>: Sendable {
  private struct Records {
    var outcomes: [Command: [Contracts.Outcome]] = [:]
    var tasks: [Command: Task<Void, Never>] = [:]
  }

  private let harness: ServerHarness<State>
  private let records = Mutex(Records())

  init(_ scene: ServerHarness<State>) { self.harness = scene }

  /// Submits a command, for a client of its own: others may submit the same.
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

  /// The client goes away, the last one of those that submitted the command.
  func cancel(_ command: Command) {
    harness.simulation.record("client", "goes away, with \(command.text.abbreviated)")
    records.withLock { $0.tasks[command] }?.cancel()
  }

  /// What the clients of a command were answered, in the order of the answers.
  func outcomes(of command: Command) -> [Contracts.Outcome] {
    records.withLock { $0.outcomes[command, default: []] }
  }

  /// The answer to the first client that submitted the command; nil while none has one.
  subscript(command: Command) -> Contracts.Outcome? { outcomes(of: command).first }

  subscript(operation: KeyValue.Operation) -> Contracts.Outcome? { self[operation.command] }

  func describeOutcome(of command: Command) -> String {
    self[command]?.shortDescription ?? "nothing yet"
  }
}

extension ServerHarness where State: ReplicationChapter {
  /// What the store answers at each index of S1's log, as far as it is applied.
  func expectedAnswers<Store: StateMachine>(_: Store.Type) async -> [Command: KeyValue.Answer] {
    let report = await server.report
    var store = Store()
    var answers: [Command: KeyValue.Answer] = [:]
    for entry in uncompacted(report.log).entries.prefix(report.lastApplied.number) {
      answers[entry.command] = store.apply(entry.command)
    }
    return answers
  }

  /// Another leader's log takes the place of S1's from `index` on, and all of it is committed.
  func overwriteLog(from index: LogIndex, by leader: ServerID = 3, term: Term = 5) async {
    let log = await log
    let count = max(1, log.lastIndex.number - index.number + 1)
    let entries = (1...count).map { LogEntry(term: term, command: Command("z\($0)")) }
    await deliver(
      AppendEntries(
        term: term, leaderID: leader, prevLogIndex: index.previous,
        prevLogTerm: log.term(at: index.previous) ?? 0, entries: entries,
        leaderCommit: LogIndex(index.number + count - 1)))
  }

  /// Lets a few milliseconds pass, in which the server can answer its clients.
  func settle() async { await wait(until: simulation.now + .milliseconds(5)) }
}
