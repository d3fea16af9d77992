internal import Raft
internal import Simulator
internal import Tracing

/// Tracks network partitions and randomly decides which messages to delay, drop, or duplicate.
struct NetworkModel {
  var conditions: NetworkConditions
  private(set) var messageCount = 0
  private let serverCount: Int
  private var isBlocked: [Bool]
  /// The extra delay on each server's outgoing messages, in nanoseconds.
  private var delays: [Int64]
  private var rng: SeededGenerator

  init(servers: Int, seed: UInt64, conditions: NetworkConditions) {
    serverCount = servers
    self.conditions = conditions
    isBlocked = Array(repeating: false, count: servers * servers)
    delays = Array(repeating: 0, count: servers)
    rng = SeededGenerator(seed: seed ^ 0x11_E7_0F_CA)
  }

  mutating func nextMessageNumber() -> Int {
    messageCount += 1
    return messageCount
  }

  /// Returns a random delay in nanoseconds. It's never zero, so nothing arrives instantly.
  mutating func delay(from sender: ServerID) -> Int64 {
    let range = roll(percent: conditions.slowPercent) ? conditions.slowDelay : conditions.delay
    let base = Int64(max(1, rng.int(in: range))) * 1_000_000
    return base + delays[sender.number - 1]
  }

  /// Sets the extra delay on a server's messages, and returns whether the delay changed.
  mutating func setExtraDelay(for id: ServerID, to delay: Int64) -> Bool {
    defer { delays[id.number - 1] = delay }
    return delays[id.number - 1] != delay
  }

  mutating func roll(percent: Int) -> Bool { percent > 0 && rng.nextIndex(below: 100) < percent }

  mutating func flipCoin() -> Bool { rng.nextIndex(below: 2) == 0 }
}

extension NetworkModel {
  private func linkIndex(_ from: ServerID, _ to: ServerID) -> Int {
    (from.number - 1) * serverCount + to.number - 1
  }

  func isOpen(from: ServerID, to: ServerID) -> Bool { !isBlocked[linkIndex(from, to)] }

  mutating func blockLink(from: ServerID, to: ServerID) { isBlocked[linkIndex(from, to)] = true }

  /// Unblocks every link, and returns whether any link was blocked.
  mutating func heal() -> Bool {
    defer { isBlocked = Array(repeating: false, count: isBlocked.count) }
    return isBlocked.contains(true)
  }
}

extension Incarnation {
  /// Atomically persists the server's state and sends a message. Returns the message number.
  func send(
    _ message: AnyMessage, to peer: ServerID, senderState state: ServerState,
    inReplyTo request: Envelope?
  ) -> Int {
    machine.save(state)
    let cluster = cluster
    let envelope = Envelope(
      number: cluster.network.nextMessageNumber(), from: id, to: peer, message: message,
      requestNumber: request?.number, request: request?.message)
    cluster.liveness.recordMessage(at: cluster.simulation.nanoseconds)
    cluster.cost?.record(message)
    cluster.record(.sent(envelope))
    guard peer != id, machine.peers.contains(peer) else {
      cluster.recordMisuse(peer == id ? .sentToItself : .sentToNonPeer(peer), by: id)
      cluster.record(.lost(envelope, .misaddressed))
      return envelope.number
    }
    cluster.checkInvariants { $0.checkOutgoing(envelope, state, disk: machine.disk) }
    cluster.transmit(envelope)
    machine.didSendMessage()
    return envelope.number
  }
}

extension Cluster {
  /// Schedules a message's delivery, randomly dropping or duplicating it.
  fileprivate func transmit(_ envelope: Envelope) {
    if dropsMessage?(envelope) == true { return record(.lost(envelope, .dropped)) }
    guard isLinkOpen(for: envelope) else { return record(.lost(envelope, .cut)) }
    if network.roll(percent: network.conditions.dropPercent) {
      return record(.lost(envelope, .dropped))
    }
    let isDuplicated = network.roll(percent: network.conditions.duplicatePercent)
    let isBackToBack = isDuplicated && network.flipCoin()
    let duplicateDelay = isDuplicated && !isBackToBack ? network.delay(from: envelope.from) : nil
    let delay = network.delay(from: envelope.from)
    guard !options.droppedMessages.contains(envelope.number) else {
      return record(.lost(envelope, .dropped))
    }
    if isDuplicated {
      record(Trace.Event(.duplicated, envelope.to, peer: envelope.from, number: envelope.number))
    }
    let (from, to) = (envelope.from.number - 1, envelope.to.number - 1)
    let linkDelay = options.linkDelays.isEmpty ? 0 : Int64(options.linkDelays[from][to]) * 1_000_000
    if let duplicateDelay {
      after(duplicateDelay + linkDelay) { [self] in deliver(envelope, twice: false) }
    }
    after(delay + linkDelay) { [self] in deliver(envelope, twice: isBackToBack) }
  }

  private func isLinkOpen(for envelope: Envelope) -> Bool {
    network.isOpen(from: envelope.from, to: envelope.to)
  }

  private func deliver(_ envelope: Envelope, twice: Bool) {
    let receiver = machines[envelope.to.number - 1]
    guard isLinkOpen(for: envelope) else { return record(.lost(envelope, .cut)) }
    guard let incarnation = receiver.incarnation, incarnation.isOpen else {
      return record(.lost(envelope, .down))
    }
    if receiver.isPaused {
      receiver.deferUntilResumed { [self] in deliver(envelope, twice: twice) }
    } else if options.usesLeases, envelope.message.base is RequestVote,
      now < incarnation.leaseExpiration
    {
      record(.lost(envelope, .dropped))
    } else if envelope.requestNumber != nil {
      incarnation.deliverReply(envelope)
      if twice { incarnation.deliverReply(envelope) }
    } else {
      incarnation.host?.deliver(envelope, twice: twice)
    }
  }
}
