/// What a step's code should use in place of a forbidden call.
///
/// That depends on what the step's chapter injects, so the outlines supply it.
package struct Alternatives: Hashable, Codable, Sendable {
  package static let noWait: String = "no wait, or a continuation"

  /// The details to show below the rules about time, randomness and threads.
  package var time, randomness, threads: String?
  /// What to write instead of sleeping on the system clock.
  package var sleep: String

  package init(
    time: String? = nil, randomness: String? = nil,
    threads: String = "Use tasks, and let Swift isolate them.",
    sleep: String = Self.noWait
  ) {
    self.time = time
    self.randomness = randomness
    self.threads = threads
    self.sleep = sleep
  }

  /// Returns the same alternatives, except for a sleep.
  package func replacingSleep(with sleep: String) -> Alternatives {
    var alternatives: Alternatives = self
    alternatives.sleep = sleep
    return alternatives
  }

  /// Returns one of the general rules, with its detail for this step if there is one.
  func detailing(_ rule: Rule) -> Rule {
    let detail: String? =
      switch rule {
      case ForbiddenAPI.timeRule: time
      case ForbiddenAPI.randomnessRule: randomness
      case ForbiddenAPI.threadsRule: threads
      default: nil
      }
    return detail.map { rule.detailed(by: $0) } ?? rule
  }
}
