internal import Contracts
internal import Platform
internal import Simulator

/// What a task waits for: a pause, or a permission whose answer is settled beforehand.
///
/// It lets the tasks that are ready run first. Called from an actor, it leaves the actor free
/// meanwhile.
struct SimulatedWait: Pause, Permission {
  let simulation: Simulation
  let task: Int
  var duration = Duration.zero
  var answer = true
  /// How often the task waited for it.
  let callCount = Locked(0)

  func record(_ text: String) { simulation.record("task \(task)", text) }

  // These two share no async function: each further call would be one more job in the schedule.
  func callAsFunction() async {
    callCount.value += 1
    record("pauses")
    if duration > .zero { try? await simulation.clock.sleep(for: duration) }
    record("goes on")
  }

  func ask() async -> Bool {
    callCount.value += 1
    record("asks")
    if duration > .zero { try? await simulation.clock.sleep(for: duration) }
    record(answer ? "may" : "may not")
    return answer
  }
}
