internal import Contracts
internal import Grading

extension ManualFaults {
  /// How long the run continues after the last fault, to show its effects.
  static let settlingTime = Duration.seconds(2)

  var plan: FaultPlan {
    FaultPlan(entries.map { FaultPlan.ScheduledFault($0.time, $0.action.fault) })
  }
}

extension ManualFaults.Action {
  fileprivate var fault: Fault {
    switch self {
    case .kill(let server): .crash(server)
    case .restart(let server): .restart(server)
    case .pause(let server): .pause(server)
    case .resume(let server): .resume(server)
    case .partition(let side, let others): .partition([side, others])
    case .slow(let server, let delay): .slow(server, by: delay)
    case .elect(let server): .forceElection(server)
    case .heal: .heal
    case .put(let key, let value): .command(KeyValue.Operation.put(key: key, value: value).command)
    }
  }
}
