internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 4.5, over many messages: refusals, peers that are far behind, and replies in every order.
extension ReplicationChecks {

  @Checks static var catchUpChecks: [Check] {
    Checks.defaults(calling: "heartbeatIntervalElapsed()", section: "§5.3")

    // Kills: a reply of a term that is over, taken for one of this.
    Check("4.5.earlier-term", "An acknowledgement counts in the term in which it was asked for.") {
      runs in
      for isRight in [true, false] {
        try runs.withServer(
          State.self, servers: 3,
          saved: PersistentState(currentTerm: 1, log: [LogEntry(term: 1, command: "a")]),
          peers: { _, _ in .heartbeat(success: isRight, after: .milliseconds(300)) }
        ) { scene in
          await scene.makeLeader()
          await scene.propose("x")
          await scene.run(until: .milliseconds(20))
          await scene.deliverTerm5VoteRequest()
          await scene.makeLeader()
          let log = await scene.log
          await scene.run(until: .milliseconds(310))
          let happened =
            "S1 led in term 2, and leads again in term 6. "
            + "Then came the replies to what it had sent in term 2."
          try await expectSoundMatchIndexes(scene, runs, happened)
          let next = await scene.server.report.nextIndex
          for peer in scene.peers where (next[peer] ?? 1) > log.lastIndex.next {
            throw runs.violation(
              happened, [Fact("nextIndex[\(peer)]", "\(next[peer] ?? 0)")],
              reference: "\(log.lastIndex.next) at the most")
          }
        }
      }
    }

    // Kills: a refusal that changes nothing, backs up for ever, or below the first entry; a refusal
    // that is not read, since it takes longer than an interval.
    Check(
      "4.5.backs-up",
      "After a refusal a peer is asked about an earlier entry, until it agrees, and gets the rest."
    ) { runs in
      let entries = (1...6).map { LogEntry(term: Term(($0 + 1) / 2), command: Command("a\($0)")) }
      for (agreed, delay) in [(0, 1), (1, 1), (3, 1), (5, 1), (3, 120)] {
        try runs.runOnce { simulation in
          let held = Array(entries.prefix(agreed))
          let followers = ModelFollowers(
            [2], saved: [2: PersistentState(currentTerm: 3, log: Log(held))])
          let scene = ServerHarness<State>(
            simulation, servers: 2, saved: PersistentState(currentTerm: 3, log: Log(entries))
          ) { followers.reply($0, $1, after: .milliseconds(delay)) }
          await scene.makeLeader()
          await scene.run(until: .seconds(2))
          let log = await scene.log
          let again = scene.repeatedProbe(to: 2)
          if again == nil, followers.peers(differingFrom: log).isEmpty { return }
          throw runs.violation(
            "S2 has \(agreed) of S1's entries and refused what went after a later one. "
              + (again.map { "S1 had that answer, and sent what goes after \($0) again." }
                ?? "S1 did not go back as it should.") + " Each reply took \(delay) ms.",
            [
              Fact("S1 has", log.fullDescription),
              Fact("S2 has", followers.log(of: 2).fullDescription),
              Fact(
                "S1 sent",
                scene.appendEntries(to: 2).abbreviated { "after \($0.message.prevLogIndex)" }),
            ], reference: "after an earlier entry each time, and then the rest")
        }
      }
    }

    // Kills: nextIndex raised when a message is sent, and never again lowered; a lost message
    // taken for an answer; a peer that is behind and stays there.
    Check("4.5.gets-everything", "Every peer that can be reached has the leader's log in the end.")
    { runs in
      try runs.runSeeds(8) { simulation in
        var saved: [ServerID: PersistentState] = [:]
        let common = (1...4).map { LogEntry(term: Term($0), command: Command("a\($0)")) }
        // S2 has nothing, S3 lacks some entries, S4 and S5 have other entries as well.
        for (peer, kept, others) in [(ServerID(2), 0, 0), (3, 2, 0), (4, 3, 1), (5, 2, 4)] {
          let other = (0..<others).map { LogEntry(term: 5, command: Command("b\($0)")) }
          saved[peer] = PersistentState(currentTerm: 5, log: Log(common.prefix(kept) + other))
        }
        let peers = saved.keys.sorted()
        let followers = ModelFollowers(peers, saved: saved)
        let scene = ServerHarness<State>(
          simulation, servers: 5, saved: PersistentState(currentTerm: 6, log: Log(common))
        ) { message, peer in
          let isRough = simulation.now < .seconds(2)
          let delay = Duration.milliseconds(simulation.randomInt(below: isRough ? 130 : 10) + 1)
          let chance = isRough ? simulation.randomInt(below: 10) : 9
          if chance < 2 { return .unreachable(after: delay) }
          let answer = followers.reply(message, peer, after: delay)
          // The message has come; the reply is lost.
          return chance < 4 ? .unreachable(after: delay) : answer
        }
        await scene.makeLeader()
        for number in 1...20 {
          await scene.run(until: .milliseconds(100 * number + simulation.randomInt(below: 90)))
          await scene.propose(Command("x\(number)"))
          try await expectSoundMatchIndexes(scene, runs, "Messages and replies were late, or lost.")
        }
        await scene.run(until: .seconds(5))
        let log = await scene.log
        let behind = followers.peers(differingFrom: log)
        guard let first = behind.first else { return }
        throw runs.violation(
          "For 3 s every message has come and been answered, and \(first) is not like S1 yet.",
          [
            Fact("S1 has", log.fullDescription),
            Fact("\(first) has", followers.log(of: first).fullDescription),
          ], reference: "the same")
      }
    }

    // Kills: a decision made before an `await` and carried out after it.
    Check(
      "4.5.every-order",
      "Replies, commands and later terms come in any order, between any two steps."
    ) { runs in
      for (servers, others) in [
        (2, ["x", "term 5"]), (2, ["interval"]), (3, ["x"]), (3, ["term 5"]),
        (2, ["x, and an interval with the first reply"]),
      ] {
        try runs.runEverySchedule { simulation in
          let scene = ServerHarness<State>(simulation, servers: servers) { _, _ in
            .heartbeat(success: true, after: .milliseconds(1))
          }
          await scene.makeLeader()
          await scene.propose("a")
          scene.fireHeartbeatTimer()
          for other in others { simulation.spawn { await scene.perform(other) } }
          await scene.wait(until: .milliseconds(10))
          try await expectConsistentProgress(scene, isDeposed: others.contains("term 5"), runs)
        }
      }
    }
  }

  /// Kills: entries sent again to a peer that has acknowledged them; the whole log in a message;
  /// replies that are not read where they take longer than an interval.
  static var noRedundantEntries: Check {
    Check(
      "4.5.nothing-twice",
      "A peer that has everything is sent no entries: a message has what is new.",
      section: "§5.3", calling: "heartbeatIntervalElapsed()"
    ) { runs in
      for (count, delay) in [(300, 2), (10, 120)] {
        try runs.runOnce { simulation in
          let entries = (1...count).map { LogEntry(term: Term($0 / 10 + 1), command: "a") }
          let saved = PersistentState(currentTerm: 40, log: Log(entries))
          let peers = [ServerID(2), 3]
          let followers = ModelFollowers(
            peers,
            saved: [2: saved, 3: PersistentState(currentTerm: 40, log: Log(entries.dropLast(5)))])
          let scene = ServerHarness<State>(simulation, servers: 3, saved: saved) {
            followers.reply($0, $1, after: .milliseconds(delay))
          }
          await scene.makeLeader()
          // Long enough for a server that sends one entry at a time, from the first one on.
          await scene.run(until: .milliseconds(60 * count + 2_000))
          // A peer that still lacks something is `getsEverything`'s to find.
          guard await followers.peers(differingFrom: scene.log).isEmpty else { return }
          for command in [nil, Command("x")] {
            let start = simulation.now
            if let command { await scene.propose(command) }
            await scene.run(until: start + .milliseconds(500))
            for peer in peers {
              let sent = scene.appendEntries(to: peer, since: start).map(\.message)
              // It may be sent again for as long as the acknowledgement is not there.
              let most = command == nil ? 0 : 3 + delay / 20
              try runs.expect(
                sent.reduce(0, { $0 + $1.entries.count }) <= most,
                (command == nil
                  ? "\(peer) has all of S1's log, and S1 sent it entries again."
                  : "\(peer) lacks only the new command x, and S1 sent it more, again and again.")
                  + " Each reply took \(delay) ms.",
                [Fact("\(peer) was sent", sent.abbreviated(as: \.fullDescription))],
                reference: command == nil ? "no entries" : "x")
            }
          }
        }
      }
    }
  }

  /// A server that was deposed follows, and has sent only messages of the term that it led. A
  /// leader knows of no more than was acknowledged, and sends the rest.
  private static func expectConsistentProgress(
    _ scene: ServerHarness<State>, isDeposed: Bool, _ runs: CheckContext
  ) async throws {
    let report = await scene.server.report
    let log = scene.uncompacted(report.log)
    for sent in scene.sentAppendEntries
    where sent.message.term != 1 || !sent.isSlice(of: log) {
      throw runs.violation(
        "S1 led in term 1, and sent something else than its log.",
        [Fact("S1 sent", "\(sent.peer) \(sent.message.fullDescription)")],
        reference: "a piece of its log, in term 1")
    }
    if isDeposed {
      if report.currentTerm == 5, report.role == .follower { return }
      throw runs.violation(
        "S3 opened term 5, and S1 did not follow.", [Fact("S1 has", report.fullDescription)],
        reference: "term 5, follower")
    }
    try await expectSoundMatchIndexes(scene, runs, "Every peer acknowledged what it was sent.")
    let start = scene.simulation.now
    scene.fireHeartbeatTimer()
    await scene.wait(until: start + .microseconds(500))
    for peer in scene.peers {
      let known = scene.lastIndexAcknowledged(by: peer)
      let sent = scene.appendEntries(to: peer, since: start).map(\.message)
      if sent.contains(where: {
        $0.prevLogIndex == known && (known == log.lastIndex || !$0.entries.isEmpty)
      }) {
        continue
      }
      throw runs.violation(
        "\(peer) acknowledged what it was sent, and S1 did not go on from there.",
        [Fact("next S1 sent", "\(peer) " + (sent.first?.fullDescription ?? "nothing"))],
        reference: "what comes after \(known)")
    }
  }
}

extension ServerHarness {
  /// The index after which `peer` was sent something again, although S1 had its refusal by then,
  /// and no yes. Until the first answer is there, the same question may be asked again.
  func repeatedProbe(to peer: ServerID) -> LogIndex? {
    var refused: [LogIndex: Duration] = [:]
    for sent in appendEntries(to: peer).prefix(while: { $0.acknowledgedIndex == nil }) {
      let index = sent.message.prevLogIndex
      if let answered = refused[index], answered < sent.time { return index }
      guard let answered = sent.replyTime else { continue }
      refused[index] = min(refused[index] ?? answered, answered)
    }
    return nil
  }
}

extension ServerHarness where State: ReplicationChapter {
  fileprivate func perform(_ deed: String) async {
    switch deed {
    case "interval": fireHeartbeatTimer()
    case "x, and an interval with the first reply":
      await wait(until: .microseconds(500))
      await propose("x")
      await wait(until: .milliseconds(1))
      fireHeartbeatTimer()
    case "term 5": await deliverTerm5VoteRequest()
    default: await propose(Command(deed))
    }
  }
}
