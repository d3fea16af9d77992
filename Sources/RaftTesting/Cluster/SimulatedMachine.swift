internal import Contracts
internal import Raft
internal import Simulator
internal import Tracing

/// What a server runs on: its disk, and the server's present life, if it has one.
final class SimulatedMachine: @unchecked Sendable {
  let id: ServerID
  let peers: [ServerID]
  private let serverType: any RaftServer.Type
  /// The same type, if its servers save by themselves; nil where hosts save for them.
  private let persistentServerType: (any DisksChapter.Type)?
  /// Nil once the cluster has ended, since cluster and machine refer to each other.
  private(set) var cluster: Cluster!

  /// What survives a crash.
  private(set) var disk: PersistentState
  /// The disk's files between two lives, where the server saves by itself.
  private var contents = DiskContents()
  /// What goes wrong with the disk in the next life, and what a power cut then leaves.
  private var pendingDiskFaults: [Int: SimulatedFolder.OperationFault] = [:]
  private var survivingWrites = DiskContents.SurvivingWrites.nothing
  private(set) var incarnation: Incarnation?
  private(set) var isPaused = false
  private(set) var isConsumerBlocked = false
  private var incarnationCount = 0
  /// What arrived while the server stood still, in order.
  private var deferredDeliveries: [() -> Void] = []
  private var activity = RateCounter()
  /// How many messages the server may still send before it crashes; nil for any number.
  var messagesUntilCrash: Int?

  init(_ id: ServerID, _ member: any RaftServer.Type, _ disk: PersistentState, in cluster: Cluster)
  {
    self.id = id
    self.disk = disk
    self.serverType = member
    persistentServerType = member as? any DisksChapter.Type
    self.cluster = cluster
    peers = cluster.servers.filter { $0 != id }
  }

  var isUp: Bool { incarnation != nil }
  var isRunning: Bool { isUp && !isPaused }

  /// Begins a life from what is on the disk.
  func start() {
    guard incarnation == nil, cluster != nil else { return }
    incarnationCount += 1
    let life = Incarnation(self)
    incarnation = life
    if persistentServerType != nil { life.folder = makeFolder(for: life) }
    let host = life.makeHost(of: serverType, restoring: disk)
    life.host = host
    host.open { [self] in begin(life, host) }
  }

  /// The server knows what it knew: from now on it takes part.
  private func begin(_ life: Incarnation, _ host: any AnySimulatedHost) {
    life.isOpen = true
    let situation = host.initialState
    life.state = situation
    life.consumer.recordSnapshot(situation.persistent.snapshot, since: 0)
    cluster.record(.started(id, situation.report))
    cluster.checkInvariants {
      $0.checkStart(id, situation, savesItself: persistentServerType != nil)
    }
    cluster.updateAgreement()
    life.electionTimer.restart()
    host.scheduleObservation()
    host.startConsumer()
  }

  /// Ends the present life. From now on nothing is delivered to it.
  func stop() {
    guard let life = incarnation else { return }
    incarnation = nil
    isPaused = false
    deferredDeliveries = []
    messagesUntilCrash = nil
    // What was written is in the machine's memory, and outlives the process. After a failure it may
    // be there and nowhere else, so the machine is started anew, too.
    if let folder = life.folder {
      contents = folder.hasFailed ? folder.contents.afterPowerFailure() : folder.contents
    }
    life.end()
  }

  /// Ends the present life, the last one.
  func shutDown() {
    stop()
    cluster = nil
  }

  func crash() {
    guard isUp else { return }
    stop()
    cluster.record(Trace.Event(.crashed, id))
  }

  func pause() {
    guard isRunning else { return }
    isPaused = true
    cluster.record(Trace.Event(.paused, id))
  }

  func resume() {
    guard isUp, isPaused else { return }
    isPaused = false
    cluster.record(Trace.Event(.resumed, id))
    let arrived = deferredDeliveries
    deferredDeliveries = []
    for deliver in arrived { deliver() }
    incarnation?.consumer.resume()
  }

  /// Has the election timer run out, where the server waits for it.
  func forceElection() {
    if isRunning { incarnation?.electionTimer.fireIfRunning() }
  }

  /// Has the commits of the server's lives read no more, or read again.
  func setConsumer(blocked: Bool) {
    guard isConsumerBlocked != blocked else { return }
    isConsumerBlocked = blocked
    cluster.record(Trace.Event(blocked ? .consumerBlocked : .consumerUnblocked, id))
    if !blocked { incarnation?.consumer.resume() }
  }

  /// Keeps a delivery for when the server goes on.
  func deferUntilResumed(_ delivery: @escaping () -> Void) { deferredDeliveries.append(delivery) }

  /// Notes that a message came to a life that is over.
  func drop(_ envelope: Envelope) { cluster?.record(.lost(envelope, .down)) }

  /// Saves what must survive a crash, before something leaves.
  func save(_ situation: ServerState) {
    guard persistentServerType == nil, cluster.options.persistsBeforeSending else { return }
    let isNew =
      disk.currentTerm != situation.currentTerm || disk.votedFor != situation.votedFor
      || disk.log != situation.log
    guard isNew else { return }
    disk = situation.persistent
    cluster.record(.saved(id, disk))
    cluster.checkInvariants { $0.recordSave(id, disk) }
  }

  /// Allows for a command in the count of messages: it may cause a timeout and a message to each
  /// peer.
  func allowForCommand() {
    activity.exclude(events: 1 + peers.count, at: cluster.simulation.nanoseconds)
  }

  /// Counts a message or a timeout; false once there are too many, and the server is stopped.
  func checkFloodLimit() -> Bool {
    let count = activity.count(at: cluster.simulation.nanoseconds)
    guard count > cluster.options.floodLimit else { return true }
    cluster.recordMisuse(.flood(count: cluster.options.floodLimit), by: id)
    stop()
    cluster.updateAgreement()
    return false
  }

  /// Counts a message that has left; the server crashes after its last.
  func didSendMessage() {
    guard let left = messagesUntilCrash else { return }
    messagesUntilCrash = left - 1
    guard left <= 1 else { return }
    crash()
    cluster.updateAgreement()
  }
}

// MARK: - Servers that save by themselves

extension SimulatedMachine {
  /// The files that a life begins with.
  private func makeFolder(for life: Incarnation) -> SimulatedFolder {
    let folder = SimulatedFolder(
      contents, in: cluster.simulation,
      seed: cluster.seed ^ UInt64(id.number << 32 | incarnationCount))
    folder.onSync = { [unowned self] in updateDurableState(of: life) }
    folder.onFault = { [unowned self] trouble in
      switch trouble {
      case .powerFailure: if incarnation === life { losePower(leaving: survivingWrites) }
      // The server has time to do something about it, or to do something wrong.
      case .ioError: cluster.after(20_000_000) { [self] in if incarnation === life { crash() } }
      }
    }
    (folder.faults, pendingDiskFaults) = (pendingDiskFaults, [:])
    return folder
  }

  /// The server's host has something to say of the disk: what a server would know that starts from
  /// it after a power cut.
  private func updateDurableState(of life: Incarnation) {
    guard let persistentServerType, let folder = life.folder, cluster.options.checksInvariants
    else { return }
    do {
      let state = try persistentServerType.state(on: folder.contents.afterPowerFailure())
      guard state != disk else { return }
      cluster.record(.saved(id, state, before: disk))
      disk = state
      cluster.checkInvariants { $0.recordSave(id, disk) }
    } catch {
      cluster.checkInvariants { $0.reportOpenFailure(id, because: error) }
    }
  }

  /// The machine has no power any more: all that was not synced is gone, or some of it.
  func losePower(leaving remains: DiskContents.SurvivingWrites) {
    guard isUp else { return }
    stop()
    contents = contents.afterPowerFailure(leaving: remains)
    cluster.powerFailureCount += 1
    cluster.record(Trace.Event(.crashed, id) { $0.word = "power" })
    cluster.updateAgreement()
  }

  /// Has the disk do nothing wrong any more.
  func clearDiskFaults() {
    pendingDiskFaults = [:]
    incarnation?.folder?.faults = [:]
  }

  /// Has the disk do something wrong at one of the next operations; the next one has the number 1.
  func scheduleDiskFault(
    _ trouble: SimulatedFolder.OperationFault, at number: Int, leaving: DiskContents.SurvivingWrites
  ) {
    survivingWrites = leaving
    if let folder = incarnation?.folder {
      folder.faults[folder.operationCount + number] = trouble
    } else {
      pendingDiskFaults[number] = trouble
    }
  }
}

/// How often something has happened within the present second.
struct RateCounter {
  private var second: Int64 = 0
  private var eventCount = 0
  private var excludedCount = 0

  mutating func count(at nanoseconds: Int64) -> Int {
    advance(to: nanoseconds)
    eventCount += 1
    return eventCount
  }

  /// So many more in this second, or in the next, do not count.
  mutating func exclude(events more: Int, at nanoseconds: Int64) {
    advance(to: nanoseconds)
    eventCount -= more
    excludedCount += more
  }

  private mutating func advance(to nanoseconds: Int64) {
    let present = nanoseconds / 1_000_000_000
    guard present != second else { return }
    eventCount = present == second + 1 ? -excludedCount : 0
    second = present
    excludedCount = 0
  }
}
