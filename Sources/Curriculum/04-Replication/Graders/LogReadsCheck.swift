internal import Contracts
internal import Grading
internal import Raft
internal import RaftChecks
internal import RaftTesting
internal import Simulator

/// Step 4.10: a note for a server that goes through its whole log to handle one message or command.
///
/// The cost comparison adds up whole runs with short logs. That hides rare events, such as votes,
/// and doesn't show where the work is done.
extension ReplicationChecks {
  static var logReadsCheck: Check {
    Check(
      costRule.detailed(
        by: "Code that reads its whole log for one message or command passes with a note."),
      call: "A server with a long log"
    ) { check in
      try check.runOnce { simulation in
        var survey = LogReadsSurvey<State>(simulation)
        await survey.follow()
        await survey.lead()
        guard !survey.costlyActions.isEmpty else { return }
        let actions = survey.costlyActions.map { "to \($0)" }.joined(separator: ", ")
        throw Advice(
          note: "your server gets slower as its log grows. With \(survey.length) entries, it "
            + "scanned or copied most of them \(actions). `log.entries` copies the whole log, but "
            + "`log[index]`, `log.lastIndex`, and `log.lastTerm` take constant time.")
      }
    }
  }
}

/// Takes S1 through each routine action with a long log, and counts the entries that it reads.
///
/// It leaves out the actions for which the solution reads many entries too: resolving a conflict,
/// and catching up a peer that's far behind. It calls S1 directly, since tracing also reads logs.
private struct LogReadsSurvey<State: ReplicationContract> {
  /// The log's initial length. Half of it is more than S1 reads to build a full batch.
  let length: Int = 5_000
  /// The actions that read more than half of the log. Each one completes "to…".
  private(set) var costlyActions: [String] = []
  private let harness: ServerHarness<State>

  init(_ simulation: Simulation) {
    let saved = PersistentState(currentTerm: 1, log: Log(repeating: "a", count: length))
    harness = ServerHarness(simulation, servers: 3, saved: saved) { _, peer in
      peer == 2 ? .heartbeat(success: true, after: .milliseconds(1)) : .unreachable()
    }
  }

  /// Has S1 follow S2, commit its whole log, and then answer a candidate.
  mutating func follow() async {
    let server = harness.server
    let end = LogIndex(length)
    func request(after index: LogIndex, _ entries: [LogEntry] = []) -> AppendEntries {
      AppendEntries(
        term: 1, leaderID: 2, prevLogIndex: index, prevLogTerm: 1, entries: entries,
        leaderCommit: index)
    }
    _ = await server.receive(request(after: end))
    await harness.wait(for: .milliseconds(1))

    let entries = [LogEntry(term: 1, command: "b")]
    let requests = [
      ("handle a heartbeat", request(after: end)),
      ("append an entry", request(after: end, entries)),
      ("handle a duplicate request", request(after: end, entries)),
      ("commit an entry as a follower", request(after: end.next)),
      ("reject a request that starts past the end of its log", request(after: end + 5)),
    ]
    for (action, request) in requests {
      await measure(action) { _ = await server.receive(request) }
    }
    let vote = RequestVote(term: 2, candidateID: 3, lastLogIndex: end.next, lastLogTerm: 1)
    await measure("answer a vote request") { _ = await server.receive(vote) }
  }

  /// Has S1 win an election and commit a command with S2. S3's only reply is a late rejection.
  mutating func lead() async {
    let harness = harness
    let server = harness.server
    var election: RequestVote?
    await measure("start an election") { election = await server.becomeCandidate() }
    guard let election = Situation.reached("S1 starts an election", with: election) else { return }
    await measure("become the leader") {
      await server.receive(.init(term: election.term, voteGranted: true), from: 2, to: election)
    }
    let isLeader: Bool = await server.report.role == .leader
    guard Situation.isReached("S1 becomes the leader", if: isLeader) else { return }
    let request = await server.makeAppendEntries(for: 3)
    await measure("send heartbeats and handle a reply") {
      await harness.run(for: .milliseconds(10))
    }
    await measure("accept a command") {
      harness.simulation.spawn { _ = await server.submit("put x 1") }
    }
    await measure("replicate and commit a command") { await harness.run(for: .milliseconds(60)) }
    await measure("handle a rejection") {
      await server.receive(.init(term: request.term, success: false), from: 3, to: request)
    }
  }

  private mutating func measure(_ action: String, _ body: () async -> Void) async {
    CallMonitor.beginCall()
    let reads = await LogReads.count {
      await body()
      // Include the work of any tasks that the action started.
      await harness.wait(for: .microseconds(1))
    }
    if reads > length / 2 { costlyActions.append(action) }
  }
}
