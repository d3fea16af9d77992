internal import Raft
internal import Simulator
internal import Tracing

extension Cluster {
  /// Has the faults of a plan happen at their times, counted from now.
  public func schedule(_ plan: FaultPlan) {
    for entry in plan.faults {
      after(entry.time.nanoseconds) { [self] in apply(entry.fault) }
    }
  }

  /// Has a fault happen now. One that makes no sense, such as crashing twice, does nothing.
  public func apply(_ fault: Fault) {
    switch fault {
    case .crash(let id): machine(id)?.crash()
    case .crashAfterSending(let id, let count): machine(id)?.messagesUntilCrash = max(count, 1)
    case .powerFailure(let id, let remains): machine(id)?.losePower(leaving: remains)
    case .powerFailureAt(let id, let operation, let remains):
      machine(id)?.scheduleDiskFault(.powerFailure, at: operation, leaving: remains)
    case .failDisk(let id, let operation):
      machine(id)?.scheduleDiskFault(.ioError, at: operation, leaving: .nothing)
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
    case .slow(let id, let delay): slow(id, by: delay.nanoseconds)
    case .forceElection(let id): machine(id)?.forceElection()
    case .heal:
      for id in servers {
        slow(id, by: 0)
        machine(id)?.clearDiskFaults()
      }
      heal()
    case .command(let command): submit(command)
    case .conditions(let conditions):
      guard conditions != network.conditions else { return }
      network.conditions = conditions
      record(
        Trace.Event(.conditions) { $0.sentence = ClusterNarrator.describeConditions(conditions) })
    }
    updateAgreement()
  }

  /// Hands a command to the leader of the latest term, and lets its client wait alone.
  private func submit(_ command: Command) {
    let leaders = servers.filter { state(of: $0)?.role == .leader }
    let latest = leaders.max {
      state(of: $0)?.currentTerm ?? 0 < state(of: $1)?.currentTerm ?? 0
    }
    guard let latest else { return }
    spawn { [self] in _ = await submit(command, at: latest) }
  }

  private func slow(_ id: ServerID, by delay: Int64) {
    guard machine(id) != nil, network.setExtraDelay(id, by: delay) else { return }
    let sentence = Trace.describeDelay(id, by: delay)
    record(Trace.Event(.conditions, id) { ($0.delay, $0.sentence) = (delay, sentence) })
  }

  private func heal() {
    if network.heal() { record(Trace.Event(.healed)) }
  }

  private func blockLink(from: ServerID, to: ServerID) {
    guard from != to, machine(from) != nil, machine(to) != nil, network.isOpen(from: from, to: to)
    else {
      return
    }
    network.blockLink(from: from, to: to)
    record(Trace.Event(.cut, from, peer: to))
  }

  /// Opens every way within a group and cuts every other.
  private func partition(_ groups: [[ServerID]]) {
    heal()
    for from in servers {
      for to in servers where to != from {
        let isTogether = groups.contains { $0.contains(from) && $0.contains(to) }
        if !isTogether { blockLink(from: from, to: to) }
      }
    }
  }
}
