internal import Platform

/// Keeps a connection's commands in order when some of them can't run on this server.
///
/// A client resends a **refused** command (one that got MOVED, CLUSTERDOWN or TRYAGAIN) once it has
/// read the rest of its pipeline's responses, so a later command that ran would overtake it.
/// Instead, the first command that can't run raises the connection's barrier, and it's **held**
/// along with all those after it. They're then either retried in order, or refused. After a
/// refusal, the barrier stays up until the client has been silent for `NodeLimits.pipelineGap`.
///
/// Clients also sort the refused commands: they resend the redirected ones first, and may send to
/// several servers at once. So all of a pipeline's refusals are of the same kind as its first.
extension RedisClient {
  /// What the server needs to know in order to decide about a client's held commands.
  struct HeldCommands {
    /// When the wait for a leader began.
    let since: Int64
    /// Whether one of them is a read that has timed out.
    let hasTimedOut: Bool
  }

  var hasHeldCommands: Bool { pipeline.indices.contains { pipeline.hold(at: $0) != nil } }

  /// Holds a running command that has had no effect.
  func hold(_ sequence: Int, key: [UInt8], retry: (() -> Void)?) {
    guard pipeline.isRunning(sequence) else { return }
    let now: Int64 = MonotonicClock.nanoseconds
    var entry: Pipeline.Entry = pipeline[sequence]
    entry.state = .held(Pipeline.Hold(slot: HashSlot.slot(forKey: key), retry: retry))
    entry.startTime = now
    // The rest of a refused pipeline has been waiting since it arrived.
    entry.holdTime = entry.holdTime ?? (firstRefusal == nil ? now : lastActivity)
    entry.mayWrite = false
    pipeline[sequence] = entry
    holdLaterCommands()
    onHold?(self)
    processCommands()
  }

  /// Returns the held commands, or nil if there are none, or a running one may yet join them.
  func settleHeldCommands() -> HeldCommands? {
    guard !pipeline.indices.contains(where: pipeline.isRunning) else { return nil }
    failOvertakenReads()
    let held: [Int] = heldSequences
    guard let first = held.first, let since = pipeline[first].holdTime else { return nil }
    let hasTimedOut: Bool = held.contains { pipeline.hold(at: $0)?.retry == nil }
    return HeldCommands(since: since, hasTimedOut: hasTimedOut)
  }

  /// Submits the held commands again, in order. None may have been refused or have timed out.
  func retryHeldCommands() {
    var retries: [() -> Void] = []
    for sequence in heldSequences {
      if let retry = pipeline.hold(at: sequence)?.retry { retries.append(retry) }
      pipeline[sequence].state = .running
      pipeline[sequence].startTime = MonotonicClock.nanoseconds
    }
    barrier = CommandBarrier()
    withoutStartingCommands { for retry in retries { retry() } }
  }

  /// Refuses all the held commands.
  func refuseHeldCommands(with refusal: Refusal) {
    for sequence in heldSequences {
      guard let hold = pipeline.hold(at: sequence) else { continue }
      refuse(sequence, with: refusal, slot: hold.slot)
    }
  }

  /// Repeats a refusal that's out of date, and returns false if it's too early for that.
  ///
  /// The held commands wait until their pipeline has ended, so that the client's next attempt gets
  /// a current answer. A client that never pauses has to use a new connection.
  func refuseRestOfPipeline(like first: Refusal, isOverdue: Bool) -> Bool {
    guard isQuiet || isOverdue else { return false }
    if !isQuiet { closeWhenDrained() }
    refuseHeldCommands(with: first.forRestOfPipeline)
    return true
  }

  /// Refuses a running command, and holds those after it.
  func refuse(_ sequence: Int, with refusal: Refusal) {
    guard pipeline.isRunning(sequence) else { return }
    refuse(sequence, with: refusal, slot: HashSlot.slot(forKey: pipeline[sequence].key))
  }

  private func refuse(_ sequence: Int, with refusal: Refusal, slot: Int) {
    let first: Refusal = firstRefusal ?? refusal
    firstRefusal = first
    holdLaterCommands()
    let given: Refusal = refusal.isSameKind(as: first) ? refusal : first.forRestOfPipeline
    respond(to: sequence, with: given.response(slot: slot))
  }

  /// Times out overdue commands. A read is held first, in case there's now a leader to redirect to.
  func expireCommands(startedBefore time: Int64) {
    guard !pipeline.isEmpty else { return }
    let overdue: [Int] = pipeline.indices.filter { pipeline[$0].startTime < time }
    if overdue.contains(where: { pipeline.hold(at: $0) != nil }) {
      failOvertakenReads()
      refuseHeldCommands(with: .timedOut)
    }
    for sequence in overdue where pipeline.isRunning(sequence) {
      if pipeline[sequence].mayWrite {
        respond(to: sequence, with: .unknown("The request timed out"))
      } else {
        hold(sequence, key: pipeline[sequence].key, retry: nil)
      }
    }
  }

  /// Raises a new barrier, since the current one also guards earlier commands that have yet to run.
  private func holdLaterCommands() {
    watchForSilence()
    guard !barrier.isRaised else { return }
    barrier = CommandBarrier()
    barrier.raise()
  }

  private var heldSequences: [Int] { pipeline.indices.filter { pipeline.hold(at: $0) != nil } }

  /// Fails each held read that, if it ran again, could see a write that was sent after it.
  private func failOvertakenReads() {
    guard let lastWrite = pipeline.indices.last(where: { pipeline[$0].mayWrite }) else { return }
    for sequence in heldSequences where sequence < lastWrite {
      respond(to: sequence, with: .overtaken)
    }
  }
}

extension RedisValue {
  fileprivate static let overtaken: RedisValue = error(
    "UNKNOWN The command got no result, and a later write in its pipeline may have taken effect.")
}
