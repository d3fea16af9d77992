internal import Contracts
package import Raft
internal import Simulator
internal import Tracing

/// A server's disk and its current incarnation, if any. Confined to the simulation's thread.
package final class SimulatedMachine: @unchecked Sendable {
  package let id: ServerID
  let peers: [ServerID]
  private let serverType: any ServerContract.Type
  /// The server's type if it manages its own persistence, or nil if the host persists its state.
  private let persistentServerType: (any DisksContract.Type)?
  /// Cleared by `shutDown()` to break the reference cycle.
  private(set) var cluster: Cluster!

  /// The state that survives a crash.
  private(set) var disk: PersistentState
  /// The files left behind by the last incarnation, if the server manages its own persistence.
  private var contents = DiskContents()
  /// The durable files that `disk` was recovered from.
  private var recoveredFiles: [(name: String, bytes: [UInt8])]?
  private var pendingDiskFaults: [Int: SimulatedFolder.OperationFault] = [:]
  private var survivingWrites = DiskContents.SurvivingWrites.nothing
  package private(set) var incarnation: Incarnation?
  package private(set) var isPaused = false
  private(set) var isConsumerBlocked = false
  private var incarnationCount = 0
  /// Everything that arrived while the server was paused, in order.
  private var deferredDeliveries: [() -> Void] = []
  private var floodCounter = RateCounter()
  /// If a crash is scheduled, the number of messages left to send before it happens.
  package var messagesUntilCrash: Int?

  init(id: ServerID, serverType: any ServerContract.Type, disk: PersistentState, cluster: Cluster) {
    self.id = id
    self.disk = disk
    self.serverType = serverType
    persistentServerType = serverType as? any DisksContract.Type
    self.cluster = cluster
    peers = cluster.servers.filter { $0 != id }
  }

  package var isUp: Bool { incarnation != nil }
  var isRunning: Bool { isUp && !isPaused }

  func start() {
    guard incarnation == nil, cluster != nil else { return }
    incarnationCount += 1
    let newIncarnation = Incarnation(self)
    incarnation = newIncarnation
    if persistentServerType != nil { newIncarnation.folder = makeFolder(for: newIncarnation) }
    let host = RunLog.withLabel("\(id)") {
      newIncarnation.makeHost(serverType: serverType, saved: disk)
    }
    RunLog.label(host.anyServer, as: "\(id)")
    newIncarnation.host = host
    host.open { [self] in joinCluster(newIncarnation, host: host) }
  }

  /// Brings the server into the cluster once it has recovered its state.
  private func joinCluster(_ incarnation: Incarnation, host: any AnySimulatedHost) {
    incarnation.isOpen = true
    let state = host.initialState
    incarnation.state = state
    incarnation.consumer.recordSnapshot(state.persistent.snapshot, lastApplied: 0)
    let initialConfiguration =
      cluster.options.initialMemberCount == nil ? nil : cluster.initialMembers
    cluster.record(.started(id, state.report, initialConfiguration: initialConfiguration))
    cluster.checkInvariants { $0.checkStart(id, state, ownsDisk: persistentServerType != nil) }
    cluster.updateAgreement()
    incarnation.electionTimer.restart()
    host.scheduleObservation()
    host.startConsumer()
  }

  func stop() {
    guard let oldIncarnation = incarnation else { return }
    incarnation = nil
    isPaused = false
    deferredDeliveries = []
    messagesUntilCrash = nil
    // Unsynced writes are in the page cache, which outlives the process. After an I/O error the
    // cache may have data that will never reach the disk, so the machine reboots as well.
    if let folder = oldIncarnation.folder {
      contents = folder.hasFailed ? folder.contents.afterPowerFailure() : folder.contents
    }
    oldIncarnation.end()
  }

  func shutDown() {
    stop()
    cluster = nil
  }

  func crash() {
    guard isUp else { return }
    // A server's own files survive in the page cache.
    let lostIndex = persistentServerType == nil ? firstVolatileIndex : nil
    stop()
    cluster.record(Trace.Event(.crashed, id) { $0.index = lostIndex })
  }

  /// The first index in the server's log that isn't on its disk, if any.
  private var firstVolatileIndex: LogIndex? {
    // Only the invariant checker keeps `disk` up to date for a server with files of its own.
    guard cluster.options.checksInvariants, let log = incarnation?.state?.log else { return nil }
    let next = log.lastCommonIndex(with: disk.log).next
    return next <= log.lastIndex ? next : nil
  }

  func pause() {
    guard isRunning else { return }
    isPaused = true
    cluster.record(Trace.Event(.paused, id))
  }

  package func resume() {
    guard isUp, isPaused else { return }
    isPaused = false
    cluster.record(Trace.Event(.resumed, id))
    let deliveries = deferredDeliveries
    deferredDeliveries = []
    for deliver in deliveries { deliver() }
    incarnation?.consumer.resume()
  }

  func forceElection() {
    if isRunning { incarnation?.electionTimer.fireIfRunning() }
  }

  /// Blocks or unblocks the commit consumer. The setting survives restarts.
  func setConsumer(blocked: Bool) {
    guard isConsumerBlocked != blocked else { return }
    isConsumerBlocked = blocked
    cluster.record(Trace.Event(blocked ? .consumerBlocked : .consumerUnblocked, id))
    if !blocked { incarnation?.consumer.resume() }
  }

  func deferUntilResumed(_ delivery: @escaping () -> Void) { deferredDeliveries.append(delivery) }

  /// Records the loss of a message that arrived after its recipient crashed.
  func drop(_ envelope: Envelope) { cluster?.record(.lost(envelope, .down)) }

  /// Persists the server's state, unless it manages its own persistence.
  func save(_ state: ServerState) {
    guard persistentServerType == nil, cluster.options.persistsBeforeSending else { return }
    let isVoteSaved = disk.currentTerm == state.currentTerm && disk.votedFor == state.votedFor
    if isVoteSaved, disk.log == state.log { return }
    disk = state.persistent
    cluster.record(.saved(id, disk))
    cluster.checkInvariants { $0.recordSave(id, disk) }
  }

  /// Raises the flood limit, since a command can cause one timeout and one message per peer.
  func raiseFloodLimitForCommand() {
    floodCounter.exclude(events: 1 + peers.count, at: cluster.simulation.nanoseconds)
  }

  /// Counts a message or timeout. Stops the server and returns false if it's over the limit.
  func checkFloodLimit() -> Bool {
    let count = floodCounter.increment(at: cluster.simulation.nanoseconds)
    guard count > cluster.options.floodLimit else { return true }
    cluster.recordMisuse(.flood(count: cluster.options.floodLimit), by: id)
    stop()
    cluster.updateAgreement()
    return false
  }

  /// Counts down to a scheduled crash.
  func didSendMessage() {
    guard let remaining = messagesUntilCrash else { return }
    messagesUntilCrash = remaining - 1
    guard remaining <= 1 else { return }
    crash()
    cluster.updateAgreement()
  }
}

// MARK: - Disks

extension SimulatedMachine {
  private func makeFolder(for owner: Incarnation) -> SimulatedFolder {
    let folder = SimulatedFolder(
      contents, simulation: cluster.simulation,
      seed: cluster.seed ^ UInt64(id.number << 32 | incarnationCount))
    let latencies = cluster.options.syncLatencies
    if !latencies.isEmpty { folder.syncLatency = latencies[id.number - 1] }
    folder.onOperation = { [weak cluster, id] operation, isDone in
      if !isDone, operation.isFsync { cluster?.onSyncStart?(id) }
    }
    folder.onUse = { [weak cluster] resource, amount in cluster?.cost?[resource] += amount }
    folder.onSync = { [unowned self] in updateDurableState(of: owner) }
    folder.onFault = { [unowned self] fault in
      switch fault {
      case .powerFailure: if incarnation === owner { losePower(survivingWrites: survivingWrites) }
      // Delay the crash, so that a bug in the server's error handling has time to show up.
      case .ioError: cluster.after(20_000_000) { [self] in if incarnation === owner { crash() } }
      }
    }
    (folder.faults, pendingDiskFaults) = (pendingDiskFaults, [:])
    return folder
  }

  /// Updates `disk` to the state that the server would recover if the power failed now.
  private func updateDurableState(of incarnation: Incarnation) {
    guard let persistentServerType, let folder = incarnation.folder,
      cluster.options.checksInvariants
    else { return }
    let durable = folder.contents.afterPowerFailure()
    // Recovery is slow, and many fsyncs, such as that of a temporary file, change nothing durable.
    let files = durable.files
    if recoveredFiles?.elementsEqual(files, by: ==) == true { return }
    do {
      let state = try persistentServerType.recoveredState(from: durable)
      recoveredFiles = files
      guard state != disk else { return }
      cluster.record(.saved(id, state, before: disk))
      disk = state
      cluster.checkInvariants { $0.recordSave(id, disk) }
    } catch {
      cluster.checkInvariants { $0.reportOpenFailure(id, error: error) }
    }
  }

  /// Crashes the server and discards some or all of its unsynced writes.
  func losePower(survivingWrites writes: DiskContents.SurvivingWrites) {
    guard isUp else { return }
    let lostIndex = writes == .nothing ? firstVolatileIndex : nil
    stop()
    contents = contents.afterPowerFailure(survivingWrites: writes)
    cluster.powerFailureCount += 1
    cluster.record(Trace.Event(.crashed, id) { ($0.detail, $0.index) = ("power", lostIndex) })
    cluster.updateAgreement()
  }

  func clearDiskFaults() {
    pendingDiskFaults = [:]
    incarnation?.folder?.faults = [:]
  }

  /// Schedules a fault for a future disk operation. The next operation is number 1.
  func scheduleDiskFault(
    _ fault: SimulatedFolder.OperationFault, operation number: Int,
    survivingWrites writes: DiskContents.SurvivingWrites
  ) {
    survivingWrites = writes
    if let folder = incarnation?.folder {
      folder.faults[folder.operationCount + number] = fault
    } else {
      pendingDiskFaults[number] = fault
    }
  }
}

/// Counts the events in the current second.
struct RateCounter {
  private var second: Int64 = 0
  private var eventCount = 0
  private var excludedCount = 0

  mutating func increment(at nanoseconds: Int64) -> Int {
    advance(to: nanoseconds)
    eventCount += 1
    return eventCount
  }

  /// Excludes the given number of events from the counts for this second and the next.
  mutating func exclude(events: Int, at nanoseconds: Int64) {
    advance(to: nanoseconds)
    eventCount -= events
    excludedCount += events
  }

  private mutating func advance(to nanoseconds: Int64) {
    let current = nanoseconds / 1_000_000_000
    guard current != second else { return }
    eventCount = current == second + 1 ? -excludedCount : 0
    second = current
    excludedCount = 0
  }
}
