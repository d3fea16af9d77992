internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 5.7: nothing leaves the server before its disk knows what it promises.
extension DisksChecks {
  @Checks static var persistBeforeSendChecks: [Check] {
    Checks.defaults(calling: answerCall)

    // Kills: a reply that is returned while it is being saved, or before; a second yes to the same
    // candidate, which has nothing new to save and leaves before the first is on the disk; a
    // heartbeat that is answered while the entries before it are being written.
    Check(
      "5.7.reply",
      "A reply leaves once the disk has what it promises, also where a request comes twice.",
      section: "Figure 2"
    ) { runs in
      try runs.runSeeds(10) { simulation in
        let scene = DiskHarness<State>(simulation)
        for request in DiskHarness<State>.requests {
          let heartbeat = (request as? AppendEntries).map { entries -> any RaftRequest in
            AppendEntries(
              term: entries.term, leaderID: entries.leaderID, prevLogIndex: entries.lastIndex,
              prevLogTerm: entries.entries.last?.term ?? entries.prevLogTerm)
          }
          let tasks = ([request, request] + (heartbeat.map { [$0] } ?? [])).map { message in
            Task { () -> RuleViolation? in
              guard let place = try await scene.answer(message) else { return nil }
              if await scene.isDurable(place) { return nil }
              return runs.violation(
                "\(request.sender) sent S1 \(AnyMessage(request).shortDescription), twice"
                  + (heartbeat == nil ? "" : ", and a heartbeat") + ". An answer left, and then "
                  + "the power was cut.", await scene.facts(at: place, label: "it had answered as"),
                reference: scene.states[place].shortDescription)
            }
          }
          for task in tasks { if let finding = try await task.value { throw finding } }
        }
      }
    }

    // Kills: saving first and deciding then; an answer made anew from what the server knows later.
    Check(
      "5.7.the-answer", "What leaves is the reply that the rule gave to this request.",
      section: "§5.1, §5.2"
    ) { runs in
      try runs.runSeeds(10) { simulation in
        let scene = DiskHarness<State>(simulation)
        let request = RequestVote(term: 2, candidateID: 2)
        let first = Task { try await scene.server.answer(AnyMessage(request)) }
        await scene.base.wait(
          until: simulation.now + .microseconds(simulation.randomInt(below: 400)))
        let later = Task {
          try await scene.server.answer(AnyMessage(RequestVote(term: 3, candidateID: 3)))
        }
        let reply = try await first.value?.base as? RequestVote.Reply
        _ = try await later.value
        // A server that lets S3 in first says no to S2, with S3's term.
        let right = [
          RequestVote.Reply(term: 2, voteGranted: true), .init(term: 3, voteGranted: false),
        ]
        if let reply, right.contains(reply) { return }
        throw runs.violation(
          "S2 asked for a vote in term 2. While S1 saved it, S3 asked for one in term 3.",
          [Fact("S2 was answered", reply.map { AnyMessage($0).shortDescription } ?? "nothing")],
          reference: AnyMessage(right[0]).shortDescription)
      }
      // S1 has no entry 3 yet, so it cannot take entry 4. It gets the others while it saves.
      try runs.runSeeds(10) { simulation in
        let scene = DiskHarness<State>(simulation)
        let early = AppendEntries(
          term: 2, leaderID: 2, prevLogIndex: 3, prevLogTerm: 2,
          entries: [DiskFixtures.entry(2, "d")])
        let first = Task { try await scene.server.answer(AnyMessage(early)) }
        await scene.base.wait(
          until: simulation.now + .microseconds(simulation.randomInt(below: 400)))
        let later = Task {
          try await scene.server.answer(AnyMessage(DiskHarness<State>.requests[1]))
        }
        let reply = try await first.value?.base as? AppendEntries.Reply
        let disk = await scene.durableState()
        _ = try await later.value
        if reply?.success != true || disk?.log.lastIndex == 4 { return }
        throw runs.violation(
          "S2 sent entry 4, which S1 could not take yet. While S1 saved the term, it got entries 1 "
            + "to 3.",
          [
            Fact(
              "entry 4 was answered", reply.map { AnyMessage($0).shortDescription } ?? "nothing"),
            Fact("after a power cut", disk?.shortDescription ?? "a file that cannot be read"),
          ], reference: "no success, as the rule said")
      }
    }

    // Kills: a candidate that counts on a vote of its own that its disk does not know; a door that
    // nothing can leave.
    Check(
      "5.7.request", "A server leads once its disk knows its term, and its own vote.",
      section: "§5.2, Figure 2", calling: "electionTimeoutElapsed()"
    ) { runs in
      try runs.runSeeds(10) { simulation in
        let scene = DiskHarness<State>(simulation) { message, _ in
          message.base is RequestVote ? .vote(granted: true) : .heartbeat(success: true)
        }
        // It may have stood before, in vain.
        if simulation.randomInt(below: 2) == 0 {
          _ = await scene.server.becomeCandidate()
          try await scene.server.save()
        }
        scene.folder.syncLatency = 20_000...30_000
        scene.base.fireElectionTimer()
        for _ in 1...300 {
          await scene.base.run(until: simulation.now + .milliseconds(1))
          let report = await scene.server.report
          guard report.role == .leader else { continue }
          let disk = await scene.durableState()
          try runs.expect(
            disk?.currentTerm == report.currentTerm && disk?.votedFor == 1,
            "S1 stood for election, S2 and S3 voted for it at once, and it leads.",
            [
              Fact("S1 has", report.shortDescription),
              Fact("after a power cut", disk?.shortDescription ?? "a file that cannot be read"),
            ], reference: "it leads when its own vote is saved")
        }
        try runs.expect(
          !scene.base.sentAppendEntries.isEmpty,
          "S1 stood for election. S2 and S3 vote for every candidate, and 300 ms have passed.",
          [Fact("S1 has sent something to", scene.base.recipientsDescription)],
          reference: "it has asked both for their votes, and leads")
      }
    }

    // Kills: `try?` around the saving, and then the answer all the same.
    Check(
      "5.7.silent", "Where the disk has failed, nothing leaves that would need it.", section: "§5.2"
    ) { runs in
      try runs.runOnce { simulation in
        let scene = DiskHarness<State>(simulation) { message, _ in
          message.base is RequestVote ? .vote(granted: true) : .unreachable()
        }
        for operation in 1...100 { scene.folder.faults[operation] = .ioError }
        for request in DiskHarness<State>.requests.prefix(2) {
          let answer = await Result.awaiting { try await scene.server.answer(AnyMessage(request)) }
          guard case .success(let reply?) = answer else { continue }
          throw runs.violation(
            "The disk failed.", [Fact("S1 answered", reply.shortDescription)],
            reference: "answer throws")
        }
        scene.base.fireElectionTimer()
        await scene.base.run(until: .seconds(1))
        guard let sent = scene.base.sentAppendEntries.first else { return }
        throw runs.violation(
          "The disk failed, and S1 stood for election.",
          [Fact("it sent \(sent.peer)", AnyMessage(sent.message).shortDescription)],
          reference: "it never leads")
      }
    }
  }

  private static var answerCall: String { "answer(request)" }
}

extension DiskHarness {
  /// Hands the server a request as its host does.
  ///
  /// - Returns: the place of what the server knew when the reply left; nil where there is none, and
  ///   where it refuses a heartbeat: then it may have got the entries since.
  fileprivate func answer(_ request: any RaftRequest) async throws -> Int? {
    guard let reply = try await server.answer(AnyMessage(request)) else { return nil }
    let isHeartbeat = (request as? AppendEntries)?.entries.isEmpty == true
    let isRefusal = (reply.base as? AppendEntries.Reply)?.success == false
    return isHeartbeat && isRefusal ? nil : await recordState()
  }
}
