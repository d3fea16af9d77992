public import Grading
internal import Simulator

/// A demonstration of a lost update. It runs under a fixed schedule, so it's reproducible.
public enum RacyCounter {
  /// Runs `tasks` concurrent increments, and returns a table of their reads and writes.
  ///
  /// Without a seed, this searches for a schedule that loses an update. With a seed, it shows that
  /// seed's schedule, even if no update is lost.
  public static func lines(seed: UInt64?, tasks: Int, style: TextStyle) throws -> [String] {
    let found = try seed.map { try run(seed: $0, tasks: tasks) } ?? search(tasks: tasks)
    var lines = style.wrapped(
      "A counter starts at 0 and is incremented by \(pluralize(tasks, "task")). Each task reads "
        + "the counter, waits, and writes the value it read plus one. \(found.caption)", indent: 0)
    lines +=
      [""] + TraceTable(found.trace, width: style.width - 2, maxRows: .max).lines.map { "  " + $0 }
      + [""]
    lines += style.wrapped(summary(of: found, tasks: tasks), indent: 0)
    if let note = try describeInterleavings(tasks: tasks) {
      lines += style.wrapped(note, indent: 0)
    }
    var command: WorkbookCommand = "explore 2 --seed \((seed ?? 6) &+ 1)"
    if tasks != 2 { command.add("--tasks", tasks) }
    return lines + ["", "Another run: \(style.line(command))"]
  }

  private typealias Write = ReadWaitWriteCounter.Write

  private struct Run {
    let writes: [Write]
    let trace: [TaskEvent]
    let caption: String

    var value: Int { writes.last?.value ?? 0 }
  }

  @Sendable private static func runIncrements(_ simulation: Simulation, tasks: Int) async -> [Write]
  {
    let counter = ReadWaitWriteCounter(simulation)
    await runConcurrently(tasks) { number in
      { await counter.increment(task: number) { _ = simulation.now } }
    }
    return await counter.writes
  }

  private static func run(seed: UInt64, tasks: Int) throws -> Run {
    let simulation = Simulation(schedule: .seeded(seed), seed: seed)
    let writes: [Write] = try simulation.run { await runIncrements($0, tasks: tasks) }
    return Run(
      writes: writes, trace: simulation.trace, caption: "Seed \(seed) chose this schedule:")
  }

  /// Searches the schedules in order, and returns the first run that loses an update.
  private static func search(tasks: Int) throws -> Run {
    var lastRun: Run?
    var scheduleCount = 0
    _ = try Simulation.explore(maxSchedules: 10_000) {
      await runIncrements($0, tasks: tasks)
    } shouldContinue: { simulation, result in
      let writes: [Write] = try result.get()
      let value: Int = writes.last?.value ?? 0
      scheduleCount += 1
      let caption =
        value < tasks
        ? "This is schedule \(scheduleCount) in an exhaustive search:"
        : "No update was lost in \(pluralize(scheduleCount, "schedule")). Here is the last one:"
      lastRun = Run(writes: writes, trace: simulation.trace, caption: caption)
      return value == tasks
    }
    return lastRun ?? Run(writes: [], trace: [], caption: "")
  }

  private static func summary(of run: Run, tasks: Int) -> String {
    let total = "After \(pluralize(tasks, "increment")), the counter ends at \(run.value)"
    let lost = tasks - run.value
    guard lost > 0 else { return "\(total). No updates were lost in this run." }
    return "\(total): \(pluralize(lost, "update")) lost.\(describeLostUpdate(in: run.writes))"
  }

  /// Describes the first write that fails to raise the counter, and the write that it clobbers.
  private static func describeLostUpdate(in writes: [Write]) -> String {
    for (earlier, later) in zip(writes, writes.dropFirst()) where later.value <= earlier.value {
      return " Task \(later.task) overwrote task \(earlier.task)'s \(earlier.value) with "
        + "\(later.value), without ever reading it."
    }
    return ""
  }

  /// Describes how many interleavings lose an update, or returns nil if the search is too large.
  private static func describeInterleavings(tasks: Int) throws -> String? {
    guard (1...3).contains(tasks) else { return nil }
    let orders = ReadWaitWriteCounter.interleavings(tasks: tasks)
    let losingCount = try orders.count { try ReadWaitWriteCounter.replay($0).value < tasks }
    return "These reads and writes have \(pluralize(orders.count, "possible interleaving")), and "
      + "\(losingCount) \(losingCount == 1 ? "loses" : "lose") an update."
  }

  private static func pluralize(_ number: Int, _ noun: String) -> String {
    "\(number) \(noun)\(number == 1 ? "" : "s")"
  }
}
