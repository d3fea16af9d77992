internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

extension ServerHarness where State: ReplicationChapter {
  /// Hands S1 a client's command, by its rule, and returns S1's answer.
  @discardableResult
  func propose(_ command: Command) async -> Proposal {
    simulation.record("client", "proposes \(command.text.abbreviated)")
    return await invoke(handler: "propose") {
      remember(command, for: $0)
      return $0.propose(command)
    } describe: { event, _ in
      event.command = Trace.abbreviated(command)
    }
  }

  /// Hands S1 a client's command, and waits for the outcome.
  func submit(_ command: Command, to server: isolated State) async -> Outcome {
    remember(command, for: server)
    return await server.submit(command)
  }

  /// A server alone sends its entries to no peer, so they are noted here.
  private func remember(_ command: Command, for server: isolated State) {
    guard peers.isEmpty else { return }
    let report = server.report
    remember([LogEntry(term: report.currentTerm, command: command)], after: report.log.lastIndex)
  }

  /// The index that S1 gave the command; nil where it refused it.
  func proposeAndGetIndex(_ command: Command) async -> LogIndex? {
    guard case .accepted(let index, _) = await propose(command) else { return nil }
    return index
  }
}
