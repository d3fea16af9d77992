package import Contracts
internal import Grading
package import Simulator

/// The racy counter from the workshop slides. It loses updates even though it's an actor.
package actor ReadWaitWriteCounter {
  private(set) var value = 0
  /// Every write so far, in order.
  private(set) var writes: [Write] = []
  private let simulation: Simulation

  struct Write: Sendable {
    let task: Int
    let value: Int
  }

  init(_ simulation: Simulation) { self.simulation = simulation }

  /// Increments the counter, suspending between the read and the write.
  func increment(task number: Int, waiting wait: @Sendable () async -> Void) async {
    let oldValue = value
    simulation.record("task \(number)", "reads \(oldValue)")
    await wait()
    value = oldValue + 1
    writes.append(Write(task: number, value: value))
    simulation.record("task \(number)", "writes \(oldValue + 1)")
  }

  /// Runs the reads and writes in the given order, and returns the final value and the trace.
  ///
  /// The order is enforced by running the first event at 1 s, the second at 2 s, and so on.
  package static func replay(_ order: [CounterEvent]) throws -> (value: Int, trace: [TaskEvent]) {
    let simulation = Simulation(schedule: .inOrder, limits: .grading)
    let value = try simulation.run { simulation in
      let counter = ReadWaitWriteCounter(simulation)
      let start = simulation.clock.now
      @Sendable func sleep(until event: CounterEvent) async {
        guard let index = order.firstIndex(of: event) else { return }
        try? await simulation.clock.sleep(until: start.advanced(by: .seconds(index + 1)))
      }
      await withDiscardingTaskGroup { group in
        for case .read(let number) in order {
          group.addTask {
            await sleep(until: .read(number))
            await counter.increment(task: number) { await sleep(until: .write(number)) }
          }
        }
      }
      return await counter.value
    }
    return (value, simulation.trace)
  }

  /// Returns every interleaving of `tasks` tasks that each read and then write.
  package static func interleavings(tasks: Int) -> [[CounterEvent]] {
    guard tasks > 0 else { return [[]] }
    var orders: [[CounterEvent]] = []
    var order: [CounterEvent] = []
    func extend() {
      if order.count == 2 * tasks { return orders.append(order) }
      for number in 1...tasks {
        let next = [CounterEvent.read(number), .write(number)].first { !order.contains($0) }
        guard let event = next else { continue }
        order.append(event)
        extend()
        order.removeLast()
      }
    }
    extend()
    return orders
  }
}
