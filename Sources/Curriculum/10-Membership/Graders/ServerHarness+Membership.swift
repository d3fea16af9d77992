internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator
internal import Tracing

/// Setup for chapter 10's checks. S2 starts as the leader of term 9, with entries from term 8.
extension ServerHarness where State: MembershipContract {
  func replicate(_ commands: [Command], commitIndex commit: Int = 0) async {
    let log = await log
    await deliver(
      AppendEntries(
        term: 9, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
        entries: commands.map { LogEntry(term: 8, command: $0) }, leaderCommit: LogIndex(commit)))
  }

  /// Delivers an entry from S3, the leader of the next term. The entry follows `index` in S1's log.
  func deliverEntryFromS3(after index: LogIndex, command: Command = "no-op") async {
    let (log, term) = (await log, await server.report.currentTerm.next)
    await deliver(
      AppendEntries(
        term: term, leaderID: 3, prevLogIndex: index, prevLogTerm: log.term(at: index) ?? 0,
        entries: [LogEntry(term: term, command: command)]))
  }

  /// Proposes `count` commands. Each uses a new key, so a snapshot never becomes due.
  func propose(_ count: Int) async {
    // Propose in batches, because some solutions are slow if many entries are uncommitted.
    for first in stride(from: 1, through: count, by: 50) {
      await invoke(handler: "propose") { server in
        for number in first..<min(first + 50, count + 1) {
          _ = server.propose(Command("put k\(number) 1"))
        }
      }
      if count > 50 { await run(until: simulation.now + .milliseconds(10)) }
    }
  }

  /// Commits the configuration `servers` on S1, and then makes S1 the leader.
  ///
  /// - Parameter committingOwnEntry: Whether S1 also commits an entry from its own term.
  func becomeLeader(_ servers: [ServerID], committingOwnEntry: Bool = true) async {
    await replicate([Command(configuration: servers)], commitIndex: 1)
    await runElection(voters: servers.filter { $0 != 1 })
    guard committingOwnEntry else { return }
    try? await server.persist()
    await acknowledge(from: servers)
  }

  func runElection(voters: [ServerID]) async {
    await invoke(handler: "becomeCandidate, with votes from \(voters.listed)") { server in
      let request = server.becomeCandidate()
      for peer in voters {
        let reply = RequestVote.Reply(term: request.term, voteGranted: true)
        server.receive(reply, from: peer, to: request)
      }
    }
  }

  /// Delivers acknowledgments from `peers` up to `index`, which defaults to S1's last index.
  func acknowledge(from peers: [ServerID], upTo index: LogIndex? = nil) async {
    await invoke(handler: "replies from \(peers.filter { $0 != 1 }.listed)") { server in
      let (log, term) = (server.report.log, server.report.currentTerm)
      let last = index ?? log.lastIndex
      let request = AppendEntries(
        term: term, leaderID: 1, prevLogIndex: last, prevLogTerm: log.term(at: last) ?? 0,
        leaderCommit: server.report.commitIndex)
      for peer in peers where peer != 1 {
        server.receive(AppendEntries.Reply(term: term, success: true), from: peer, to: request)
      }
    }
  }

  /// Proposes a configuration change, and returns whether S1 accepted it.
  func requestChange(to servers: [ServerID]) async -> Bool {
    let proposal = await invoke(handler: "propose") { $0.propose(Command(configuration: servers)) }
    try? await server.persist()
    if case .accepted = proposal { return true }
    return false
  }

  /// Retries a configuration change every 20 ms, until S1 accepts it or `deadline` passes.
  func requestChange(to servers: [ServerID], until deadline: Duration) async -> Bool {
    while simulation.now < deadline {
      await run(until: simulation.now + .milliseconds(20), pollInterval: .milliseconds(5))
      if await requestChange(to: servers) { return true }
    }
    return false
  }
}

extension ModelFollowers {
  /// Returns a script that replies to every request after `delay` milliseconds.
  func replying(after delay: Int = 3) -> ScriptedPeers.Script {
    { self.reply($0, $1, after: .milliseconds(delay), withHints: true) }
  }
}
