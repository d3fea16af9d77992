// Tests for Chapters/01-Tasks/State.swift. Run them with `CHAPTER=1 swift test`.
//
// Each test shows an example of what its step must do, in virtual time. `.grades` also runs the
// step's grader, which tries many more cases. Chapters/Testing.md describes the helpers.

import Chapter01
import Contracts
import SimulatedTesting
import Testing

@Suite(.chapter(1), .serialized) struct Chapter1 {
  let state: any TasksContract.Type = underTest(State.self)

  @Test(.grades("1.1"))
  func `1.1 Sequential awaits`() async throws {
    let tasks = try state.make(readSeconds: ["a": 3, "b": 1])

    let contents = try await tasks.readSequentially(["a", "b"])

    #expect(contents == ["A", "B"])
    #expect(elapsedTime == .seconds(4), "Each read starts when the previous one ends.")
  }

  @Test(.grades("1.2"))
  func `1.2 Concurrent reads`() async throws {
    let tasks = try state.make(readSeconds: ["a": 3, "b": 1, "c": 2])

    let contents = try await tasks.readConcurrently("a", "b", "c")

    #expect(contents == ["A", "B", "C"])
    #expect(elapsedTime == .seconds(3), "The call takes as long as the slowest read.")
  }

  @Test(.grades("1.3"))
  func `1.3 Task groups`() async throws {
    let tasks = try state.make(readSeconds: ["a": 3, "b": 1, "c": 2, "d": 1])

    let contents = try await tasks.readAll(["a", "b", "c", "d"])
    #expect(contents == ["A", "B", "C", "D"], "The order is that of the names.")
    #expect(elapsedTime == .seconds(3))

    await #expect(throws: NoSuchFile.self) { try await tasks.readAll(["a", "missing"]) }
    #expect(elapsedTime == .seconds(3), "An error cancels the other reads right away.")
  }

  @Test(.grades("1.4"))
  func `1.4 Wrapping blocking calls`() async throws {
    let tasks = try state.make(readSeconds: ["a": 2, "b": 2])

    async let first = tasks.load("a")
    async let second = tasks.load("b")
    let contents = try await [first, second]

    #expect(contents == ["A", "B"])
    #expect(elapsedTime == .seconds(2), "One blocking read doesn't hold up the other.")
  }

  @Test(.grades("1.5"))
  func `1.5 Yielding`() async throws {
    let tasks = try state.make()
    let total = try await tasks.sum([TestChunk(1), TestChunk(2), TestChunk(3)])
    #expect(total == 6)

    // A chunk takes a second, so this sum is far from done when it's canceled.
    let longSum = Task { try await tasks.sum(Array(repeating: TestChunk(1), count: 200)) }
    try await advanceTime(by: .seconds(10))
    longSum.cancel()
    await #expect(throws: CancellationError.self) { try await longSum.value }
  }

  @Test(.grades("1.6"))
  func `1.6 Continuations`() async throws {
    let future = try state.make()
    async let early = future.value()
    try await advanceTime(by: .seconds(1))

    let isFirstAccepted = await future.fulfill(with: 7)
    let isSecondAccepted = await future.fulfill(with: 8)
    let values = await [early, future.value()]

    #expect(isFirstAccepted)
    #expect(!isSecondAccepted)
    #expect(values == [7, 7], "Every caller gets the first value, whenever it asks.")
  }

  @Test(.grades("1.7"))
  func `1.7 Async streams`() async throws {
    let tasks = try state.make()
    var numbers: [Int] = []
    var times: [Duration] = []

    for await number in await tasks.countdown(from: 2, every: .seconds(5)) {
      numbers.append(number)
      times.append(elapsedTime)
    }

    #expect(numbers == [2, 1, 0])
    #expect(times == [.zero, .seconds(5), .seconds(10)])
  }

  @Test(.grades("1.8"))
  func `1.8 Timeouts`() async throws {
    let tasks = try state.make()

    let answer = try await tasks.withTimeout(.seconds(2)) { 42 }
    #expect(answer == 42)
    #expect(elapsedTime == .zero, "A quick operation doesn't wait for the timeout.")

    await #expect(throws: TimeoutError.self) {
      try await tasks.withTimeout(.seconds(2)) { try await advanceTime(by: .seconds(60)) }
    }
    #expect(elapsedTime == .seconds(2), "A slow operation is canceled.")
  }

  @Test(.grades("1.9"))
  func `1.9 A restartable timer`() async throws {
    let timer = try state.make()
    let firings = TimeRecorder()

    await timer.startTimer(.seconds(3)) { firings.record() }
    try await advanceTime(by: .seconds(2))
    await timer.restartTimer()
    try await advanceTime(by: .seconds(10))

    #expect(firings.times == [.seconds(5)], "It fires once, three seconds after the restart.")
  }

  @Test(.grades("1.10"))
  func `1.10 Amdahl's law`() async throws {
    let tasks = try state.make()

    // One serial second and four parallel ones take 5 s with one worker, and 3 s with two.
    let predicted = await tasks.speedup(parallel: 0.8, workers: 2)
    let measured = try await tasks.measuredSpeedup(of: TestJob(pieces: 4), workers: 2)

    #expect((1.66...1.67).contains(predicted))
    #expect((1.66...1.67).contains(measured))
  }
}
