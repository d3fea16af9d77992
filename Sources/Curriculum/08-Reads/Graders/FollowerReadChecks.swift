internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 8.6: a follower asks the leader how far it must be, and reads from its own store.
extension ReadsChecks {
  @Checks static var followerReadChecks: [Check] {
    Checks.defaults(calling: "readAsFollower(key)", section: "dissertation, §6.4")

    let call = "receive(ReadIndex(…))"
    // Kills: a follower that gives its own commit index.
    Check(
      "8.6.no-index", "A server that does not lead gives no index.",
      calling: call
    ) { runs in
      try forEachNonLeaderRole(runs) { scene, role in
        let reply = scene.readIndexProbe
        await scene.run(until: scene.simulation.now + .milliseconds(5))
        try runs.expect(
          reply.result == false,
          "S1 is \(role). S3 asked it for the read index.",
          [Fact("index given", reply.resultDescription)],
          reference: "false")
      }
    }

    freshQuorumCheck("8.6.since-the-call", call, by: 3) { $0.readIndexProbe }
    lostLeadershipCheck("8.6.no-longer", "an old index is given") { $0.staleReadIndexProbe }

    // Kills: the commit index of a new leader; an index that no entry has; what S3 has.
    Check(
      "8.6.index", "The leader gives the read index that a read of its own would have.",
      calling: call
    ) { runs in
      // S1 has just won, and knows of no commit; or it has led for a while.
      for (refusals, time) in [(5, 10), (0, 150)] {
        try runs.runOnce { simulation in
          let scene = await makeNewLeader(
            simulation, servers: 3, rejections: refusals, laggingPeer: 3)
          for text in ["put a 41", "put a 42"] { _ = await scene.server.propose(Command(text)) }
          await scene.run(until: .milliseconds(time))
          let least = max(40, await scene.server.report.commitIndex)
          let reply = PendingCall(scene, "receive(ReadIndex(…))") {
            await $0.receive(ReadIndex(term: 2, readerID: 3)).index
          }
          await scene.run(until: .seconds(1))
          let last = await scene.log.lastIndex
          if let index = reply.result ?? nil, (least...last).contains(index) { return }
          throw runs.violation(
            "S1 leads term 2, which began with index 41. Its log ends at index \(last), and "
              + "entries are committed up to \(await scene.server.report.commitIndex).",
            [Fact("index", reply.resultDescription)], reference: (least...last).shortDescription)
        }
      }
    }

    // Kills: a look into the store without asking, or before the store is there; an index that was
    // given for an earlier read; a follower that always refuses.
    Check(
      "8.6.present",
      "A read on a follower finds what was committed when it began, once the entries are there."
    ) { runs in
      try runs.runSeeds(15) { simulation in
        // What S2 has committed when its clients stop. Some questions may leave later than that.
        let end = TaskResults<Int>()
        let scene = ServerHarness<State>(simulation, servers: 3 + simulation.randomInt(below: 3)) {
          message, _ in
          // Real servers refuse what is sent in the name of another one.
          guard message.sender == 1 else { return .unreachable() }
          let index = LogIndex(end[1] ?? leaderCommitIndex(at: simulation.now))
          return .init(to: ReadIndex.self, after: .milliseconds(simulation.randomInt(below: 20))) {
            ReadIndex.Reply(term: $0.term, index: index)
          }
        }
        var (sent, reads) = (0, [(least: Int, read: PendingCall<Contracts.Outcome>)]())
        for step in 1...30 {
          // S1 gets the entries late. At the end it has all of them.
          let last =
            leaderCommitIndex(at: simulation.now)
            - (step == 30 ? 0 : simulation.randomInt(below: 6))
          if step == 30 { end[1] = last }
          sent = await scene.follow(from: sent, to: max(last, sent))
          if step < 30 {
            reads.append((leaderCommitIndex(at: simulation.now), scene.readAsFollower()))
            await scene.run(
              until: simulation.now + .milliseconds(1 + simulation.randomInt(below: 20)))
          } else {
            await scene.run(until: simulation.now + .milliseconds(100))
          }
        }
        for (least, read) in reads {
          if case .applied(.value(let value?)) = read.result, Int(value) ?? 0 >= least { continue }
          throw runs.violation(
            "S2 leads, and puts a to 1, 2, 3 and so on. S1 gets the entries late, and clients read "
              + "there.",
            [
              Fact("committed when the read began", "put a \(least)"),
              Fact("read", read.resultDescription),
            ],
            reference: "\(least) or more")
        }
      }
    }

    // Kills: a follower that takes the index for its own commit index, or any entry there for the
    // right one.
    Check(
      "8.6.applied",
      "A follower reads when the leader's entry is applied: its own may be another one."
    ) { runs in
      try runs.withServer(
        State.self, servers: 3,
        peers: { _, _ in
          .init(to: ReadIndex.self, after: .milliseconds(5)) { .init(term: $0.term, index: 2) }
        }
      ) { scene in
        func entry(_ term: Term, _ text: String) -> LogEntry {
          LogEntry(term: term, command: Command(text))
        }
        await scene.deliver(
          AppendEntries(
            term: 1, leaderID: 3, entries: [entry(1, "put a 1"), entry(1, "put a 9")],
            leaderCommit: 1))
        // S1 refuses this one, as its entry there is of term 1.
        await scene.deliver(
          AppendEntries(term: 2, leaderID: 2, prevLogIndex: 2, prevLogTerm: 2, leaderCommit: 2))
        let read = scene.readAsFollower()
        await scene.run(until: .milliseconds(30))
        await scene.deliver(
          AppendEntries(
            term: 2, leaderID: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, "put a 2")],
            leaderCommit: 2))
        await scene.run(until: .milliseconds(60))
        if read.result == .applied(.value("2")) { return }
        throw runs.violation(
          "S1 had “put a 9” at index 2. It follows S2, which has committed “put a 2” there. A "
            + "client read from S1, and 25 ms later S1 got that entry.",
          [Fact("read", read.resultDescription)],
          reference: "value \"2\"")
      }
    }

    // Kills: a follower that asks again and again, until it has all that there is.
    Check(
      "8.6.busy", "A read on a follower ends, though the leader always has more."
    ) { runs in
      try runs.runOnce { simulation in
        let scene = ServerHarness<State>(simulation, servers: 3) { _, _ in
          let index = LogIndex(5 + Int(simulation.now / .milliseconds(5)))
          return .init(to: ReadIndex.self, after: .milliseconds(4)) {
            .init(term: $0.term, index: index)
          }
        }
        var (sent, read) = (
          await scene.follow(from: 0, to: 1), nil as PendingCall<Contracts.Outcome>?
        )
        for _ in 1...80 {
          sent = await scene.follow(from: sent, to: sent + 1)
          if sent == 5 { read = scene.readAsFollower() }
          await scene.run(until: simulation.now + .milliseconds(5))
        }
        if case .applied = read?.result { return }
        throw runs.violation(
          "S2 commits an entry every 5 ms, and S1 gets each some milliseconds later.",
          [Fact("read, 380 ms later", read?.resultDescription ?? "nothing")], reference: "answered")
      }
    }

    // Kills: a follower that reads from its store where it cannot know; a wait that never ends.
    Check(
      "8.6.ends",
      "A read on a follower ends, also where no index comes, or no entry with that index."
    ) { runs in
      for end in [
        "S2 did not answer", "S2 led no longer", "S3 led term 5, with a short log",
        "S2 led term 5, with a short log", "S3 led term 5 before S2 answered",
      ] {
        let (newLeader, isLate) = (end.contains("term 5"), end.hasSuffix("answered"))
        try runs.runOnce { simulation in
          let scene = ServerHarness<State>(simulation, servers: 3) { _, peer in
            if end.hasPrefix("S2 did") || peer == 3 { return .unreachable() }
            return .init(to: ReadIndex.self, after: .milliseconds(isLate ? 30 : 5)) {
              .init(term: $0.term, index: !newLeader ? nil : $0.term == 1 ? 9 : 4)
            }
          }
          _ = await scene.follow(from: 0, to: 3)
          let read = scene.readAsFollower()
          await scene.run(until: .milliseconds(20))
          if newLeader {
            await scene.deliver(
              AppendEntries(
                term: 5, leaderID: end.hasPrefix("S3") ? 3 : 2, prevLogIndex: 3, prevLogTerm: 1,
                entries: [LogEntry(term: 5, command: "no-op")], leaderCommit: 4))
          }
          // A server that waits for a reply learns after 500 ms that none comes. It may ask again.
          await scene.run(until: .seconds(3))
          switch read.result {
          case .refused, .unknown: return
          // It may ask the same server again, in the new term.
          case .applied where end.hasPrefix("S2 led term 5"): return
          default:
            throw runs.violation(
              "S1 followed S2, and a client read there. \(end).",
              [Fact("read", read.resultDescription)],
              reference: "refused")
          }
        }
      }
    }

    // Kills: terms that are not read, so that a leader of the past goes on.
    Check(
      "8.6.terms", "A later term counts in these messages, too: both hand it to observe.",
      section: "§5.1", calling: "receive(ReadIndex(…)), readAsFollower(key)"
    ) { runs in
      for isAsked in [true, false] {
        try runs.withServer(
          State.self, servers: 3,
          peers: { _, _ in
            .init(to: ReadIndex.self, after: .milliseconds(5)) { _ in .init(term: 9, index: nil) }
          }
        ) { scene in
          if isAsked {
            await scene.makeLeader()
            scene.simulation.spawn {
              _ = await scene.server.receive(ReadIndex(term: 9, readerID: 3))
            }
          } else {
            _ = await scene.follow(from: 0, to: 3)
            _ = scene.readAsFollower()
          }
          await scene.wait(until: .milliseconds(20))
          let report = await scene.server.report
          try runs.expect(
            report.currentTerm == 9 && report.role != .leader,
            isAsked ? "S1 led term 1, and S3 asked it in term 9." : "S2 answered S1 in term 9.",
            [Fact("S1 is", report.shortDescription)], reference: "a follower in term 9")
        }
      }
    }

    freshQuorumCheck("8.6.old-question", "isStillLeader()") { $0.leadershipProbeWithDelayedRequest }
    electionDuringReadChecks
  }

  /// S2 leads, and commits an entry every 7 ms: each puts a to its own index.
  private static func leaderCommitIndex(at time: Duration) -> Int {
    1 + Int(time / .milliseconds(7))
  }
}
