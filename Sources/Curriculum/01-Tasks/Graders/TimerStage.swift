internal import Grading

/// The kinds of events in a timer's history. Each stage adds one kind to those before it.
///
/// A timer reaches a stage only by passing the earlier ones, so a failure is reported under the
/// rule for the kind that's new.
enum TimerStage: Comparable, Sendable {
  case start
  /// Restarts while the timer is running.
  case restart
  case stop
  /// Further starts, and a stop before the first start.
  case replace
  case callFromAction
  case restartWhenIdle
  /// Calls at the deadline, extreme timeouts, and long runs.
  case anything

  static let section: String = "chapter 1, A restartable timer"

  static let onTheActor = RandomHistory.Property(
    "The action runs on the actor, so it can't race with stopTimer().", section: section,
    ids: ["1.9.on-the-actor"])

  var property: RandomHistory.Property {
    RandomHistory.Property(statement, section: Self.section, ids: ids)
  }

  var statement: String {
    switch self {
    case .start: "The action runs once, one timeout after the timer starts."
    case .restart: "The action runs one timeout after the last restart."
    case .stop: "The action never runs after stopTimer() returns."
    case .replace:
      "A new timer replaces the previous timer, even if that timer has stopped or fired."
    case .callFromAction:
      "The action can start the timer again, and the new timer behaves like any other."
    case .restartWhenIdle: "restartTimer() also starts a timer that has stopped or fired."
    case .anything:
      "After any series of calls, the latest action runs once, one timeout after the last start "
        + "or restart, unless the timer is stopped first. The timeout can be zero."
    }
  }

  private var ids: [String] {
    switch self {
    case .start: ["1.9.fires-once"]
    case .restart: ["1.9.restart"]
    case .stop: ["1.9.stop"]
    case .replace: ["1.9.replaces"]
    case .callFromAction: ["1.9.from-the-action"]
    case .restartWhenIdle: ["1.9.restart-when-idle"]
    case .anything: []
    }
  }
}
