internal import Contracts
internal import Grading
internal import Simulator

/// Step 1.5: a long computation that yields to other tasks.
extension TasksChecks {
  @Checks static var yieldingChecks: [Check] {
    Checks.defaults(section: "chapter 1, Yielding")

    Check("1.5.total", "The result is the sum of all the chunks.", call: "sum(chunks)") {
      check in
      try runScenario(seeds: 3) { state, env in
        let total = try await state.sum(ChunkRecorder(env: env).chunks(23))
        try check.expectReturned(
          total, 276, "sum returned the wrong total for the numbers 1 through 23.")
      }
      // Sums must not share state with each other or with an earlier, canceled sum.
      try runScenario(seeds: 3) { state, env in
        let recorder = ChunkRecorder(env: env)
        let canceledSum = Task { try await state.sum(recorder.chunks(40)) }
        recorder.onChunk.value[1] = { canceledSum.cancel() }
        _ = await canceledSum.result
        let outcome = await env.outcome {
          async let firstSum = state.sum(recorder.chunks(23))
          async let secondSum = state.sum(recorder.chunks(10))
          return try await [firstSum, secondSum]
        }
        try check.expect(
          outcome, returns: [276, 55],
          "After one sum was canceled, two concurrent sums didn't return their own totals.")
      }
    }

    Check(
      "1.5.yields",
      "The task suspends at least every \(maxChunksPerTurn) chunks so that other tasks can run.",
      call: "sum(chunks), with 40 chunks,"
    ) { check in
      try runScenario(seeds: 3) { state, env in
        let recorder = ChunkRecorder(env: env)
        _ = try await state.sum(recorder.chunks(40))
        let stretch = recorder.longestUninterruptedRange
        try check.expect(
          stretch.count <= maxChunksPerTurn,
          "sum didn't suspend during chunks \(stretch.lowerBound) through \(stretch.upperBound).",
          expected: "at most \(maxChunksPerTurn) chunks in a row",
          actual: "\(stretch.count) chunks in a row")
      }
    }

    // This check catches code that starts a child task for every chunk at once. Each child computes
    // only one chunk, but together they fill the queue ahead of any other task.
    Check(
      "1.5.interleaves", "Other tasks run between the chunks, not after all of them.",
      call: "sum(chunks), with 100 chunks,"
    ) { check in
      // Use only the in-order schedule. A random schedule could starve the other task by chance.
      try runScenario(seeds: 1) { state, env in
        let recorder = ChunkRecorder(env: env)
        let chunkCounts = TimedValues<Int>(env)
        recorder.onChunk.value[1] = { Task { chunkCounts.add(recorder.computedOnPoolCount) } }
        _ = try await state.sum(recorder.chunks(100))
        let chunkCount = chunkCounts.values.first ?? recorder.computedOnPoolCount
        // The limit is generous because splitting the chunks among a few tasks is also correct.
        try check.expect(
          chunkCount <= 50,
          "Another task became ready during chunk 1, but all the chunks were queued ahead of it.",
          expected: "runs after a few chunks", actual: "runs after \(chunkCount) of 100 chunks")
      }
    }

    Check("1.5.empty", "The sum of an empty array is 0.", call: "sum([])") { check in
      try runScenario(seeds: 1) { state, _ in
        try check.expectReturned(await state.sum([]), 0, "sum([]) didn't return 0.")
      }
    }

    Check(
      "1.5.stops", "A canceled sum throws CancellationError within \(maxChunksPerTurn) chunks.",
      call: "sum(chunks), when canceled,"
    ) { check in
      // Another thread can cancel the task in the middle of a job, while it's computing a chunk.
      for number in [10] + Array(1...30) {
        try runScenario(seeds: 2) {
          try await checkCancellation(duringChunk: number, $0, $1, check)
        }
      }
      try check.runCancelingAtEveryPoint(seeds: 8) {
        try await checkCancellation(by: $1, TasksEnvironment($0), check)
      }
    }.asEngine()

    sumHistories
  }

  private static var sumHistories: Check {
    histories(
      "1.5", "The same rules hold for any number of chunks, and whatever their results are.",
      section: "chapter 1, Yielding", call: "sum(chunks)", count: 15, length: 4
    ) { history, property, env in
      let state = env.makeState(State.self)
      for var rng in history.events {
        let count: Int = rng.oneIn(8) ? rng.pick(70, 250) : rng.int(in: 1...13)
        let choices: [Int] = rng.pick([0], [5], [0, 1, 1, 7, -1, -20], [3, 1 << 53])
        let values: [Int] = (1...count).map { _ in rng.pick(from: choices) }
        let recorder = ChunkRecorder(env: env)
        let caller = Task { try await state.sum(recorder.chunks(values)) }
        history.record(
          "sum of " + (count > 13 ? "\(count) chunks" : "chunks with results \(values)"))
        if count > maxChunksPerTurn + 1, rng.oneIn(3) {
          let number: Int = rng.int(in: 1...count - maxChunksPerTurn - 1)
          history.record("the sum is canceled during chunk \(number)")
          recorder.onChunk.value[number] = { caller.cancel() }
          let outcome = CallOutcome(result: await caller.result, time: env.now)
          let extraCount: Int = recorder.computedCount - number
          try history.expect(
            outcome.error is CancellationError && extraCount <= maxChunksPerTurn, property,
            "The canceled sum didn't throw CancellationError in time.",
            expected: "throws CancellationError() within \(maxChunksPerTurn) more chunks",
            actual: "\(outcome.summary) after \(extraCount) more chunks")
          continue
        }
        let outcome = CallOutcome(result: await caller.result, time: env.now)
        let total: Int = values.reduce(0, +)
        try history.expect(
          (try? outcome.result.get()) == total, property, "sum didn't return the right total.",
          expected: "returns \(total)", actual: outcome.summary)
        let stretch = recorder.longestUninterruptedRange
        try history.expect(
          stretch.count <= maxChunksPerTurn, property,
          "sum didn't suspend during chunks \(stretch.lowerBound) through \(stretch.upperBound).",
          expected: "at most \(maxChunksPerTurn) chunks in a row",
          actual: "\(stretch.count) chunks in a row")
      }
    }
  }

  /// The maximum number of chunks that `sum` is allowed to compute without suspending.
  private static var maxChunksPerTurn: Int { 5 }

  private static func checkCancellation(
    duringChunk number: Int, _ state: State, _ env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    let recorder = ChunkRecorder(env: env)
    let caller = Task { try await state.sum(recorder.chunks(40)) }
    recorder.onChunk.value[number] = { caller.cancel() }
    let outcome = CallOutcome(result: await caller.result, time: env.now)
    let chunkCount = recorder.computedCount
    try check.expect(
      chunkCount <= number + maxChunksPerTurn,
      "sum was canceled during chunk \(number), but kept going until chunk \(chunkCount).",
      expected: "at most \(maxChunksPerTurn) more chunks",
      actual: "\(chunkCount - number) more chunks")
    try check.expectCancellationError(
      outcome, "sum was canceled during chunk \(number) of 40, but didn't throw CancellationError.")
  }

  private static func checkCancellation(
    by canceler: Canceler, _ env: TasksEnvironment, _ check: CheckContext
  ) async throws {
    let count = env.simulation.rng.int(in: 1...14)
    let recorder = ChunkRecorder(env: env)
    let computed = SharedVariable(count)
    let outcome = await canceler.run(as: "caller") {
      computed.value = recorder.computedCount
    } _: {
      await env.outcome { try await env.makeState(State.self).sum(recorder.chunks(count)) }
    }
    await env.sleepIgnoringCancellation(.seconds(1))
    let context = "sum \(canceler.summary), with \(computed.value) of \(count) chunks computed"
    let extraCount = recorder.computedCount - computed.value
    try check.expect(
      extraCount <= maxChunksPerTurn, "\(context), but it kept going.",
      expected: "at most \(maxChunksPerTurn) more chunks", actual: "\(extraCount) more chunks")
    // A sum that's canceled near the end may finish before it notices.
    if canceler.time != nil, outcome.error != nil || recorder.computedCount < count {
      try check.expectCancellationError(outcome, "\(context), but didn't throw CancellationError.")
    } else {
      try check.expect(
        outcome, returns: (1...count).reduce(0, +), "\(context), and its total is wrong.")
    }
  }
}

/// Creates chunks and records which chunks are computed without a suspension in between.
private struct ChunkRecorder: Sendable {
  let env: TasksEnvironment
  /// For each chunk, the simulation job that computed it, or nil if a dedicated thread did.
  let jobNumbers = SharedVariable<[Int?]>([])
  /// Callbacks keyed by chunk count. Each callback runs once that many chunks have been computed.
  let onChunk = SharedVariable<[Int: @Sendable () -> Void]>([:])

  /// Returns chunks with the values 1, 2, 3, …, each of which blocks its thread for 10 ms.
  func chunks(_ count: Int) -> [any Chunk] { chunks(Array(1...count)) }

  func chunks(_ values: [Int]) -> [any Chunk] {
    values.map { RecordedChunk(recorder: self, value: $0) }
  }

  var computedCount: Int { jobNumbers.value.count }
  var computedOnPoolCount: Int { jobNumbers.value.count { $0 != nil } }

  /// The longest range of chunks computed without a suspension. The first chunk is number 1.
  var longestUninterruptedRange: ClosedRange<Int> {
    let jobs = jobNumbers.value
    var longest = 1...1
    var start = 0
    for end in jobs.indices {
      if jobs[end] == nil || jobs[end] != jobs[start] { start = end }
      if end - start + 1 > longest.count { longest = (start + 1)...(end + 1) }
    }
    return longest
  }

  func compute(_ value: Int) -> Int {
    let isOnThread = env.block(for: .milliseconds(10))
    jobNumbers.value.append(isOnThread ? nil : env.simulation.steps)
    onChunk.value[computedCount]?()
    return value
  }
}

private struct RecordedChunk: Chunk {
  let recorder: ChunkRecorder
  let value: Int

  func compute() -> Int { recorder.compute(value) }
}
