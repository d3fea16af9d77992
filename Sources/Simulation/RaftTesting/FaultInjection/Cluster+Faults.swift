package import Raft
internal import Simulator
internal import Tracing

extension Cluster {
  /// Schedules the plan's faults, relative to the current time.
  public func schedule(_ plan: FaultPlan) {
    for scheduled in plan.faults {
      after(scheduled.time.nanoseconds) { [self] in apply(scheduled.fault) }
    }
  }

  /// Injects a fault now. Inapplicable faults, like crashing a server that's down, are ignored.
  public func apply(_ fault: Fault) {
    switch fault {
    case .crash(let id): machine(id)?.crash()
    case .crashAfterSending(let id, let count): machine(id)?.messagesUntilCrash = max(count, 1)
    case .powerFailure(let id, let writes): machine(id)?.losePower(survivingWrites: writes)
    case .powerFailureAt(let id, let operation, let writes):
      machine(id)?.scheduleDiskFault(.powerFailure, operation: operation, survivingWrites: writes)
    case .failDisk(let id, let operation):
      machine(id)?.scheduleDiskFault(.ioError, operation: operation, survivingWrites: .nothing)
    case .restart(let id): machine(id)?.start()
    case .pause(let id): machine(id)?.pause()
    case .resume(let id): machine(id)?.resume()
    case .blockConsumer(let id): machine(id)?.setConsumer(blocked: true)
    case .unblockConsumer(let id): machine(id)?.setConsumer(blocked: false)
    case .blockLink(let from, let to): blockLink(from: from, to: to)
    case .isolate(let id):
      for other in servers where other != id {
        blockLink(from: id, to: other)
        blockLink(from: other, to: id)
      }
    case .partition(let groups): partition(groups)
    case .slow(let id, let delay): delayMessages(from: id, by: delay.nanoseconds)
    case .forceElection(let id): machine(id)?.forceElection()
    case .heal:
      for id in servers {
        delayMessages(from: id, by: 0)
        machine(id)?.clearDiskFaults()
      }
      heal()
    case .command(let command): submit(command)
    case .conditions(let conditions):
      guard conditions != network.conditions else { return }
      network.conditions = conditions
      narrate(ClusterNarrator.describeConditions(conditions))
    }
    updateAgreement()
  }

  /// The leader with the highest term, whether or not it can reach a quorum.
  package var newestLeader: ServerID? { leader(ignoring: [])?.id }

  /// Submits a command to that leader, without waiting for the result.
  private func submit(_ command: Command) {
    guard let newestLeader else { return }
    spawn { [self] in _ = await submit(command, to: newestLeader) }
  }

  private func delayMessages(from id: ServerID, by delay: Int64) {
    guard machine(id) != nil, network.setExtraDelay(for: id, to: delay) else { return }
    let description = Trace.describeDelay(id, nanoseconds: delay)
    record(Trace.Event(.networkChanged, id) { ($0.delay, $0.text) = (delay, description) })
  }

  private func heal() {
    if network.heal() { record(Trace.Event(.healed)) }
  }

  package func blockLink(from: ServerID, to: ServerID) {
    guard from != to, machine(from) != nil, machine(to) != nil, network.isOpen(from: from, to: to)
    else { return }
    network.blockLink(from: from, to: to)
    record(Trace.Event(.cut, from, peer: to))
  }

  /// Allows traffic within each group, and blocks every other link.
  private func partition(_ groups: [[ServerID]]) {
    heal()
    for from in servers {
      for to in servers where !groups.contains(where: { $0.contains(from) && $0.contains(to) }) {
        blockLink(from: from, to: to)
      }
    }
  }
}
