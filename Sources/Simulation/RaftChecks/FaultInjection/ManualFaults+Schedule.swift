internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

extension ManualFaults {
  /// When the run ends. It continues after the last fault, to show that fault's effects.
  var endTime: Duration { (entries.map(\.time).max() ?? .zero) + .seconds(2) }

  /// Schedules the commands, and calls `onSkip` with a remark for each one that lacks a leader.
  func schedule(on cluster: Cluster, onSkip: @escaping (String) -> Void) {
    for entry in entries {
      cluster.after(entry.time.nanoseconds) {
        guard let faults = entry.command.faults(cluster.servers, leader: cluster.newestLeader)
        else {
          return onSkip("Skipped “\(entry.text)”, because there was no leader.")
        }
        for fault in faults { cluster.apply(fault) }
      }
    }
  }
}

extension ClusterCommand {
  /// Returns the command's effects on a simulated cluster, or nil if it needs a missing leader.
  func faults(_ servers: [ServerID], leader: ServerID?) -> [Fault]? {
    func resolve(_ target: Target) -> [ServerID]? {
      guard case .servers(let numbers) = target else { return leader.map { [$0] } }
      return numbers.map { ServerID($0) }
    }
    switch self {
    case .kill(let target): return resolve(target)?.map(Fault.crash)
    case .restart(let target): return resolve(target)?.map(Fault.restart)
    case .pause(let target): return resolve(target)?.map(Fault.pause)
    case .resume(let target): return resolve(target)?.map(Fault.resume)
    case .elect(let target): return resolve(target)?.map(Fault.forceElection)
    case .slow(let target, let delay):
      return resolve(target)?.map { .slow($0, by: .milliseconds(delay)) }
    case .partition(let targets):
      let groups = targets.compactMap(resolve)
      guard groups.count == targets.count else { return nil }
      // As in the console, one group is isolated, and a server outside several can reach them all.
      let others = servers.filter { !groups.joined().contains($0) }
      return [.partition(groups.count == 1 ? groups + [others] : groups.map { $0 + others })]
    case .heal: return [.heal]
    case .store(let operation): return leader == nil ? nil : [.command(operation.command)]
    case .submit(let command): return leader == nil ? nil : [.command(command)]
    case .add, .remove, .log, .status, .waitForLeader, .help, .quit: return []
    }
  }
}
