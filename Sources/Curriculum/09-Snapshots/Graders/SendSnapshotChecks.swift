internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.7 and 9.9: a leader whose log has no longer what a peer lacks.
extension SnapshotsChecks {
  @Checks static var sendingSnapshots: [Check] {
    let heartbeats = HeartbeatChecks<State>(step: "9.7", reply: .heartbeat(success: true))
    Checks.defaults(calling: "heartbeatIntervalElapsed()", section: "§7")

    heartbeats.leaderOnly
    heartbeats.sendsToPeersOnly
    heartbeats.sendsConcurrently
    heartbeats.restartsTimer
    heartbeats.slowPeer
    heartbeats.slowReplies
    heartbeats.everyReply
    heartbeats.silentPeer
    catchUpCheck(
      "9.7.snapshot", "A peer that lacks entries which are in the snapshot gets the snapshot.",
      followersHave: [0, 3, 11])
    catchUpCheck(
      "9.7.entries", "A peer that lacks only what the log has gets entries, and no snapshot.",
      followersHave: [20, 15, 12])

    Check("9.7.nothing-new", "A peer that lacks nothing gets heartbeats, also from an empty log.") {
      runs in
      try runs.withServer(State.self, disk: DiskContents()) { _, _ in
        // S2 has all entries. A snapshot, which it does not need, gets no reply.
        .init(to: AppendEntries.self, after: .zero) { .init(term: $0.term, success: true) }
      } _: { scene in
        await scene.follow(upTo: 20, applying: 20)
        await scene.takeSnapshot()
        await scene.makeLeader()
        await scene.run(until: .milliseconds(500))
        try runs.expect(
          scene.appendEntries(to: 2).count >= 8,
          "S1 led for ten intervals. Its snapshot has all entries, and so has S2.",
          [Fact("S2 was sent", "\(scene.appendEntries(to: 2).count) heartbeats")], reference: "10")
      }
    }

    Check("9.7.others", "A peer that needs the snapshot, and is away, disturbs no other.") { runs in
      for wait in [10, 5_000] {
        try runs.withServer(State.self, disk: DiskContents()) { _, peer in
          peer == 2
            ? .unreachable(after: .milliseconds(wait))
            : .heartbeat(success: true, after: .milliseconds(30))
        } _: { scene in
          await scene.follow(upTo: 20, applying: 18)
          await scene.takeSnapshot()
          await scene.makeLeader()
          await scene.rejectEntries()
          await scene.run(until: .milliseconds(500))
          let count = scene.appendEntries(to: 3).count { $0.acknowledgedIndex != nil }
          try runs.expect(
            count >= 8,
            "S1 led for ten intervals. Each snapshot for S2 failed after \(wait) ms, and S3 "
              + "replied after 30 ms.", [Fact("S1 got", "\(count) replies of S3")], reference: "10")
        }
      }
    }

    // Kills: a message that is made when another server leads already.
    Check("9.7.own-term", "What a leader sends is of the term that it leads.") { runs in
      try runs.withServer(State.self, disk: DiskContents(), seeds: 100) { scene in
        await scene.follow(upTo: 20, applying: 18)
        await scene.takeSnapshot()
        for _ in 10...11 {
          await scene.makeLeader()
          await scene.rejectEntries()
        }
        scene.fireHeartbeatTimer()
        scene.simulation.spawn { await scene.deliver(RequestVote(term: 15, candidateID: 3)) }
        await scene.wait(until: .milliseconds(50))
        for sent in scene.network.sentRPCs {
          try runs.expect(
            sent.message.term == 11,
            "S1 led terms 10 and 11, and S3 opened term 15 while the heartbeats went out.",
            [Fact("\(sent.peer) was sent", sent.message.shortDescription)],
            reference: "term 11, or nothing")
        }
      }
    }
  }

  /// S1 leads with a snapshot up to 12 and entries up to 20; it knows nothing of its peers. S2 has
  /// entries up to one of these, and S3 has them all, unless both have none. A new command comes.
  ///
  /// - Parameter replies: whether peers reply to a snapshot. The rule for that is 9.9's.
  private static func catchUpCheck(
    _ id: String, _ sentence: String, followersHave held: [Int], replies: Bool = false
  ) -> Check {
    Check(id, sentence) { runs in
      for held in held {
        let log = Log(stride(from: 1, through: held, by: 1).map(LogFixture.entry))
        let followers = ModelFollowers(
          [2, 3],
          saved: [
            2: PersistentState(currentTerm: LogFixture.currentTerm, log: log),
            3: PersistentState(
              currentTerm: LogFixture.currentTerm,
              log: held == 0 ? log : Log((1...20).map(LogFixture.entry))),
          ])
        let lost = TaskResults<Bool>()
        try runs.withServer(State.self, disk: DiskContents()) { message, peer in
          // Also where peers reply, the first snapshot gets lost.
          if message.base is InstallSnapshot, !replies || lost[1] == nil {
            lost[1] = true
            return .unreachable(after: .milliseconds(900))
          }
          return followers.reply(message, peer, after: .milliseconds(2))
        } _: { scene in
          await scene.follow(upTo: 20, applying: 12)
          await scene.takeSnapshot()
          await scene.follow(upTo: 20, applying: 16)
          let base = await scene.log.baseIndex
          await scene.makeLeader()
          // Long enough for a leader that goes back one entry at a time.
          await scene.run(until: .seconds(2))
          await scene.invoke(handler: "propose") { _ = $0.propose("put k1 new") }
          await scene.run(until: .seconds(4))
          let happened =
            "S1 leads with a snapshot up to 12, and entries up to 20. S2 had "
            + (held == 0 ? "nothing, and neither had S3." : "entries up to \(held).")
          try await verifySentMessages(scene, happened, held, base, runs)
          guard replies else { return }
          let (has, all) = (followers.log(of: 2), await scene.log)
          try runs.expect(
            has.lastIndex == all.lastIndex && has.lastTerm == all.lastTerm,
            happened + " Both could reach each other for 4 s, and a new command came.",
            [Fact("S2 has", "entries up to \(has.lastIndex)")],
            reference: "everything up to \(all.lastIndex)")
        }
      }
    }
  }

  /// S1 has sent pieces of its log, and its snapshot where it was needed: again until it arrived.
  private static func verifySentMessages(
    _ scene: ServerHarness<State>, _ happened: String, _ held: Int, _ base: LogIndex,
    _ runs: CheckContext
  ) async throws {
    let log = await scene.log
    for sent in scene.sentAppendEntries where !sent.isSlice(of: log) {
      let previous = sent.message.prevLogIndex
      // Before the first entry of all, every log agrees. And S1 may have cut its log since.
      if previous == 0 && sent.message.entries.isEmpty
        || base..<max(base, log.baseIndex) ~= previous
      {
        continue
      }
      let isGone = previous < base
      throw runs.violation(
        happened, [Fact("\(sent.peer) was sent", sent.message.fullDescription)],
        reference: isGone
          ? "the snapshot: S1 does not know the term of entry \(previous) any more"
          : "a piece of S1's log")
    }
    let snapshots = scene.network.sentRPCs.filter { $0.message.base is InstallSnapshot }
    for request in snapshots.compactMap({ $0.message.base as? InstallSnapshot }) {
      let last = request.snapshot.lastIncludedIndex
      try runs.expect(
        request.term == LogFixture.currentTerm.next && request.leaderID == 1
          && (last > 20 || request.snapshot.lastIncludedTerm == LogFixture.term(at: last.number)),
        happened, [Fact("S1 sent", AnyMessage(request).shortDescription)],
        reference: "its term, its name and its snapshot")
      guard last <= 20 else { continue }
      try runs.expect(
        happened + " S1 sent a snapshot up to \(last).",
        try? State.Store(contents: request.snapshot.contents), upTo: last)
    }
    let times = scene.network.sentRPCs.filter { $0.peer == 2 }.map(\.time)
    let pause = zip(times, times.dropFirst()).map { $1 - $0 }.max() ?? .zero
    try runs.expect(
      pause < .milliseconds(200), happened + " Its snapshot was lost on the way.",
      [Fact("S2 heard nothing", "for \(ResultFormatter.describe(pause))")],
      reference: "a heartbeat every 50 ms, or the snapshot again")
    try runs.expect(
      held > 0 || base == 0 || Set(snapshots.map(\.peer)) == [2, 3], happened,
      [Fact("S1 sent its snapshot to", Set(snapshots.map(\.peer)).listed)], reference: "S2 and S3")
    let isNeeded = LogIndex(held) < base
    try runs.expect(
      isNeeded ? snapshots.count > 1 : snapshots.isEmpty, happened,
      [Fact("S1 sent", "\(snapshots.count) snapshots")],
      reference: isNeeded ? "its snapshot to S2, and again when it got lost" : "none")
  }

  // MARK: - 9.9

  @Checks static var snapshotReplies: [Check] {
    Checks.defaults(calling: "receive(reply, from: peer, to: request)", section: "§7")

    replyCheck("9.9.what-was-sent", "A peer has what was sent to it, not what the leader has now.")
    {
      scene, request, _ in
      await scene.reply(to: request, in: request.term)
      return (12, 13...21)
    }

    replyCheck("9.9.goes-on", "After its snapshot, a peer gets the entries that follow.") {
      scene, _, later in
      await scene.reply(to: later, in: later.term)
      return (18, 19...21)
    }

    replyCheck("9.9.later-term", "A reply from a later term ends the leader's own.") {
      scene, request, _ in
      await scene.reply(to: request, in: request.term)
      await scene.reply(to: request, in: 99)
      return nil
    }

    replyCheck("9.9.earlier-term", "A reply counts in the term in which it was asked for.") {
      scene, request, _ in
      await scene.deliver(RequestVote(term: 20, candidateID: 3))
      await scene.makeLeader()
      await scene.reply(to: request, in: request.term)
      // A peer that refuses the old request replies from the present term.
      await scene.reply(to: request, in: 21)
      return (0, 1...21)
    }

    replyCheck("9.9.never-back", "A reply that comes late takes nothing back.") {
      scene, request, later in
      await scene.reply(to: later, in: later.term)
      await scene.reply(to: request, in: request.term)
      return (18, 19...21)
    }

    catchUpCheck(
      "9.9.then-the-rest", "A peer that was away for long has everything in the end.",
      followersHave: [0, 3, 9], replies: true)
  }

  /// S1 leads, and has sent S2 a snapshot up to 12. By now it has another one, up to 18.
  ///
  /// - Parameter answer: hands over replies; returns matchIndex and nextIndex as they must be then,
  ///   or nil where S1 must follow.
  private static func replyCheck(
    _ id: String, _ sentence: String,
    _ answer:
      @escaping @Sendable (
        ServerHarness<State>, _ request: InstallSnapshot, _ later: InstallSnapshot
      ) async -> (match: LogIndex, next: ClosedRange<LogIndex>)?
  ) -> Check {
    Check(id, sentence) { runs in
      try runs.withServer(State.self) { scene in
        await scene.follow(upTo: 20, applying: 18)
        await scene.takeSnapshot()
        await scene.makeLeader()
        await scene.rejectEntries()
        let term = await scene.server.report.currentTerm
        let requests = [12, 18].map { last in
          InstallSnapshot(
            term: term, leaderID: 1, snapshot: LogFixture.snapshot(upTo: last, of: State.Store.self)
          )
        }
        let right = await answer(scene, requests[0], requests[1])
        let report = await scene.server.report
        let (match, next) = (report.matchIndex[2] ?? 0, report.nextIndex[2] ?? 0)
        guard let right else {
          return try runs.expect(
            report.role == .follower && report.currentTerm == 99,
            "S1 led term \(term). S2 replied from term 99.",
            [Fact("S1 has", report.shortDescription)],
            reference: "term 99, follower")
        }
        try runs.expect(
          match == right.match && right.next.contains(next) && report.role == .leader,
          "S1 leads term \(report.currentTerm). S2 replied to what S1 sent in term \(term): a "
            + "snapshot up to \(max(12, right.match)).",
          [Fact("of S2 it notes", "matchIndex \(match), nextIndex \(next)")],
          reference: "matchIndex \(right.match), nextIndex \(right.next.lowerBound) or more")
      }
    }
  }
}

extension ServerHarness where State: SnapshotsChapter {
  /// S2 refuses entries until S1 has none any more that S2 might lack.
  fileprivate func rejectEntries() async {
    await invoke(handler: "refusals of S2") { server in
      while server.snapshot(for: 2) == nil, server.report.nextIndex[2] ?? 1 > 1 {
        let request = server.entries(for: 2)
        server.receive(
          AppendEntries.Reply(term: request.term, success: false), from: 2, to: request)
      }
    }
  }

  /// S2 replies to a snapshot, from this term.
  fileprivate func reply(to request: InstallSnapshot, in term: Term) async {
    await invoke(handler: "S2's reply to a snapshot") {
      $0.receive(InstallSnapshot.Reply(term: term), from: 2, to: request)
    }
  }
}
