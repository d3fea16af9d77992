internal import Contracts
internal import Grading
internal import Platform
internal import Raft
internal import Simulator

/// 2.5: numbers for real threads, which an actor does not keep apart.
extension CounterChecks {
  @Checks static var ticketChecks: [Check] {
    Checks.defaults(calling: "nextTicket()", section: "chapter 2, Tickets for threads")

    Check("2.5.nested", "A thread never asks for a mutex that it holds: it would wait for itself.")
    { runs in
      try runs.runOnce { _ in
        let record = SimulatedMutex()
        _ = takeTickets(1, [makeState(tickets: record)], record)
        if record.wasReentered.value {
          throw record.attachingTrace(
            runs.violation(
              "withLock was called inside of withLock. A real thread stops there for ever."))
        }
      }
    }

    Check("2.5.consecutive", "The first ticket is 1, and each next one is one more.") { runs in
      try runs.runOnce { _ in
        let record = SimulatedMutex()
        let tickets = takeTickets(3, [makeState(tickets: record)], record)
        if tickets != [1, 2, 3] {
          throw record.attachingTrace(
            runs.violation(
              "Three threads drew a ticket, one after the other, and got the wrong numbers.",
              [Fact("it said", list(tickets))], reference: "1, 2, 3"))
        }
      }
    }

    Check("2.5.overtaken", "Whatever belongs together happens in one use of the mutex.") { runs in
      try runs.runOnce { _ in
        let quiet = SimulatedMutex()
        _ = takeTickets(1, [makeState(tickets: quiet)], quiet)
        for (gap, times) in (0..<quiet.lockCount.value).flatMap({ [($0, 1), ($0, 9)] }) {
          let record = SimulatedMutex()
          let state = makeState(id: 1, peers: [2], tickets: record)
          // The second call is made on another server: on the same one it could wait for a lock of
          // the learner's own that the first call still holds.
          let other = makeState(id: 2, peers: [1], tickets: record)
          // Thread 2 comes in once the mutex has been used more than `gap` times, and again after
          // each further use, up to `times`.
          let second = Locked<[Int]>([])
          record.onUnlock.value = {
            guard record.lockCount.value > gap, second.value.count < times else { return }
            second.value.append(record.run(asThread: 2) { other.nextTicket() })
          }
          let first = record.run(asThread: 1) { state.nextTicket() }
          let tickets = [first] + second.value
          if tickets.sorted() != Array(1...tickets.count) {
            throw record.attachingTrace(
              runs.violation(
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
      try runs.runOnce { _ in
        let record = SimulatedMutex()
        let states = [
          makeState(id: 1, peers: [2], tickets: record),
          makeState(id: 2, peers: [1], tickets: record),
        ]
        let tickets = takeTickets(4, states, record)
        if tickets != [1, 2, 3, 4] {
          throw record.attachingTrace(
            runs.violation(
              "Two servers share one number and drew tickets in turn. The numbers are wrong.",
              [Fact("it said", list(tickets))], reference: "1, 2, 3, 4"))
        }
      }
    }
  }

  /// Tickets drawn by one thread after the other, from `states` in turn.
  private static func takeTickets(_ count: Int, _ states: [State], _ record: SimulatedMutex)
    -> [Int]
  {
    (0..<count).map { index in
      record.run(asThread: index + 1) { states[index % states.count].nextTicket() }
    }
  }
}
