internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

// S1 among servers that come and go. At first S2 leads, in term 9, and its entries are of term 8.

extension ServerHarness where State: MembershipChapter {
  /// S2 sends S1 these commands, and says how many entries are committed.
  @discardableResult
  func follow(_ commands: [Command], committing commit: Int = 0) async -> AppendEntries.Reply? {
    let log = await log
    return await deliver(
      AppendEntries(
        term: 9, leaderID: 2, prevLogIndex: log.lastIndex, prevLogTerm: log.lastTerm,
        entries: commands.map { LogEntry(term: 8, command: $0) }, leaderCommit: LogIndex(commit)))
  }

  /// S3 leads the next term, and puts its own entry after `index` in S1's log.
  func followS3(after index: LogIndex, with command: Command = "no-op") async {
    let (log, term) = (await log, await server.report.currentTerm.next)
    await deliver(
      AppendEntries(
        term: term, leaderID: 3, prevLogIndex: index, prevLogTerm: log.term(at: index) ?? 0,
        entries: [LogEntry(term: term, command: command)]))
  }

  /// Clients hand S1 so many commands, each with a key of its own: then no snapshot is due.
  func propose(_ count: Int) async {
    // Not all at the same moment: then a server may take its time with what is not committed yet.
    for first in stride(from: 1, through: count, by: 50) {
      await invoke(handler: "propose") { server in
        for number in first..<min(first + 50, count + 1) {
          _ = server.propose(Command("put k\(number) 1"))
        }
      }
      if count > 50 { await run(until: simulation.now + .milliseconds(10)) }
    }
  }

  /// S1 leads a cluster of these servers. What the others had before is committed.
  ///
  /// - Parameter isSettled: whether an entry of S1's own term is committed, too.
  func lead(_ servers: [ServerID], committingOwnEntry: Bool = true) async {
    await follow([Command(servers: servers)], committing: 1)
    await lead(withVotesOf: servers.filter { $0 != 1 })
    guard committingOwnEntry else { return }
    try? await server.save()
    await acknowledge(from: servers)
  }

  /// S1 stands, and these servers vote for it.
  func lead(withVotesOf voters: [ServerID]) async {
    await invoke(handler: "becomeCandidate, and votes of \(voters.listed)") { server in
      let request = server.becomeCandidate()
      for peer in voters {
        let reply = RequestVote.Reply(term: request.term, voteGranted: true)
        server.receive(reply, from: peer, to: request)
      }
    }
  }

  /// These peers say that they have S1's log, up to `index` or all of it.
  func acknowledge(from peers: [ServerID], upTo index: LogIndex? = nil) async {
    await invoke(handler: "replies of \(peers.filter { $0 != 1 }.listed)") { server in
      let (log, term) = (server.report.log, server.report.currentTerm)
      let last = index ?? log.lastIndex
      let request = AppendEntries(
        term: term, leaderID: 1, prevLogIndex: last, prevLogTerm: log.term(at: last) ?? 0,
        leaderCommit: server.report.commitIndex)
      for peer in peers where peer != 1 {
        server.receive(
          AppendEntries.Reply(term: term, success: true), from: peer, to: request)
      }
    }
  }

  /// Asks S1 for a change of the cluster; says whether it took the entry.
  func requestChange(to servers: [ServerID]) async -> Bool {
    let proposal = await invoke(handler: "propose") { $0.propose(Command(servers: servers)) }
    try? await server.save()
    if case .accepted = proposal { return true }
    return false
  }

  /// Asks for a change every 20 ms, until S1 takes it or the time has come.
  func requestChange(to servers: [ServerID], until end: Duration) async -> Bool {
    while simulation.now < end {
      await run(until: simulation.now + .milliseconds(20), pollInterval: .milliseconds(5))
      if await requestChange(to: servers) { return true }
    }
    return false
  }
}

extension [ServerID] {
  /// "S1, S2 and S3", or that there is none.
  var namesOrNone: String { isEmpty ? "no server" : listed }

  /// Whether these are more than half of each list that is not empty.
  func isQuorum(of lists: [[ServerID]]) -> Bool {
    lists.allSatisfy { $0.isEmpty || Quorum(of: $0.count).isReached(by: $0.count(where: contains)) }
  }

  /// Every choice among these servers, beginning with none.
  var subsets: [[ServerID]] { reduce([[]]) { sets, id in sets + sets.map { $0 + [id] } } }
}

extension Command {
  /// One list, or two if `next` is not empty.
  init(_ servers: [ServerID], next: [ServerID]) {
    self = next.isEmpty ? Command(servers: servers) : Command(servers: servers, then: next)
  }
}

extension ModelFollowers {
  /// They answer everything after so many milliseconds.
  func replying(after delay: Int = 3) -> ScriptedPeers.Script {
    { self.reply($0, $1, after: .milliseconds(delay), withHints: true) }
  }
}
