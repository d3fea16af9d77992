internal import Contracts
internal import Lab
internal import Platform
internal import Raft
internal import Simulator

/// 2.5: numbers for real threads, which an actor does not keep apart.
extension CounterChecks {
  @Checks static var tickets: [Check] {
    Checks.all(calling: "nextTicket()", section: "chapter 2, Tickets for threads")

    Check("2.5.nested", "A thread never asks for a mutex that it holds: it would wait for itself.")
    { runs in
      try runs.once { _ in
        let record = GuardedRecord()
        _ = draw(1, [makeState(tickets: record)], record)
        if record.usesItself.value {
          throw record.showing(
            runs.broken(
              "withLock was called inside of withLock. A real thread stops there for ever."))
        }
      }
    }

    Check("2.5.consecutive", "The first ticket is 1, and each next one is one more.") { runs in
      try runs.once { _ in
        let record = GuardedRecord()
        let tickets = draw(3, [makeState(tickets: record)], record)
        if tickets != [1, 2, 3] {
          throw record.showing(
            runs.broken(
              "Three threads drew a ticket, one after the other, and got the wrong numbers.",
              [Fact("it said", list(tickets))], reference: "1, 2, 3"))
        }
      }
    }

    Check("2.5.overtaken", "Whatever belongs together happens in one use of the mutex.") { runs in
      try runs.once { _ in
        let quiet = GuardedRecord()
        _ = draw(1, [makeState(tickets: quiet)], quiet)
        for (gap, times) in (0..<quiet.uses.value).flatMap({ [($0, 1), ($0, 9)] }) {
          let record = GuardedRecord()
          let state = makeState(id: 1, peers: [2], tickets: record)
          // The second call is made on another server: on the same one it could wait for a lock of
          // the learner's own that the first call still holds.
          let other = makeState(id: 2, peers: [1], tickets: record)
          // Thread 2 comes in once the mutex has been used more than `gap` times, and again after
          // each further use, up to `times`.
          let second = Shared<[Int]>([])
          record.intruder.value = {
            guard record.uses.value > gap, second.value.count < times else { return }
            second.value.append(record.run(asThread: 2) { other.nextTicket() })
          }
          let first = record.run(asThread: 1) { state.nextTicket() }
          let tickets = [first] + second.value
          if tickets.sorted() != Array(1...tickets.count) {
            throw record.showing(
              runs.broken(
                "Thread 2 came in between, and "
                  + (first == second.value.first
                    ? "both threads have ticket \(first)."
                    : "the tickets are \(list(tickets.sorted()))."),
                [Fact("it said", list(tickets))], reference: "1 and 2, one to each"))
          }
        }
      }
    }

    Check("2.5.shared", "Every ticket comes from the number that was handed in.") { runs in
      try runs.once { _ in
        let record = GuardedRecord()
        let states = [
          makeState(id: 1, peers: [2], tickets: record),
          makeState(id: 2, peers: [1], tickets: record),
        ]
        let tickets = draw(4, states, record)
        if tickets != [1, 2, 3, 4] {
          throw record.showing(
            runs.broken(
              "Two servers share one number and drew tickets in turn. The numbers are wrong.",
              [Fact("it said", list(tickets))], reference: "1, 2, 3, 4"))
        }
      }
    }
  }

  /// Tickets drawn by one thread after the other, from `states` in turn.
  private static func draw(_ count: Int, _ states: [State], _ record: GuardedRecord) -> [Int] {
    (0..<count).map { index in
      record.run(asThread: index + 1) { states[index % states.count].nextTicket() }
    }
  }
}
