internal import Grading

extension Chapter {
  static let tasks = Chapter(
    1, "01-Tasks", "Tasks",
    [
      Step("1.1", "In turn", ["readInTurn"]),
      Step("1.2", "At once", ["readAtOnce"]),
      Step("1.3", "Many", ["readAll"]),
      Step("1.4", "Never block", ["load"]),
      Step("1.5", "Give way", ["sum"]),
      Step("1.6", "A value handed over", ["value", "fulfill"]),
      Step("1.7", "A stream of values", ["countdown"]),
      Step("1.8", "A deadline", ["withDeadline"]),
      Step("1.9", "A restartable timer", ["startTimer", "resetTimer", "stopTimer"]),
      Step("1.10", "Amdahl's law", ["speedup", "measuredSpeedup"]),
    ],
    simulation: .init(.parts, "who waits for whom in your tasks of chapter 1"),
    suggestions: [.init("simulate 1", "your tasks at work, in virtual time")])
}
