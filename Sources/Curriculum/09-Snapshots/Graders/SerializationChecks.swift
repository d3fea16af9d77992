internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.1: a store that is made of bytes answers as the one that they were made of.
extension SnapshotsChecks {
  private static var register: Command { ClientRequest.register.command }

  @Checks static var serialization: [Check] {
    Checks.defaults(calling: "Store(contents: store.contents)", section: "§7")

    roundTripCheck("9.1.values", "Every value is in the bytes, at the key where it was.") { _ in
      let odd = ["", " ", "two words", "\n", "%", "é", "0", "👩‍👩‍👧‍👦", "a,b:c\"d", "\u{0}"]
      let keys = odd + odd.map { "of " + $0 }
      return (
        keys.map { KeyValue.Operation.put(key: $0, value: "value " + $0).command }
          + odd.map { KeyValue.Operation.put(key: "of " + $0, value: $0).command }
          + [KeyValue.Operation.delete(key: "0").command],
        (keys + ["missing"]).map { KeyValue.Operation.get(key: $0).command }
      )
    }

    roundTripCheck(
      "9.1.answers",
      "What clients were answered is in the bytes: a command that comes again is not carried out."
    ) { _ in
      let swap = LogFixture.sessionCommand(
        2, 1, .compareAndSet(key: "x", expected: "1", value: "two words"))
      let get = LogFixture.sessionCommand(3, 7, .get(key: "x"))
      return (
        [
          register, register, register, LogFixture.sessionCommand(1, 1, .put(key: "x", value: "1")),
          swap, get,
        ],
        [
          swap, LogFixture.sessionCommand(1, 1, .put(key: "x", value: "1")), get,
          LogFixture.sessionCommand(2, 2, .get(key: "x")),
        ]
      )
    }

    roundTripCheck("9.1.clients", "A client that registers later gets a number that no other has.")
    {
      _ in ([register, register, register], [register])
    }

    roundTripCheck("9.1.eviction", "The restored store evicts the same sessions as the original.") {
      run in
      guard run == 1 else { return ([], []) }
      // The table is full. Clients 1 to 20 are active, and 1 to 10 stay so after the snapshot.
      let poll = { (client: Int) in LogFixture.sessionCommand(client, 1, .get(key: "x")) }
      let crowd = { (count: Int) in [Command](repeating: register, count: count) }
      return (
        crowd(1_000) + (1...20).reversed().map(poll),
        (1...10).map(poll) + crowd(15) + (1...40).map(poll)
      )
    }

    roundTripCheck("9.1.all", "Whatever has happened to a store, all of it is in the bytes.") {
      run in
      // Each command comes once more, the last one first.
      let before =
        run == 30
        ? largeWorkload
        : [register, register, register] + randomCommands(2 * Int(run) - 2, seed: run)
      return (before, before.reversed() + randomCommands(60, seed: run + 1_000))
    }

    Check("9.1.no-store", "If the bytes are not those of a store, `init` throws.") { runs in
      try runs.runOnce { _ in
        var others = [
          (LogFixture.unreadableSnapshot.contents, "fifty times 255"),
          (bytes(of: ["these", "are", "words"]), "those of three words"),
        ]
        if !State.Store().contents.isEmpty { others.append(([], "none at all")) }
        // Only where a store writes a key and its value as two texts.
        if let own = try? texts(in: LogFixture.store(upTo: 1, of: State.Store.self).contents),
          own.suffix(2) == ["k1", "1"]
        {
          others.append((bytes(of: own.dropLast()), "its own, but the last key had no value"))
        }
        let done = KeyValue.Answer.done.text
        if let own = try? texts(in: LogFixture.store(upTo: 7, of: State.Store.self).contents),
          own.contains(done)
        {
          let changed = own.map { $0 == done ? "nonsense" : $0 }
          others.append((bytes(of: changed), "its own, but a client's answer was “nonsense”"))
        }
        for (bytes, name) in others {
          try runs.expect(
            (try? State.Store(contents: bytes)) == nil, "The bytes were \(name).",
            [Fact("`init`", "made a store")], reference: "throws")
        }
      }
    }
  }

  /// More clients and keys than one byte can count, and a value longer than two bytes can.
  private static var largeWorkload: [Command] {
    (1...300).flatMap { client in
      let value = String(repeating: "v", count: client == 7 ? 70_000 : client)
      return [
        register,
        LogFixture.sessionCommand(
          client, 70_000, .compareAndSet(key: "k\(client)", expected: nil, value: value)),
        KeyValue.Operation.get(key: "k\(client)").command,
      ]
    }
  }

  /// So many commands at three keys; some come again. One of four clients never asks.
  private static func randomCommands(_ count: Int, seed: UInt64) -> [Command] {
    var random = SeededGenerator(seed: seed)
    func chance(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }
    var numbers = [Int](repeating: Int(seed / 1_000) * count, count: 4)
    return (0..<count).map { place in
      let (client, key) = ((chance(3) + Int(seed)) % 4, "k\(chance(3))")
      if chance(8) == 0 { return register }
      if chance(4) > 0 { numbers[client] += 1 }
      // A client may have several commands in flight, and they may arrive in any order.
      let first = max(1, numbers[client] - chance(3))
      let operations: [KeyValue.Operation] = [
        .put(key: key, value: place % 7 == 0 ? "" : "\(place)"), .get(key: key), .delete(key: key),
        .compareAndSet(key: key, expected: chance(2) == 0 ? nil : "\(place - 3)", value: "s"),
      ]
      return LogFixture.sessionCommand(
        client + 1, first + chance(3), awaiting: first, operations[chance(4)])
    }
  }

  /// Compares a store with the one that is made of its bytes, when both get the same commands.
  ///
  /// - Parameter history: by the number of the run, the commands before that, and after it.
  private static func roundTripCheck(
    _ id: String, _ sentence: String,
    _ history: @escaping @Sendable (UInt64) -> (before: [Command], after: [Command])
  ) -> Check {
    Check(id, sentence) { runs in
      for run in 1...30 as ClosedRange<UInt64> {
        try runs.runOnce { _ in
          let (before, after) = history(run)
          var store = State.Store()
          for command in before { _ = store.apply(command) }
          let facts = [
            Fact("it had carried out", before.suffix(6).abbreviated(as: \.text.abbreviated))
          ]
          guard var again = try? State.Store(contents: store.contents) else {
            throw runs.violation("The store threw when it read the bytes that it had made.", facts)
          }
          for command in after {
            let (right, said) = (store.apply(command), again.apply(command))
            try runs.expect(
              said == right,
              "A store was put into bytes, and made of them again. Then came "
                + "“\(command.text.abbreviated)”.",
              facts + [Fact("it answered", said.shortDescription)],
              reference: right.shortDescription)
          }
        }
      }
    }
  }
}
