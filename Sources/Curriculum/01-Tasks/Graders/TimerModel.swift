/// What a correct timer does after any series of calls.
struct TimerModel: Sendable {
  enum Call: Sendable {
    case start(Duration)
    case restart
    case stop

    var function: String {
      switch self {
      case .start: "startTimer"
      case .restart: "restartTimer"
      case .stop: "stopTimer"
      }
    }
  }

  enum Phase: Sendable {
    case unused
    case running(deadline: Duration)
    case stopped
    case fired
  }

  private(set) var phase: Phase = .unused
  private(set) var timeout: Duration = .zero
  /// The number of calls to `startTimer`, which identifies the latest action.
  private(set) var action: Int = 0
  private(set) var lastCall: Call?

  var wasStarted: Bool { action > 0 }

  /// When the action is due, or nil if the timer isn't running.
  var deadline: Duration? {
    guard case .running(let deadline) = phase else { return nil }
    return deadline
  }

  mutating func apply(_ call: Call, at now: Duration) {
    lastCall = call
    switch call {
    case .start(let timeout):
      self.timeout = timeout
      action += 1
      phase = .running(deadline: now + timeout)
    case .restart: phase = .running(deadline: now + timeout)
    case .stop: phase = .stopped
    }
  }

  mutating func fire() { phase = .fired }
}
