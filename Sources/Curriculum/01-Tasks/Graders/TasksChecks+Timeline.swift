internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// How a `State` reads files, drawn as bars over virtual time, so that its concurrency can be seen.
extension TasksChecks {
  /// One part, or, without its name, the names of all.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    .lines(try options["part"].map { try lines(part: $0, width: options.width) } ?? parts)
  }

  /// What can be shown, in the order in which it is written. Each part is run by itself, since one
  /// that is not written yet ends its process.
  static var parts: [String] { ["readInTurn", "readAtOnce", "readAll", "readAll, c missing"] }

  /// One part, in lines of at most `width` columns.
  ///
  /// - Throws: where there is no such part.
  static func lines(part: String, width: Int) throws -> [String] {
    let names = ["a", "b", "c", "d"]
    return switch part {
    case "readInTurn": timeline("readInTurn(\(names))", width) { try await $0.readInTurn(names) }
    case "readAtOnce":
      timeline(#"readAtOnce("a", "b", "c")"#, width) { try await $0.readAtOnce("a", "b", "c") }
    case "readAll": timeline("readAll(\(names))", width) { try await $0.readAll(names) }
    case "readAll, c missing":
      timeline("readAll(\(names)), and there is no c", width, missing: ["c"]) {
        try await $0.readAll(names)
      }
    default: throw WorkbookError("there is no part '\(part)'")
    }
  }

  private static func timeline(
    _ title: String, _ width: Int, missing: Set<String> = [],
    _ call: @escaping @Sendable (State) async throws -> [String]
  ) -> [String] {
    // Four different times, so that the files do not arrive in the order of their names.
    let durations: [String: Duration] = [
      "a": .seconds(3), "b": .seconds(1), "c": .seconds(2), "d": .milliseconds(2500),
    ]
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    let world = TasksEnvironment(simulation, durations: durations, missing: missing)
    let state = world.makeState(State.self)
    let end: String
    do {
      let outcome = try simulation.run { _ in await world.outcome { try await call(state) } }
      let what = outcome.error.map { "threw \($0)" } ?? "returned"
      end = "It \(what) after \(format(outcome.time))."
    } catch SimulationError.deadlock {
      end = "It never came back."
    } catch {
      end = "\(error)"
    }
    let span = durations.values.reduce(.zero, +)
    return [title] + bars(of: world.reads, over: span, width: width) + ["  " + end]
  }

  /// Readings as bars, one below the other, on one scale of time.
  ///
  /// - Parameter span: what the whole width stands for. The same for all parts, so that they can be
  ///   compared at a glance.
  private static func bars(
    of readings: [TasksEnvironment.FileRead], over span: Duration, width: Int
  ) -> [String] {
    let names = readings.map(\.name.count).max() ?? 0
    let columns = max(20, min(60, width - names - 34))
    func column(_ time: Duration) -> Int {
      min(columns, Int((time / span * Double(columns)).rounded()))
    }
    return readings.map { reading in
      let start = column(reading.start)
      let length = max(1, column(reading.end ?? span) - start)
      let name = reading.name.padded(to: names)
      let bar = String(repeating: " ", count: start) + String(repeating: "█", count: length)
      let times = format(reading.start) + " to " + (reading.end.map(format) ?? "…")
      let remark = reading.wasCancelled ? ", cancelled" : reading.wasMissing ? ", missing" : ""
      return "  \(name)  \(bar.padded(to: columns))  \(times)\(remark)"
    }
  }
}
