internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// Draws a `State`'s file reads as bars on a virtual timeline, to show which reads overlap.
extension TasksChecks {
  /// Returns the timeline named in `options`, or the names of all timelines if none is given.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    .lines(try options[.part].map { try lines(part: $0, width: options.width) } ?? parts)
  }

  /// The available timelines, in step order.
  ///
  /// Each timeline runs separately, because reaching an unimplemented step ends the process.
  static var parts: [String] {
    ["readSequentially", "readConcurrently", "readAll", "readAll, c missing"]
  }

  static func lines(part: String, width: Int) throws -> [String] {
    let names = ["a", "b", "c", "d"]
    return switch part {
    case "readSequentially":
      timeline(title: "readSequentially(\(names))", width: width) {
        try await $0.readSequentially(names)
      }
    case "readConcurrently":
      timeline(title: #"readConcurrently("a", "b", "c")"#, width: width) {
        try await $0.readConcurrently("a", "b", "c")
      }
    case "readAll":
      timeline(title: "readAll(\(names))", width: width) { try await $0.readAll(names) }
    case "readAll, c missing":
      timeline(title: "readAll(\(names)) with c missing", width: width, missing: ["c"]) {
        try await $0.readAll(names)
      }
    default: throw WorkbookError("unknown part '\(part)'")
    }
  }

  private static func timeline(
    title: String, width: Int, missing: Set<String> = [],
    _ call: @escaping @Sendable (State) async throws -> [String]
  ) -> [String] {
    // These durations make the reads finish out of alphabetical order.
    let durations = ["a": 3000, "b": 1000, "c": 2000, "d": 2500].mapValues(Duration.milliseconds)
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    let env = TasksEnvironment(simulation, durations: durations, missing: missing)
    let state = env.makeState(State.self)
    var printed: [String] = []
    simulation.onPrint = { printed.append("  \($0.timestamp)  \($0.lane) \($0.markedText)") }
    let summary: String
    do {
      let outcome = try simulation.run { _ in await env.outcome { try await call(state) } }
      let verb = outcome.error.map { "threw \($0)" } ?? "returned"
      summary = "It \(verb) after \(format(outcome.time))."
    } catch SimulationError.deadlock, SimulationError.livelock {
      summary = "It never returned."
    } catch {
      summary = "\(error)"
    }
    let span = durations.values.reduce(.zero, +)
    return [title] + bars(reads: env.reads, span: span, width: width) + printed + ["  " + summary]
  }

  /// Returns one bar per read. The full width represents `span`, so all timelines share one scale.
  private static func bars(
    reads: [TasksEnvironment.FileRead], span: Duration, width: Int
  ) -> [String] {
    let nameWidth = reads.map(\.name.count).max() ?? 0
    let columns = max(20, min(60, width - nameWidth - 34))
    func column(_ time: Duration) -> Int {
      min(columns, Int((time / span * Double(columns)).rounded()))
    }
    return reads.map { read in
      let start = column(read.start)
      let length = max(1, column(read.end ?? span) - start)
      let name = read.name.padded(to: nameWidth)
      let bar = String(repeating: " ", count: start) + String(repeating: "█", count: length)
      let times = format(read.start) + " to " + (read.end.map(format) ?? "…")
      let status = read.wasCanceled ? ", canceled" : read.wasMissing ? ", missing" : ""
      return "  \(name)  \(bar.padded(to: columns))  \(times)\(status)"
    }
  }
}
