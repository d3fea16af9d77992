internal import Raft
internal import Simulator
internal import Tracing

/// Which ways are open, and what chance does to a message.
struct NetworkModel {
  var conditions: NetworkConditions
  private(set) var messageCount = 0
  private let serverCount: Int
  private var isBlocked: [Bool]
  /// How much later arrives what each server sends, in nanoseconds.
  private var delays: [Int64]
  private var rng: SeededGenerator

  init(servers: Int, seed: UInt64, conditions: NetworkConditions) {
    self.serverCount = servers
    self.conditions = conditions
    isBlocked = Array(repeating: false, count: servers * servers)
    delays = Array(repeating: 0, count: servers)
    rng = SeededGenerator(seed: seed ^ 0x11_E7_0F_CA)
  }

  /// Counts a message, and gives it its number.
  mutating func nextMessageNumber() -> Int {
    messageCount += 1
    return messageCount
  }

  /// Nanoseconds on the way from a server, always some: nothing arrives at the instant at which it
  /// leaves.
  mutating func delay(from sender: ServerID) -> Int64 {
    let range = roll(percent: conditions.slowPercent) ? conditions.slowDelay : conditions.delay
    let usual = Int64(max(1, range.lowerBound + rng.pick(from: range.count))) * 1_000_000
    return usual + delays[sender.number - 1]
  }

  /// Has everything that a server sends arrive later; false if it does so already.
  mutating func setExtraDelay(_ id: ServerID, by delay: Int64) -> Bool {
    defer { delays[id.number - 1] = delay }
    return delays[id.number - 1] != delay
  }

  mutating func roll(percent: Int) -> Bool {
    percent > 0 && rng.pick(from: 100) < percent
  }

  /// One of two, as likely as the other.
  mutating func flipCoin() -> Bool { rng.pick(from: 2) == 0 }
}

// MARK: - Cuts

extension NetworkModel {
  private func linkIndex(_ from: ServerID, _ to: ServerID) -> Int {
    (from.number - 1) * serverCount + to.number - 1
  }

  func isOpen(from: ServerID, to: ServerID) -> Bool { !isBlocked[linkIndex(from, to)] }

  mutating func blockLink(from: ServerID, to: ServerID) { isBlocked[linkIndex(from, to)] = true }

  /// Opens every way; false if every way was open.
  mutating func heal() -> Bool {
    defer { isBlocked = Array(repeating: false, count: isBlocked.count) }
    return isBlocked.contains(true)
  }
}

extension Incarnation {
  /// Saves, and puts a message on the wire, in one step. The message's number is returned.
  func send(
    _ message: AnyMessage, to peer: ServerID, as situation: ServerState,
    answering request: Envelope?
  ) -> Int {
    machine.save(situation)
    let cluster = cluster
    let envelope = Envelope(
      number: cluster.network.nextMessageNumber(), from: id, to: peer, message: message,
      requestNumber: request?.number, request: request?.message)
    cluster.liveness.recordMessage(at: cluster.simulation.nanoseconds)
    cluster.record(.sent(envelope))
    guard peer != id, machine.peers.contains(peer) else {
      cluster.recordMisuse(peer == id ? .sentToItself : .sentToNonPeer(peer), by: id)
      cluster.record(.lost(envelope, .misaddressed))
      return envelope.number
    }
    cluster.checkInvariants { $0.checkOutgoing(envelope, situation, disk: machine.disk) }
    cluster.transmit(envelope)
    machine.didSendMessage()
    return envelope.number
  }
}

extension Cluster {
  /// Puts a message on its way, or loses it, or sends it twice, as chance decides.
  fileprivate func transmit(_ envelope: Envelope) {
    guard network.isOpen(from: envelope.from, to: envelope.to) else {
      return record(.lost(envelope, .cut))
    }
    if network.roll(percent: network.conditions.dropPercent) {
      return record(.lost(envelope, .dropped))
    }
    let isTwice = network.roll(percent: network.conditions.duplicatePercent)
    let isAtOnce = isTwice && network.flipCoin()
    let copy = isTwice && !isAtOnce ? network.delay(from: envelope.from) : nil
    let delay = network.delay(from: envelope.from)
    guard !options.droppedMessages.contains(envelope.number) else {
      return record(.lost(envelope, .dropped))
    }
    if isTwice {
      record(Trace.Event(.duplicated, envelope.to, peer: envelope.from, number: envelope.number))
    }
    if let copy { after(copy) { [self] in arrive(envelope, twice: false) } }
    after(delay) { [self] in arrive(envelope, twice: isAtOnce) }
  }

  /// Brings a message to its receiver's host.
  private func arrive(_ envelope: Envelope, twice: Bool) {
    let receiver = machines[envelope.to.number - 1]
    guard network.isOpen(from: envelope.from, to: envelope.to) else {
      return record(.lost(envelope, .cut))
    }
    guard let life = receiver.incarnation, life.isOpen else {
      return record(.lost(envelope, .down))
    }
    if receiver.isPaused {
      receiver.deferUntilResumed { [self] in arrive(envelope, twice: twice) }
    } else if options.usesLeases, envelope.message.base is RequestVote, now < life.leaseExpiration {
      record(.lost(envelope, .dropped))
    } else if envelope.requestNumber != nil {
      life.deliverReply(envelope)
      if twice { life.deliverReply(envelope) }
    } else {
      life.host?.deliver(envelope, twice: twice)
    }
  }
}
