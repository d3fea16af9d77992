internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

extension Scene where State: ReplicationChapter {
  /// Hands S1 a client's command, by its rule, and returns S1's answer.
  @discardableResult
  func propose(_ command: Command) async -> Proposal {
    simulation.record("client", "proposes \(command.text.shortened)")
    return await looking(at: "propose") {
      $0.propose(command)
    } describe: { event, _ in
      event.command = Trace.short(command)
    }
  }

  /// The index that S1 gave the command; nil where it refused it.
  func index(_ command: Command) async -> LogIndex? {
    guard case .accepted(let index, _) = await propose(command) else { return nil }
    return index
  }
}
