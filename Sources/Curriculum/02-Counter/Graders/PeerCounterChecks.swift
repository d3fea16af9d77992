internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// Step 2.7: a counter per peer. Three methods are synchronous, and the fourth sends RPCs.
extension CounterChecks {
  @Checks static var peerCounterChecks: [Check] {
    Checks.defaults(call: "exchange()", section: "chapter 2, A counter per peer")

    firstMessageChecks

    Check("2.7.tick", "tick() returns the highest known count plus one.", call: "tick()") {
      check in
      try check.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        for (received, isReply) in [(0, false), (7, false), (0, false), (3, false), (20, true)] {
          if isReply {
            await state.receive(Count.Reply(value: received), from: 3)
          } else if received > 0 {
            _ = await state.receive(Count(sender: 2, value: received))
          }
          let before = await state.counts
          let expected = (before.values.max() ?? 0) + 1
          let count = await state.tick()
          let ownCount = await state.counts[1]
          try check.expect(
            count == expected
              ? "tick() returned \(count), but S1 didn't store that as its own count."
              : "S1's highest known count was \(expected - 1), but tick() returned \(count).",
            [Fact("S1 before", list(before))],
            equal: ComparedValue("returns", expected: expected, actual: count),
            ComparedValue("own count", expected: expected, actual: ownCount ?? 0))
        }
      }
    }

    Check(
      "2.7.receive",
      "A message updates only its sender's count. A reply carries the server's own count, which "
        + "changes only in tick().",
      call: "receive(request)"
    ) { check in
      try check.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        // Give S1 a high count, to catch code that compares counts from different servers.
        for _ in 1...8 { _ = await state.tick() }
        let ownCount = await state.tick()
        // A peer that hasn't ticked sends 0, which is equivalent to having no count for that peer.
        // A peer with a higher count than S1 must not raise S1's own count.
        for value in [0, 5, 20] {
          let request = Count(sender: 2, value: value)
          let reply = await state.receive(request)
          try check.expect(
            reply.value == ownCount, "S1 didn't reply with its own count.",
            [Fact("received", "\(request)")], expected: "\(Count.Reply(value: ownCount))",
            actual: "\(reply)")
          let allCounts: [ServerID: Int] = [1: ownCount, 2: value]
          let expected = allCounts.filter { $0.value > 0 }
          let afterRequest = await state.counts.filter { $0.value > 0 }
          try check.expect(
            afterRequest == expected, "S1's counts are wrong after a request from S2.",
            [Fact("received", "\(request)")], expected: list(expected), actual: list(afterRequest))
        }
        for value in [4, 30] {
          await state.receive(Count.Reply(value: value), from: 3)
          let counters = await state.counts.filter { $0.value > 0 }
          if counters == [1: ownCount, 2: 20, 3: value] { continue }
          throw check.violation(
            "S1's counts are wrong after a reply from S3.",
            [Fact("received", "Count.Reply(\(value)) from S3")],
            expected: "S1: \(ownCount), S2: 20, S3: \(value)", actual: list(counters),
            function: replyHandler)
        }
      }
    }

    Check(
      "2.7.monotonic", "A late or duplicate message never lowers a count.",
      call: "receive(request)"
    ) { check in
      try check.runOnce { _ in
        let state = makeState(id: 1, peers: [2, 3])
        for value in [5, 3, 5] {
          _ = await state.receive(Count(sender: 2, value: value))
          await state.receive(Count.Reply(value: value), from: 3)
          let counters = await state.counts
          for peer in [ServerID(2), 3] where counters[peer] != 5 {
            let message = peer == 2 ? "Count(\(value) from S2)" : "Count.Reply(\(value)) from S3"
            throw check.violation(
              "S1's count for \(peer) was 5, but a stale message changed it.",
              [Fact("received", message)], expected: "count 5",
              actual: "count \(counters[peer] ?? 0)", function: peer == 3 ? replyHandler : nil)
          }
        }
      }
    }

    Check("2.7.sends", "An exchange ticks, sends one request to each peer, and awaits replies.") {
      check in
      try check.runOnce { simulation in
        // The IDs aren't consecutive, to catch code that guesses them instead of using `peers`.
        let peers: [ServerID] = [2, 3, 5]
        let scripts = zip(peers, [10, 20, 30]).map {
          ($0, ScriptedNetwork.PeerScript(delay: .milliseconds($1), reply: 2))
        }
        let network = ScriptedNetwork(simulation, Dictionary(uniqueKeysWithValues: scripts))
        let state = makeState(id: 1, peers: peers, network: network)
        // S9 has a count but isn't a peer, so S1 must not send anything to it.
        for sender in [ServerID(2), 9] { _ = await state.receive(Count(sender: sender, value: 4)) }
        await state.exchange()
        let counters = await state.counts
        let sent = network.sentRequests
        try check.expect(
          simulation.now >= .milliseconds(30) || sent.isEmpty,
          "exchange() returned without waiting for the last reply.", expected: "returns at 30 ms",
          actual: "returns at \(ResultFormatter.describe(simulation.now))")
        if let stray = sent.first(where: { !peers.contains($0.peer) }) {
          throw check.violation(
            stray.peer == 1
              ? "S1 sent a message to itself." : "S1 contacted \(stray.peer), which isn't a peer.",
            expected: "sends to S2, S3, S5", actual: "sends to \(network.recipients)")
        }
        try check.expect(
          sent.map(\.peer).sorted() == peers, "S1 didn't send exactly one request to each peer.",
          expected: "sends to S2, S3, S5", actual: "sends to \(network.recipients)")
        try check.expect(
          "S1's highest known count was 4, but it didn't tick once and send 5 to every peer.",
          equal: ComparedValue("own count", expected: 5, actual: counters[1] ?? 0),
          ComparedValue(
            "sends", expected: peers.map { _ in Count(sender: 1, value: 5) },
            actual: sent.map(\.request)))
      }
    }

    Check("2.7.single-server", "An exchange ticks even if the server has no peers.") { check in
      try check.runOnce { _ in
        let state = makeState(id: 1)
        let before = await state.counts
        await state.exchange()
        let ownCount = await state.counts[1] ?? 0
        try check.expect(
          "S1 has no peers, and its first exchange didn't take its count from 0 to 1.",
          [Fact("S1 before", list(before))],
          equal: ComparedValue("own count", expected: 1, actual: ownCount))
      }
    }

    Check("2.7.concurrent", "Each reply is handled when it arrives, even if another peer is slow.")
    {
      check in
      // Three peers keep a failure's trace short. About forty catch code that limits concurrency.
      for others in [[], (5...40).map { ServerID($0) }] {
        try check.runOnce { simulation in
          var scripts: [ServerID: ScriptedNetwork.PeerScript] = [
            2: .init(delay: .seconds(3), reply: 7), 3: .init(delay: .seconds(1), reply: 8),
            4: .init(delay: .seconds(2), reply: 9),
          ]
          for other in others { scripts[other] = .init(delay: .seconds(3), reply: 1) }
          let network = ScriptedNetwork(simulation, scripts)
          let state = makeState(id: 1, peers: [2] + others + [3, 4], network: network)
          // After receiving 8, S1 ticks to 9. It must still record replies that are lower than 9.
          _ = await state.receive(Count(sender: 4, value: 8))
          let observed = TaskResults<[ServerID: Int]>()
          await withDiscardingTaskGroup { group in
            group.addTask { await state.exchange() }
            for second in 1...3 {
              await simulation.sleep(untilSecond: second)
              try? await simulation.clock.sleep(for: .milliseconds(500))
              observed[second] = await state.counts
              // Later replies must still be recorded, even though S1 has ticked again.
              _ = await state.tick()
            }
          }
          for (second, peer, value) in [(1, ServerID(3), 8), (2, 4, 9), (3, 2, 7)]
          where observed[second]?[peer] != value {
            throw check.violation(
              "\(peer) replied at \(second) s, but S1 hadn't recorded its count 500 ms later.",
              [Fact("S1 after", list(observed[second] ?? [:]))], expected: "count \(value)",
              actual: "count \(observed[second]?[peer] ?? 0)")
          }
        }
      }
    }

    Check(
      "2.7.own-count",
      "Each exchange immediately sends the count that its own call to tick() returned.",
      call: "exchange(), called twice concurrently,"
    ) { check in
      try check.runSeeds(50) { simulation in
        let script = ScriptedNetwork.PeerScript(delay: .milliseconds(10), reply: 0)
        let network = ScriptedNetwork(simulation, [2: script, 3: script])
        let state = makeState(id: 1, peers: [2, 3], network: network)
        await runConcurrently(2) { _ in { await state.exchange() } }
        if let late = network.sentRequests.first(where: { $0.time > .zero }) {
          throw check.violation(
            "Two exchanges started at 0 s, but one waited for the other's replies.",
            expected: "sends \(late.request) at 0 s",
            actual: "sends \(late.request) at \(ResultFormatter.describe(late.time))")
        }
        for peer in [ServerID(2), 3] {
          let sent = network.sentRequests.filter { $0.peer == peer }.map(\.request.value).sorted()
          try check.expect(
            sent == [1, 2], "S1's two ticks returned 1 and 2, but \(peer) got the wrong counts.",
            expected: "sends 1, 2 in any order", actual: "sends \(list(sent))")
        }
      }
    }

    peerCounterFaultChecks
  }

  /// These run first, because the other checks use the handlers to set up their scenarios.
  @Checks private static var firstMessageChecks: [Check] {
    Check(
      "2.7.first-request", "A server records a request's count, even if it's the peer's first.",
      call: "receive(request)"
    ) { check in
      try expectFirstCount(check, from: "Count(7 from S2)") {
        _ = await $0.receive(Count(sender: 2, value: 7))
      }
    }

    Check(
      "2.7.first-reply", "A server records a reply's count, even if it's the peer's first.",
      call: replyHandler
    ) { check in
      try expectFirstCount(check, from: "Count.Reply(7) from S2") {
        await $0.receive(Count.Reply(value: 7), from: 2)
      }
    }
  }

  /// Checks that a new server has a count of 7 for S2 after `deliver` runs.
  private static func expectFirstCount(
    _ check: CheckContext, from message: String, deliver: @escaping @Sendable (State) async -> Void
  ) throws {
    try check.runOnce { _ in
      let state = makeState(id: 1, peers: [2, 3])
      await deliver(state)
      let counts = await state.counts
      try check.expect(
        "S1 didn't record the first count that it received from S2.",
        [Fact("received", message), Fact("S1 after", list(counts))],
        equal: ComparedValue("count for S2:", expected: 7, actual: counts[2] ?? 0))
    }
  }

  static func list(_ counters: [ServerID: Int]) -> String {
    let entries = counters.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
    return entries.isEmpty ? "nothing" : entries.joined(separator: ", ")
  }

  /// The full name of the reply handler, which shares its base name with the request handler.
  private static var replyHandler: String { "receive(_: Count.Reply, from: ServerID)" }
}
