internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// 1.10: how much faster a job gets, said by a formula and by a clock.
extension TasksChecks {
  @Checks static var speedupChecks: [Check] {
    Checks.defaults(
      calling: "measuredSpeedup(of: job, workers: 3)", section: "chapter 1, Amdahl's law")

    Check(
      "1.10.formula", "The speedup is 1 / ((1 - P) + P / N), for a part P and N workers.",
      calling: "speedup(parallel: 0.5, workers: 2)"
    ) { runs in
      try runScenario(seeds: 1) { state, _ in
        for part in [0.5, 0, 1, 0.25, 0.95] {
          for workers in [2, 1, 4, 1_000_000] {
            let said = await state.speedup(parallel: part, workers: workers)
            let expected = 1 / ((1 - part) + part / Double(workers))
            try runs.expect(
              abs(said - expected) <= 1e-9 * expected,
              "speedup(parallel: \(part), workers: \(workers)) is not what the law says.",
              [Fact("it returned", ResultFormatter.describe(said))],
              reference: ResultFormatter.describe(expected))
          }
        }
      }
    }

    Check(
      "1.10.each-once", "The job is done twice, alone and together, and all of it each time.",
      calling: "measuredSpeedup(of: job, workers: 3), for 7 pieces, 2 or none,"
    ) { runs in
      for pieces in [7, 2, 0] {
        try measureJob(pieces: pieces) { job, _ in
          if let stranger = job.work.compactMap(\.piece).first(where: { $0 >= pieces }) {
            throw runs.violation(
              "The pieces are 0 to \(pieces - 1), and piece \(stranger) was asked for.")
          }
          for part in [nil] + (0..<pieces).map(Int?.some) {
            let count = job.work.count { $0.piece == part }
            guard count != 2 else { continue }
            let name = part.map { "piece \($0) of \(pieces)" } ?? "the serial part"
            throw runs.violation(
              "The job was to be done by one worker and again by several, and \(name) was not.",
              [Fact("it was done", count == 1 ? "once" : "\(count) times")], reference: "2 times")
          }
        }
      }
    }

    Check("1.10.serial-first", "The serial part comes first, and nothing is done beside it.") {
      runs in
      try measureJob(pieces: 7) { job, _ in
        let serial = job.work.filter { $0.piece == nil }
        for work in job.work {
          guard let piece = work.piece else { continue }
          guard let before = serial.last(where: { $0.start <= work.start }) else {
            throw runs.violation(
              "Piece \(piece) was begun at \(format(work.start)), before the serial part was.")
          }
          try runs.expect(
            before.end <= work.start,
            "Piece \(piece) was begun at \(format(work.start)), and the serial part, begun at "
              + "\(format(before.start)), was done only at \(format(before.end)).")
        }
      }
    }

    Check(
      "1.10.bounded", "No more pieces are under way than there are workers: alone, that is one."
    ) { runs in
      for workers in [3, 2] {
        try measureJob(pieces: 7, workers: workers) { job, _ in
          let most = job.peakConcurrency.sorted()
          guard most.count == 2, most[0] <= 1, most[1] <= workers else {
            let isAlone = (most.first ?? 0) > 1
            throw runs.violation(
              "\(isAlone ? "One worker was" : "\(workers) workers were") to do the job, and up to "
                + "\((isAlone ? most.first : most.last) ?? 0) pieces were under way at once.",
              [Fact("at a time", "up to " + list(most.map { "\($0)" }) + " pieces")],
              reference: "up to 1 and \(workers) pieces")
          }
        }
      }
    }

    Check("1.10.busy", "No worker is idle while there are pieces left for it.") { runs in
      // Pieces take equally long: so handing them out in batches is as good as one by one.
      for (pieces, workers, alone, together) in [
        (7, 3, 2250, 1250), (2, 3, 1000, 750), (7, 5, 2250, 1000), (4, 1, 1500, 1500),
      ] {
        try measureJob(pieces: pieces, workers: workers) { job, _ in
          let expected = [Duration.milliseconds(alone), .milliseconds(together)]
          try runs.expect(
            job.runDurations == expected,
            "A worker was idle while pieces were left: a serial part of 500 ms and \(pieces) "
              + "pieces of 250 ms were done by one worker, and again by \(workers).",
            [Fact("it took", list(job.runDurations.map(format)))],
            reference: list(expected.map(format)))
        }
      }
    }

    Check(
      "1.10.ratio", "The speedup is the time it takes alone, divided by the time it takes together."
    ) { runs in
      // The same state measures two jobs, the second one while the first is done.
      try runScenario(seeds: 3) { state, world in
        for number in 1...2 {
          let jobs = [7, 4].map { SimulatedJob(world: world, pieces: $0) }
          async let first = state.measuredSpeedup(of: jobs[0], workers: 3)
          try await world.clock.sleep(for: .milliseconds(800))
          let said = try await [state.measuredSpeedup(of: jobs[1], workers: 2), first]
          try runs.expect(
            abs(said[0] - 1.5) <= 1e-9 && abs(said[1] - 1.8) <= 1e-9,
            "Two jobs were measured side by side\(number == 1 ? "" : ", and then two more").",
            [Fact("it returned", list(said.map(ResultFormatter.describe)))],
            reference: "1.5 and 1.8")
        }
      }
      for (pieces, expected) in [(7, 1.8), (2, 1000.0 / 750), (0, 1)] {
        try measureJob(pieces: pieces) { job, said in
          try runs.expect(
            abs(said - expected) <= 1e-9,
            "The job took \(list(job.runDurations.map(format))), and the speedup returned is another one.",
            [Fact("it returned", ResultFormatter.describe(said))],
            reference: ResultFormatter.describe(expected))
        }
      }
    }

    Check(
      "1.10.failure",
      "If any part fails, its error is thrown on: what was not done is not measured."
    ) { runs in
      // The last piece is tried as well, since no other piece waits for it. The job runs twice: a
      // part that was done the first time may fail the second time.
      for (part, run) in [(4, 1), (6, 1), (nil, 1), (4, 2), (6, 2), (nil, 2)] as [(Int?, Int)] {
        try runScenario(seeds: 3) { state, world in
          let failure = SimulatedJob.failure(of: part)
          let job = SimulatedJob(world: world, pieces: 7, failing: (part, run))
          let outcome = await world.outcome {
            try await state.measuredSpeedup(of: job, workers: 3)
          }
          guard outcome.threw(failure) else {
            let name = part.map { "Piece \($0) of the job" } ?? "The serial part of the job"
            throw runs.violation(
              "\(name) failed when it was done \(run == 1 ? "first" : "for the second time"), "
                + "and the caller did not get the error.",
              [outcome.fact], reference: "\(failure)")
          }
        }
      }
    }
  }

  /// Lets a job of equal pieces be measured, and looks at how it was done.
  private static func measureJob(
    pieces: Int, workers: Int = 3,
    _ judge: @escaping @Sendable (SimulatedJob, Double) throws -> Void
  ) throws {
    try runScenario(seeds: 3) { state, world in
      let job = SimulatedJob(world: world, pieces: pieces)
      let said = try await state.measuredSpeedup(of: job, workers: workers)
      try judge(job, said)
    }
  }
}

/// A job whose serial part takes 500 ms and each piece 250 ms, and a record of when each part was
/// done.
private struct SimulatedJob: Job {
  struct Work: Sendable {
    /// nil is the serial part.
    let piece: Int?
    let start: Duration
    var end: Duration
  }

  let world: TasksEnvironment
  let pieces: Int
  /// The part that fails, and whether it does so the first time or the second.
  var failing: (piece: Int?, run: Int)?
  let log = Locked<[Work]>([])

  /// Everything that was done, in the order in which it was begun.
  var work: [Work] { log.value }

  /// How long each run took, the longest first.
  var runDurations: [Duration] {
    runs.map { run in (run.map(\.end).max() ?? run[0].start) - run[0].start }.sorted(by: >)
  }

  /// For each run, the most pieces that were under way at one time.
  var peakConcurrency: [Int] {
    runs.map { run in
      let pieces = run.filter { $0.piece != nil }
      return pieces.map { one in pieces.count { $0.start <= one.start && one.start < $0.end } }
        .max() ?? 0
    }
  }

  /// A run is what was done from one serial part to the next.
  private var runs: [[Work]] {
    work.reduce(into: []) { runs, work in
      if work.piece == nil || runs.isEmpty { runs.append([]) }
      runs[runs.count - 1].append(work)
    }
  }

  static func failure(of piece: Int?) -> WorkbookError {
    WorkbookError(piece.map { "PieceFailed(\($0))" } ?? "SerialPartFailed()")
  }

  func serialPart() async throws { try await perform(nil, for: .milliseconds(500)) }

  func piece(_ number: Int) async throws { try await perform(number, for: .milliseconds(250)) }

  private func perform(_ piece: Int?, for duration: Duration) async throws {
    let number = work.count
    log.value.append(Work(piece: piece, start: world.now, end: world.now + duration))
    world.record("job", piece.map { "piece \($0)" } ?? "the serial part")
    try await world.clock.sleep(for: duration)
    log.value[number].end = world.now
    let run = work[...number].count { $0.piece == piece }
    if let failing, failing == (piece, run) { throw Self.failure(of: piece) }
  }
}
