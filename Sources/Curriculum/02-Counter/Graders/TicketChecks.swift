internal import Contracts
internal import Grading
internal import Raft
internal import Simulator

/// Step 2.5: a counter that OS threads call synchronously, so it needs a mutex instead of an actor.
extension CounterChecks {
  @Checks static var ticketChecks: [Check] {
    Checks.defaults(call: "nextTicket()", section: "chapter 2, A thread-safe counter")

    Check("2.5.nested", "A thread never locks a mutex that it already holds.") { check in
      try check.runOnce { _ in
        let mutex = SimulatedMutex()
        _ = takeTickets(1, [makeState(tickets: mutex)], mutex)
        try mutex.expect(
          !mutex.wasReentered.value, check,
          "withLock was called inside withLock, which would deadlock a real thread.",
          expected: "unlocks before locking again", actual: "locks while holding the lock")
      }
    }

    Check("2.5.consecutive", "Tickets start at 1 and increase by one.") { check in
      try check.runOnce { _ in
        let mutex = SimulatedMutex()
        let tickets = takeTickets(3, [makeState(tickets: mutex)], mutex)
        try mutex.expect(
          tickets == [1, 2, 3], check, "Three threads took turns, but got the wrong tickets.",
          expected: "tickets 1, 2, 3", actual: "tickets \(list(tickets))")
      }
    }

    Check("2.5.atomic", "The read and the increment happen in one critical section.") { check in
      try check.runOnce { _ in
        let uncontended = SimulatedMutex()
        _ = takeTickets(1, [makeState(tickets: uncontended)], uncontended)
        for (locksToSkip, maxCalls) in (0..<uncontended.lockCount.value).flatMap({
          [($0, 1), ($0, 9)]
        }) {
          let mutex = SimulatedMutex()
          let state = makeState(id: 1, peers: [2], tickets: mutex)
          // Thread 2 uses a second `State`. If both threads used the same one, thread 2 could block
          // on a private lock that thread 1 still holds.
          let otherServer = makeState(id: 2, peers: [1], tickets: mutex)
          // Thread 2 waits through thread 1's first `locksToSkip` critical sections. After that, it
          // takes a ticket each time thread 1 unlocks, up to `maxCalls` times.
          let thread2Tickets = SharedVariable<[Int]>([])
          mutex.onUnlock.value = {
            guard mutex.lockCount.value > locksToSkip, thread2Tickets.value.count < maxCalls else {
              return
            }
            thread2Tickets.value.append(mutex.run(asThread: 2) { otherServer.nextTicket() })
          }
          let ticket = mutex.run(asThread: 1) { state.nextTicket() }
          let tickets = [ticket] + thread2Tickets.value
          let expected = Array(1...tickets.count)
          let problem =
            ticket == thread2Tickets.value.first
            ? "both got ticket \(ticket)" : "they got the wrong tickets"
          try mutex.expect(
            tickets.sorted() == expected, check,
            "Thread 2 ran in the middle of thread 1's call, and \(problem).",
            expected: "tickets \(list(expected)) in any order", actual: "tickets \(list(tickets))")
        }
      }
    }

    Check("2.5.shared", "Every ticket comes from the injected `lastTicket` counter.") { check in
      try check.runOnce { _ in
        let mutex = SimulatedMutex()
        let states = [(1, 2), (2, 1)].map { makeState(id: $0, peers: [$1], tickets: mutex) }
        let tickets = takeTickets(4, states, mutex)
        try mutex.expect(
          tickets == [1, 2, 3, 4], check,
          "Two servers that share a counter took turns, but issued the wrong tickets.",
          expected: "tickets 1, 2, 3, 4", actual: "tickets \(list(tickets))")
      }
      for last in [9, 99, 255, 999, 9_999, 65_535, Int(Int32.max)] {
        try check.runOnce { _ in
          let mutex = SimulatedMutex()
          mutex.withLock { $0 = last }
          let tickets = takeTickets(2, [makeState(tickets: mutex)], mutex)
          try mutex.expect(
            tickets == [last + 1, last + 2], check,
            "Another server had issued \(last) tickets, and this one didn't continue from there.",
            expected: "tickets \(last + 1), \(last + 2)", actual: "tickets \(list(tickets))")
        }
      }
    }
  }

  /// Takes `count` tickets, each on a new thread, cycling through `states`.
  private static func takeTickets(_ count: Int, _ states: [State], _ mutex: SimulatedMutex) -> [Int]
  {
    (0..<count).map { index in
      mutex.run(asThread: index + 1) { states[index % states.count].nextTicket() }
    }
  }
}
