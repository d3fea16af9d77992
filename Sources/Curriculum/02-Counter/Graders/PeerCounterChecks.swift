internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// 2.7: a counter per peer. Three rules decide, and a conversation carries messages.
extension CounterChecks {
  @Checks static var peerCounterChecks: [Check] {
    Checks.defaults(calling: "exchange()", section: "chapter 2, A counter per peer")

    Check("2.7.tick", "A new count is one more than the highest known one.", calling: "tick()") {
      runs in
      try runs.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        for (received, isReply) in [(0, false), (7, false), (0, false), (3, false), (20, true)] {
          if isReply {
            await state.receive(Count.Reply(value: received), from: 3)
          } else if received > 0 {
            _ = await state.receive(Count(sender: 2, value: received))
          }
          let had = await state.counters
          let expected = (had.values.max() ?? 0) + 1
          let count = await state.tick()
          let own = await state.counters[1]
          if count != expected || own != expected {
            let happened =
              count == expected
              ? "tick() returned \(count), and S1 did not note it as its own count."
              : "S1 knew the count \(expected - 1), and tick() returned \(count)."
            throw runs.violation(
              happened, [Fact("S1 had", list(had)), Fact("it said", "\(count)")],
              reference: "\(expected)")
          }
        }
      }
    }

    Check(
      "2.7.receive",
      "A message changes only what is known of its sender. The own count changes in tick().",
      calling: "receive(request)"
    ) { runs in
      try runs.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        // More than any peer has: what is known of one is not compared with the others.
        for _ in 1...8 { _ = await state.tick() }
        let own = await state.tick()
        // A peer that has not counted yet sends 0: then nothing is known of it. One that has
        // counted further than S1 does not raise S1's own count.
        for value in [0, 5, 20] {
          let request = Count(sender: 2, value: value)
          let reply = await state.receive(request)
          try runs.expect(
            reply.value == own,
            "S1's own count is \(own), and it replied with another one.",
            [Fact("it got", "\(request)"), Fact("it said", "\(reply)")],
            reference: "\(Count.Reply(value: own))")
          let all: [ServerID: Int] = [1: own, 2: value]
          let known = all.filter { $0.value > 0 }
          let afterRequest = await state.counters.filter { $0.value > 0 }
          try runs.expect(
            afterRequest == known,
            "S1 got a count from S2, and did not note just that.",
            [Fact("it got", "\(request)"), Fact("it knows", list(afterRequest))],
            reference: list(known))
        }
        for value in [4, 30] {
          await state.receive(Count.Reply(value: value), from: 3)
          let known = await state.counters.filter { $0.value > 0 }
          if known == [1: own, 2: 20, 3: value] { continue }
          var finding = runs.violation(
            "S1 got a reply from S3, and did not note just that.",
            [Fact("it got", "Count.Reply(\(value)) from S3"), Fact("it knows", list(known))],
            reference: "S1: \(own), S2: 20, S3: \(value)")
          finding.functions = [replyHandler]
          throw finding
        }
      }
    }

    Check(
      "2.7.never-falls", "A message that comes late, or twice, lowers nothing.",
      calling: "receive(request)"
    ) { runs in
      try runs.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        for value in [5, 3, 5] {
          _ = await state.receive(Count(sender: 2, value: value))
          await state.receive(Count.Reply(value: value), from: 3)
          let known = await state.counters
          for peer in [ServerID(2), 3] where known[peer] != 5 {
            let message = peer == 2 ? "Count(\(value)) from S2" : "Count.Reply(\(value)) from S3"
            var finding = runs.violation(
              "S1 knew 5 of \(peer); then \(message) came, which is older.",
              [Fact("it got", message), Fact("it knows", list(known))], reference: "\(peer): 5")
            if peer == 3 { finding.functions = [replyHandler] }
            throw finding
          }
        }
      }
    }

    Check(
      "2.7.sends",
      "An exchange ticks once, sends that count to each peer once, and waits for the replies."
    ) { runs in
      try runs.runOnce { simulation in
        // With a gap: a server has to take the names from its list.
        let peers: [ServerID] = [2, 3, 5]
        let network = ScriptedNetwork(
          simulation,
          [
            2: .init(delay: .milliseconds(10), reply: 2),
            3: .init(delay: .milliseconds(20), reply: 2),
            5: .init(delay: .milliseconds(30), reply: 2),
          ])
        let state = makeState(id: 1, peers: peers, network: network)
        // S9 is known, but it is no peer: nothing may be sent to it.
        for sender in [ServerID(2), 9] {
          _ = await state.receive(Count(sender: sender, value: 4))
        }
        await state.exchange()
        let known = await state.counters
        let sent = network.sentRequests
        if simulation.now < .milliseconds(30), !sent.isEmpty {
          throw runs.violation(
            "The last reply came after 30 ms, and exchange() did not wait for it.",
            [Fact("it was over", "after \(ResultFormatter.describe(simulation.now))")],
            reference: "30 ms")
        }
        if let wrong = sent.first(where: { !peers.contains($0.peer) }) {
          throw runs.violation(
            wrong.peer == 1
              ? "S1 sent a message to itself." : "S1 sent to \(wrong.peer), which is not a peer.",
            [network.recipients], reference: "S2, S3, S5")
        }
        try runs.expect(
          sent.map(\.peer).sorted() == peers,
          "S1 did not send to each of its peers once.",
          [network.recipients], reference: "S2, S3, S5")
        let own = known[1] ?? 0
        if own != 5 || sent.contains(where: { $0.request != Count(sender: 1, value: 5) }) {
          throw runs.violation(
            "S1 knew the count 4, and did not send 5 to every peer.",
            [
              Fact("own count", "\(own)"),
              Fact("it sent", sent.map(\.request.description).joined(separator: ", ")),
            ], reference: "5 each time, from S1")
        }
      }
    }

    Check("2.7.alone", "An exchange ticks, even if there is no peer to tell.") { runs in
      try runs.runOnce { _ in
        let state = makeState(id: 1)
        await state.exchange()
        let own = await state.counters[1] ?? 0
        try runs.expect(
          own == 1,
          "S1 has no peers, and its first exchange did not tick.", [Fact("own count", "\(own)")],
          reference: "1")
      }
    }

    Check("2.7.at-once", "A slow peer delays no other: each reply is taken in when it comes.") {
      runs in
      // Three peers make a trace that can be read. Forty leave no room for a bound.
      for others in [[], (5...40).map { ServerID($0) }] {
        try runs.runOnce { simulation in
          var lines: [ServerID: ScriptedNetwork.PeerScript] = [
            2: .init(delay: .seconds(3), reply: 7), 3: .init(delay: .seconds(1), reply: 8),
            4: .init(delay: .seconds(2), reply: 9),
          ]
          for other in others { lines[other] = .init(delay: .seconds(3), reply: 1) }
          let network = ScriptedNetwork(simulation, lines)
          let state = makeState(id: 1, peers: [2] + others + [3, 4], network: network)
          // So it sends 9: a reply may be lower than that, and still be news.
          _ = await state.receive(Count(sender: 4, value: 8))
          let seen = TaskResults<[ServerID: Int]>()
          await withDiscardingTaskGroup { group in
            group.addTask { await state.exchange() }
            for second in 1...3 {
              await simulation.sleep(untilSecond: second)
              try? await simulation.clock.sleep(for: .milliseconds(500))
              seen[second] = await state.counters
              // What comes after that is news, although S1 has counted on.
              _ = await state.tick()
            }
          }
          for (second, peer, value) in [(1, ServerID(3), 8), (2, 4, 9), (3, 2, 7)]
          where seen[second]?[peer] != value {
            throw runs.violation(
              "\(peer) replied after \(second) s, and half a second later S1 did not know it.",
              [Fact("it knew", list(seen[second] ?? [:]))], reference: "\(peer): \(value)")
          }
        }
      }
    }

    Check(
      "2.7.own-count", "Each exchange sends the count that it made itself to every peer.",
      calling: "exchange(), twice at once,"
    ) { runs in
      try runs.runSeeds(50) { simulation in
        let line = ScriptedNetwork.PeerScript(delay: .milliseconds(10), reply: 0)
        let network = ScriptedNetwork(simulation, [2: line, 3: line])
        let state = makeState(id: 1, peers: [2, 3], network: network)
        await runConcurrently(2) { _ in { await state.exchange() } }
        if let late = network.sentRequests.first(where: { $0.time > .zero }) {
          throw runs.violation(
            "Two exchanges began at 0 s, and one of them waited for the replies to the other.",
            [Fact("it sent", "\(late.request) at \(ResultFormatter.describe(late.time))")],
            reference: "0 s")
        }
        for peer in [ServerID(2), 3] {
          let sent = network.sentRequests.filter { $0.peer == peer }.map(\.request.value).sorted()
          guard sent != [1, 2] else { continue }
          throw runs.violation(
            "Two exchanges made the counts 1 and 2, and \(peer) was sent others.",
            [Fact("sent to \(peer)", list(sent))], reference: "1, 2, in any order")
        }
      }
    }

    peerCounterFaultChecks
  }

  static func list(_ counters: [ServerID: Int]) -> String {
    let known = counters.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
    return known.isEmpty ? "nothing" : known.joined(separator: ", ")
  }

  /// The function that takes in a reply: it shares its name with the one for requests.
  private static var replyHandler: String { "receive(_: Count.Reply, from: ServerID)" }
}
