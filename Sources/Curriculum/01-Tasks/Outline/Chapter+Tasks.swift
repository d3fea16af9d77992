internal import Grading

extension Chapter {
  static let tasks = Chapter(
    1, "01-Tasks", "Tasks",
    [
      Step("1.1", "Sequential awaits", ["readSequentially"]),
      Step("1.2", "Concurrent reads", ["readConcurrently"]),
      Step("1.3", "Task groups", ["readAll"]),
      Step("1.4", "Wrapping blocking calls", ["load"]),
      Step("1.5", "Yielding", ["sum"]),
      Step("1.6", "Continuations", ["value", "fulfill"]),
      Step("1.7", "Async streams", ["countdown"], isOptional: true),
      Step("1.8", "Timeouts", ["withTimeout"], isOptional: true),
      Step("1.9", "A restartable timer", ["startTimer", "restartTimer", "stopTimer"]),
      Step("1.10", "Amdahl's law", ["speedup", "measuredSpeedup"], isOptional: true),
    ],
    alternatives: .tasks,
    stepAlternatives: [
      "1.5": .tasks.replacingSleep(with: "await Task.yield()"),
      "1.6": .tasks.replacingSleep(with: "a continuation"),
    ],
    simulation: .init(.parts, "a timeline of your file reads from chapter 1"),
    suggestions: [.init("simulate 1", "watch your tasks run in virtual time")])
}

extension Alternatives {
  fileprivate static let tasks = Alternatives(
    threads: "Pass blocking work to threads.run.", sleep: "try await clock.sleep(for:)")
}
