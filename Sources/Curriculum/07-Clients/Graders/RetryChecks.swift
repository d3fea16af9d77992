internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Simulator

/// 7.4: a client that asks until it has an answer.
extension ClientsChecks {
  private static var request: ClientRequest {
    .command(NumberedCommand(client: 1, number: 1, firstAwaited: 1, .put(key: "x", value: "1")))
  }

  @Checks static var retryChecks: [Check] {
    Checks.defaults(calling: "ask(request)", section: section(of: "7.4"))

    leaderSearchCheck("7.4.next", "If a server does not answer, the client asks another one.") {
      _, _ in nil
    }
    leaderSearchCheck(
      "7.4.hint", "A server that refuses may name the leader. The client asks that one next.",
      maxRequests: 2
    ) { _, leader in .refused(leader: leader) }
    leaderSearchCheck("7.4.refused", "A server that refuses may know no leader. Another one does.")
    { _, _ in
      .refused(leader: nil)
    }

    leaderSearchCheck(
      "7.4.unknown", "“Unknown” is no failure. The command may be in a log, and may be lost."
    ) { _, _ in .unknown }

    // Kills: going back and forth between a server with an old hint, and the one that it names.
    Check("7.4.wrong-hint", "A hint may be old. In the end the client asks every server.") { runs in
      try forEachServer(inClustersOf: 4...5) { count, leader in
        let others = peers(of: leader, in: count)
        let pairs = others.flatMap { one in others.filter { $0 != one }.map { (one, $0) } }
        for ((cutOff, crashed), isBack) in pairs.flatMap({ [($0, false), ($0, true)] }) {
          try runs.runOnce { simulation in
            let scene = ClientHarness<State>(simulation, servers: count) { asked, _ in
              switch asked.server {
              case leader: .applied(.done)
              case crashed where !isBack: nil
              case cutOff: .refused(leader: crashed)
              default: .refused(leader: nil)
              }
            }
            let said = await scene.outcome { await $0.ask(request) }
            try runs.expect(
              said == .some(.done),
              "\(leader) led. \(crashed) had crashed, and \(cutOff) still took it for the leader."
                + (isBack ? " It ran again, and knew no leader." : ""),
              [
                Fact("it asked", scene.servers.contactOrder),
                Fact("it returned", said.resultDescription),
              ],
              reference: "done")
          }
        }
      }
    }

    Check("7.4.asked-before", "A hint counts also for a server that has refused: it may have won.")
    { runs in
      try runs.runOnce { simulation in
        let first = Locked<ServerID?>(nil)
        let scene = ClientHarness<State>(simulation, servers: 5) { asked, _ in
          defer { first.value = first.value ?? asked.server }
          return asked.server == first.value ? .applied(.done) : .refused(leader: first.value)
        }
        let said = await scene.outcome { await $0.ask(request) }
        try runs.expect(
          said == .some(.done) && scene.servers.received.count <= 3,
          "The first server that was asked knew no leader. Then it won, and the others said so.",
          [Fact("it asked", scene.servers.contactOrder)],
          reference: "that one again, after the hint")
      }
    }

    // Kills: a list of servers that were silent once.
    Check("7.4.back-again", "A server that was silent may lead later. Then a hint leads to it.") {
      runs in
      try forEachServer(inClustersOf: 2...5) { count, leader in
        try runs.runOnce { simulation in
          let isBack = Locked(false)
          let first = peers(of: leader, in: count)[0]
          let scene = ClientHarness<State>(simulation, servers: count) { asked, _ in
            guard isBack.value else { return asked.server == first ? .applied(.done) : nil }
            return asked.server == leader ? .applied(.done) : .refused(leader: leader)
          }
          for _ in 1...2 { _ = await scene.outcome { await $0.ask(request) } }
          isBack.value = true
          let before = scene.servers.received.count
          let said = await scene.outcome { await $0.ask(request) }
          let next = scene.servers.received.dropFirst(before).map(\.server.description)
          try runs.expect(
            said == .some(.done) && next.count <= 2,
            "\(leader) was silent, and \(first) led. Then \(leader) led, and the others said so.",
            [Fact("it asked", next.commaSeparated), Fact("it returned", said.resultDescription)],
            reference: "done, from \(leader), after asking 2 servers at most")
        }
      }
    }

    Check(
      "7.4.attempts", "The client may ask as often as `attempts` says, also if there is one server."
    ) { runs in
      let outcomes: [(Contracts.Outcome?, servers: [Int])] = [
        (.refused(leader: nil), [3, 1]), (nil, [3, 1]), (.unknown, [3, 1]),
        (.refused(leader: 2), [3]),
      ]
      for (outcome, sizes) in outcomes {
        for (servers, attempts) in sizes.flatMap({ size in [1, 4, 12].map { (size, $0) } }) {
          try runs.runOnce { simulation in
            let scene = ClientHarness<State>(simulation, servers: servers, attempts: attempts) {
              $1.count + 1 == attempts ? .applied(.done) : outcome
            }
            let said = await scene.outcome { await $0.ask(request) }
            try runs.expect(
              said == .some(.done) && simulation.now < .seconds(10),
              "With attempts = \(attempts), the servers had an answer when they were asked for the "
                + "\(attempts)th time.",
              [
                Fact("servers", "\(servers)"),
                Fact("it asked", "\(scene.servers.received.count) times"),
                Fact("that took", ResultFormatter.describe(simulation.now)),
                Fact("it returned", said.resultDescription),
              ], reference: "done, within some seconds")
          }
        }
      }
    }

    Check("7.4.gives-up", "Then it gives up, and returns nil: it is unknown what happened.") {
      runs in
      let outcomes: [Contracts.Outcome?] = [
        nil, .refused(leader: nil), .refused(leader: 2), .unknown,
      ]
      for (outcome, servers) in outcomes.map({ ($0, 3) }) + [(nil, 1)] {
        try runs.runOnce { simulation in
          let scene = ClientHarness<State>(simulation, servers: servers, attempts: 6) { _, _ in
            outcome
          }
          let said = await scene.outcome { await $0.ask(request) }
          try runs.expect(
            said == .some(nil) && scene.servers.received.count <= 6,
            "With attempts = 6, no server ever had an answer.",
            [
              Fact("servers", "\(servers)"),
              Fact("it asked", "\(scene.servers.received.count) times"),
              Fact("it returned", said.resultDescription),
            ], reference: "nil, after 6 times")
        }
      }
    }

    Check("7.4.pauses", "A client that was refused waits a moment before it asks again.") { runs in
      try runs.runOnce { simulation in
        let scene = ClientHarness<State>(simulation, attempts: 10) { _, _ in .refused(leader: nil) }
        _ = await scene.outcome { await $0.ask(request) }
        let times = scene.servers.received.map(\.time)
        // After a whole round it may pause once, or each time.
        guard times.count > 3, let last = times.last, last < .milliseconds(60) else { return }
        throw runs.violation(
          "No server knew a leader, as during an election.",
          [
            Fact("it asked", "\(times.count) times"),
            Fact("that took", ResultFormatter.describe(last)),
          ], reference: "200 ms, with network.pause() in between")
      }
    }

    Check("7.4.remembers", "The next request goes to the server that answered the last one.") {
      runs in
      try forEachServer(inClustersOf: 3...5) { count, leader in
        try runs.runOnce { simulation in
          let scene = ClientHarness<State>(simulation, servers: count) { asked, _ in
            asked.server == leader ? .applied(.done) : nil
          }
          for _ in 1...2 { _ = await scene.outcome { await $0.ask(request) } }
          let before = scene.servers.received.count
          _ = await scene.outcome { await $0.ask(request) }
          let next = scene.servers.received.dropFirst(before).map(\.server)
          try runs.expect(
            next == [leader],
            "\(leader) had answered two requests, and a third one came.",
            [Fact("it asked", next.map(\.description).joined(separator: ", "))],
            reference: "\(leader)")
        }
      }
    }

    // Kills: one pointer for all requests, which each of them moves on.
    Check("7.4.together", "Several requests may be under way. Each of them finds the leader.") {
      runs in
      try forEachServer(inClustersOf: 2...5) { count, leader in
        try runs.runOnce { simulation in
          let scene = ClientHarness<State>(simulation, servers: count) { asked, _ in
            asked.server == leader ? .applied(.done) : nil
          }
          let answers = TaskResults<KeyValue.Answer?>()
          await runConcurrently(count) { number in
            { answers[number] = await scene.client.ask(request) }
          }
          try runs.expect(
            answers.inOrder.allSatisfy({ $0 == .done }),
            "\(leader) of \(count) servers had the answer, and \(count) requests came at once.",
            [
              Fact("it asked", scene.servers.contactOrder),
              Fact(
                "they returned",
                answers.inOrder.map { $0?.shortDescription ?? "nil" }.commaSeparated),
            ], reference: "done, each of them")
        }
      }
    }

    Check("7.4.cancelled", "If its task is cancelled, the client asks no more, and returns.") {
      runs in
      for outcome: Contracts.Outcome? in [nil, .refused(leader: nil)] {
        try runs.runOnce { simulation in
          let scene = ClientHarness<State>(simulation, attempts: 50) { _, _ in outcome }
          let isBack = Locked(false)
          let task = simulation.spawn {
            _ = await scene.client.ask(request)
            isBack.value = true
          }
          await scene.wait(atMost: .milliseconds(250))
          let before = scene.servers.received.count
          task.cancel()
          await scene.wait(atMost: .milliseconds(250))
          let more = scene.servers.received.count - before
          try runs.expect(
            more == 0 && isBack.value,
            "The task was cancelled while the client asked.",
            [
              Fact("it asked", more == 0 ? "no more" : "\(more) times more"),
              Fact("it returned", isBack.value ? "soon" : "not within 250 ms"),
            ], reference: "no more questions, and back soon")
        }
      }
    }
  }

  /// One server has the answer, each in turn, and the others say something else.
  private static func leaderSearchCheck(
    _ id: String, _ sentence: String, maxRequests limit: Int? = nil,
    _ others: @escaping @Sendable (ServerID, _ leader: ServerID) -> Contracts.Outcome?
  ) -> Check {
    Check(id, sentence) { runs in
      // The last five are S4 to S8: a client has to take the names from its list.
      for first in [1, 4] {
        try forEachServer(inClustersOf: first == 1 ? 1...5 : 5...5) { count, seat in
          let leader = ServerID(seat.number + first - 1)
          try runs.runOnce { simulation in
            let scene = ClientHarness<State>(simulation, servers: count, from: first) { asked, _ in
              asked.server == leader ? .applied(.swapped(false)) : others(asked.server, leader)
            }
            let said = await scene.outcome { await $0.ask(request) }
            if said == .some(.swapped(false)), scene.servers.received.count <= limit ?? .max {
              return
            }
            throw runs.violation(
              "\(leader) had the answer, one of \(count) servers from S\(first) on.",
              [
                Fact("it asked", scene.servers.contactOrder),
                Fact("it returned", said.resultDescription),
              ],
              reference: KeyValue.Answer.swapped(false).shortDescription
                + (limit.map { ", after asking \($0) servers at most" } ?? ""))
          }
        }
      }
    }
  }
}
