internal import Platform
internal import Synchronization

/// Messages for the person who looks at a node's terminal: at most one line a second about each
/// subject, since an error that comes once often comes a thousand times.
final class Notices: Sendable {
  private let last = Mutex<[String: Int64]>([:])
  private let say: @Sendable (String) -> Void

  init(_ say: @escaping @Sendable (String) -> Void) { self.say = say }

  func note(_ subject: String, _ sentence: String) {
    let now = MonotonicClock.nanoseconds
    let isDue = last.withLock { last in
      if let before = last[subject], now - before < 1_000_000_000 { return false }
      // There are few subjects, unless unknown programs connect: then the list is cleared.
      if last.count >= 256 { last = [:] }
      last[subject] = now
      return true
    }
    if isDue { say(sentence) }
  }
}
