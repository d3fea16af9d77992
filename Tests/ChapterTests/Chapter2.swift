// Tests for Chapters/02-Counter/State.swift. Run them with `CHAPTER=2 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter02
import Contracts
import Raft
import SimulatedTesting
import Testing

@Suite(.chapter(2), .serialized) struct Chapter2 {
  let state: any CounterContract.Type = underTest(State.self)

  @Test(.grades("2.1"))
  func `2.1 Predicting a race`() async {
    let counter = state.make()

    let alone = await counter.finalValues(tasks: 1)
    let racing = await counter.finalValues(tasks: 5)
    let interleaving = await counter.lostUpdateInterleaving()

    #expect(alone == 1...1)
    #expect(racing.contains(5) && racing.contains(4), "An update may or may not be lost.")
    #expect(Set(interleaving).isSuperset(of: [.read(1), .write(1), .read(2), .write(2)]))
  }

  @Test(.grades("2.2"))
  func `2.2 Atomic updates`() async {
    let counter = state.make()

    async let first = counter.increment(pausing: TestPause())
    async let second = counter.increment(pausing: TestPause())
    let results = await Set([first, second])

    #expect(results == [1, 2], "No increment is lost.")
    #expect(elapsedTime == .seconds(1), "The two one-second pauses overlap.")
  }

  @Test(.grades("2.3"))
  func `2.3 Reentrancy`() async {
    let counter = state.make()

    // Both tasks start while the counter is still below the limit.
    async let first = counter.increment(upTo: 1, asking: TestPermission())
    async let second = counter.increment(upTo: 1, asking: TestPermission())
    let results = await Set([first, second])

    let value = await counter.value
    #expect(value == 1)
    #expect(results == [true, false])
  }

  @Test(.grades("2.4"))
  func `2.4 An async lock`() async throws {
    let lock = state.make()
    let acquisitions = TimeRecorder()

    try await withThrowingDiscardingTaskGroup { group in
      for _ in 1...3 {
        group.addTask {
          try await lock.acquire()
          acquisitions.record()
          try await advanceTime(by: .seconds(1))
          await lock.release()
        }
      }
    }

    #expect(acquisitions.times == [.zero, .seconds(1), .seconds(2)], "The tasks take turns.")
  }

  @Test(.grades("2.5"))
  func `2.5 A thread-safe counter`() {
    let dispenser = state.make()

    let tickets = (1...3).map { _ in dispenser.nextTicket() }

    #expect(tickets == [1, 2, 3])
  }

  @Test(.grades("2.6"))
  func `2.6 Lock ordering`() async throws {
    let bank = state.make()
    let checking = TestAccount(id: 1, balance: 100)
    let savings = TestAccount(id: 2, balance: 100)

    // Transfers in opposite directions mustn't deadlock.
    async let deposit = bank.transfer(30, from: checking, to: savings)
    async let withdrawal = bank.transfer(10, from: savings, to: checking)
    let results = try await [deposit, withdrawal]

    #expect(results == [true, true])
    #expect(checking.balance == 80)
    #expect(savings.balance == 120)
  }

  @Test(.grades("2.7"))
  func `2.7 A counter per peer`() async {
    let server = state.make(peerCounts: [2: 5, 3: 8])

    await server.exchange()
    #expect(elapsedTime == .seconds(1), "The two one-second RPCs overlap.")

    _ = await server.receive(Count(sender: 3, value: 6))
    let counts = await server.counts
    #expect(counts == [1: 1, 2: 5, 3: 8], "A delayed message doesn't lower a count.")
  }

  @Test(.grades("2.8"))
  func `2.8 Lock contention`() async throws {
    let worker = state.make()
    let total = TestAccount(id: 1, balance: 0)

    async let first: Void = worker.add(TestSample(3), to: total)
    async let second: Void = worker.add(TestSample(4), to: total)
    _ = try await (first, second)

    #expect(total.balance == 7)
    #expect(elapsedTime < .seconds(2), "The two one-second evaluations overlap.")
  }
}
