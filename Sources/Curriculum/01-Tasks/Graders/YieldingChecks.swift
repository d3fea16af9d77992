internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 1.5: a long computation that lets others have their turn.
extension TasksChecks {
  @Checks static var yieldingChecks: [Check] {
    Checks.defaults(section: "chapter 1, give way")

    Check("1.5.total", "The sum is that of all chunks.", calling: "sum(of 23 chunks)") { runs in
      try runScenario(seeds: 3) { state, world in
        let bench = ChunkRecorder(world: world)
        let total = try await state.sum(bench.chunks(23))
        let expected = (1...23).reduce(0, +)
        try runs.expectEqual(
          "it returned", total, to: expected,
          "The chunks 1, 2, 3, … 23 do not add up to \(total).")
      }
      // Two sums at once, and one after a sum that was cancelled.
      try runScenario(seeds: 3) { state, world in
        let bench = ChunkRecorder(world: world)
        let cancelled = Task { try await state.sum(bench.chunks(40)) }
        bench.onChunk.value[1] = { cancelled.cancel() }
        _ = await cancelled.result
        let outcome = await world.outcome {
          async let one = state.sum(bench.chunks(23))
          async let two = state.sum(bench.chunks(10))
          return try await [one, two]
        }
        guard case .success([276, 55]) = outcome.result else {
          throw runs.violation(
            "A sum was cancelled. Then one of 23 chunks and one of 10 were computed at once.",
            [outcome.fact], reference: "276 and 55")
        }
      }
    }

    Check(
      "1.5.gives-way",
      "After at most \(maxChunksPerTurn) chunks it suspends, so that others have their turn.",
      calling: "sum(of 40 chunks)"
    ) { runs in
      try runScenario(seeds: 3) { state, world in
        let bench = ChunkRecorder(world: world)
        _ = try await state.sum(bench.chunks(40))
        let stretch = bench.longestStretch
        try runs.expect(
          stretch.count <= maxChunksPerTurn,
          "It computed chunks \(stretch.lowerBound) to \(stretch.upperBound) in one go. "
            + "With 10 ms a chunk, no other task had a turn for \(stretch.count * 10) ms.",
          [Fact("in one go", "\(stretch.count) chunks")], reference: "at most \(maxChunksPerTurn)")
      }
    }

    // Kills: a child for each chunk, all begun at once. It suspends after every chunk, but the next
    // in line is another chunk.
    Check(
      "1.5.between", "Other tasks get their turn between the chunks, and not after all of them.",
      calling: "sum(of 100 chunks)"
    ) { runs in
      // In the order of arrival: chance could let the other task wait, whatever the code does.
      try runScenario(seeds: 1) { state, world in
        let bench = ChunkRecorder(world: world)
        let turns = TimedValues<Int>(world)
        bench.onChunk.value[1] = { Task { turns.add(bench.computedOnPoolCount) } }
        _ = try await state.sum(bench.chunks(100))
        let computed = turns.values.first ?? bench.computedOnPoolCount
        // Some children with a part of the chunks each are right, and take longer than one loop.
        try runs.expect(
          computed <= 50,
          "Another task became ready during chunk 1. All the chunks stood in line before it.",
          [Fact("it had its turn", "after \(computed) of 100 chunks")], reference: "after a few")
      }
    }

    Check(
      "1.5.stops",
      "When it is cancelled it throws CancellationError, after at most \(maxChunksPerTurn) more chunks.",
      calling: "sum(of 40 chunks), cancelled during one of them,"
    ) { runs in
      // Cancelled at different chunks: code that looks only at every tenth is in time for some of
      // them.
      for number in [10] + Array(1...30) {
        try runScenario(seeds: 2) { try await checkCancellation(duringChunk: number, $0, $1, runs) }
      }
    }

    Check("1.5.none", "The sum of no chunks is 0.", calling: "sum([])") { runs in
      try runScenario(seeds: 1) { state, _ in
        let total = try await state.sum([])
        try runs.expectEqual(
          "it returned", total, to: 0, "There was nothing to add up, and the sum is not 0.")
      }
    }
  }

  /// How many chunks may be computed in one go.
  private static var maxChunksPerTurn: Int { 5 }

  private static func checkCancellation(
    duringChunk number: Int, _ state: State, _ world: TasksEnvironment, _ runs: CheckContext
  ) async throws {
    let bench = ChunkRecorder(world: world)
    let caller = Task { try await state.sum(bench.chunks(40)) }
    bench.onChunk.value[number] = { caller.cancel() }
    let result = await caller.result
    let computed = bench.computedCount
    let outcome = CallOutcome(result: result, time: world.now)
    try runs.expect(
      computed <= number + maxChunksPerTurn,
      "It was cancelled during chunk \(number), and went on up to chunk \(computed).",
      [Fact("it stopped", "after \(computed - number) more chunks")],
      reference: "after at most \(maxChunksPerTurn)")
    try runs.expect(
      outcome.error is CancellationError,
      "It was cancelled during chunk \(number) of 40, and the caller did not get the error.",
      [outcome.fact], reference: "CancellationError()")
  }
}

/// Where chunks are computed, and a record of how many in one go.
private struct ChunkRecorder: Sendable {
  let world: TasksEnvironment
  /// For each chunk computed, the job of the simulation in which it was; nil for one that kept no
  /// thread of the pool.
  let jobs = Locked<[Int?]>([])
  /// What happens when so many chunks have been computed.
  let onChunk = Locked<[Int: @Sendable () -> Void]>([:])

  /// Chunks that compute 1, 2, 3, … and hold their thread for 10 ms each.
  func chunks(_ count: Int) -> [any Chunk] {
    (1...count).map { RecordedChunk(recorder: self, value: $0) }
  }

  var computedCount: Int { jobs.value.count }
  /// Those that kept a thread from other tasks.
  var computedOnPoolCount: Int { jobs.value.count { $0 != nil } }

  /// The most chunks that were computed without a suspension, counted from 1.
  var longestStretch: ClosedRange<Int> {
    let jobs = jobs.value
    var longest = 1...1
    var start = 0
    for end in jobs.indices {
      if jobs[end] == nil || jobs[end] != jobs[start] { start = end }
      if end - start + 1 > longest.count { longest = (start + 1)...(end + 1) }
    }
    return longest
  }

  func compute(_ value: Int) -> Int {
    let isOnThread = world.block(for: .milliseconds(10))
    jobs.value.append(isOnThread ? nil : world.simulation.steps)
    onChunk.value[computedCount]?()
    return value
  }
}

private struct RecordedChunk: Chunk {
  let recorder: ChunkRecorder
  let value: Int

  func compute() -> Int { recorder.compute(value) }
}
