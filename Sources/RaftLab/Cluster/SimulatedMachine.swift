internal import Contracts
internal import Lab
internal import Raft
internal import Simulator

/// What a server runs on: its disk, and the server's present life, if it has one.
final class SimulatedMachine: @unchecked Sendable {
  let id: ServerID
  let peers: [ServerID]
  private let member: any RaftServer.Type
  /// The same type, if its servers save by themselves; nil where hosts save for them.
  private let saver: (any DisksChapter.Type)?
  /// Nil once the cluster has ended, since cluster and machine refer to each other.
  private(set) var cluster: Cluster!

  /// What survives a crash.
  private(set) var disk: PersistentState
  /// The disk's files between two lives, where the server saves by itself.
  private var contents = DiskContents()
  /// What goes wrong with the disk in the next life, and what a power cut then leaves.
  private var troubles: [Int: SimulatedFolder.Trouble] = [:]
  private var remains = DiskContents.Remains.nothing
  private(set) var incarnation: Incarnation?
  private(set) var isPaused = false
  private(set) var isConsumerBlocked = false
  private var lives = 0
  /// What arrived while the server stood still, in order.
  private var held: [() -> Void] = []
  private var activity = Rate()
  /// How many messages the server may still send before it crashes; nil for any number.
  var messagesLeft: Int?

  init(_ id: ServerID, _ member: any RaftServer.Type, _ disk: PersistentState, in cluster: Cluster)
  {
    self.id = id
    self.disk = disk
    self.member = member
    saver = member as? any DisksChapter.Type
    self.cluster = cluster
    peers = cluster.servers.filter { $0 != id }
  }

  var isUp: Bool { incarnation != nil }
  var isRunning: Bool { isUp && !isPaused }

  /// Begins a life from what is on the disk.
  func start() {
    guard incarnation == nil, cluster != nil else { return }
    lives += 1
    let life = Incarnation(self)
    incarnation = life
    if saver != nil { life.folder = folder(of: life) }
    let host = life.makeHost(of: member, restoring: disk)
    life.host = host
    host.open { [self] in begin(life, host) }
  }

  /// The server knows what it knew: from now on it takes part.
  private func begin(_ life: Incarnation, _ host: any AnyHost) {
    life.isOpen = true
    let situation = host.firstSituation
    life.situation = situation
    life.consumer.note(situation.persistent.snapshot, since: 0)
    cluster.record(.started(id, situation.report))
    cluster.judge { $0.started(id, situation, savesItself: saver != nil) }
    cluster.noteSituations()
    life.electionTimer.restart()
    host.look()
    host.readCommits()
  }

  /// Ends the present life. From now on nothing is delivered to it.
  func stop() {
    guard let life = incarnation else { return }
    incarnation = nil
    isPaused = false
    held = []
    messagesLeft = nil
    // What was written is in the machine's memory, and outlives the process. After a failure it may
    // be there and nowhere else, so the machine is started anew, too.
    if let folder = life.folder {
      contents = folder.hasFailed ? folder.contents.afterPowerCut() : folder.contents
    }
    life.end()
  }

  /// Ends the present life, the last one.
  func close() {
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
    let arrived = held
    held = []
    for deliver in arrived { deliver() }
    incarnation?.consumer.goOn()
  }

  /// Has the election timer run out, where the server waits for it.
  func elect() {
    if isRunning { incarnation?.electionTimer.elapse() }
  }

  /// Has the commits of the server's lives read no more, or read again.
  func setConsumer(blocked: Bool) {
    guard isConsumerBlocked != blocked else { return }
    isConsumerBlocked = blocked
    cluster.record(Trace.Event(blocked ? .consumerBlocked : .consumerUnblocked, id))
    if !blocked { incarnation?.consumer.goOn() }
  }

  /// Keeps a delivery for when the server goes on.
  func hold(_ delivery: @escaping () -> Void) { held.append(delivery) }

  /// Notes that a message came to a life that is over.
  func lose(_ envelope: Envelope) { cluster?.record(.lost(envelope, .down)) }

  /// Saves what must survive a crash, before something leaves.
  func save(_ situation: Situation) {
    guard saver == nil, cluster.options.savesPromises else { return }
    let isNew =
      disk.currentTerm != situation.currentTerm || disk.votedFor != situation.votedFor
      || disk.log != situation.log
    guard isNew else { return }
    disk = situation.persistent
    cluster.record(.saved(id, disk))
    cluster.judge { $0.saved(id, disk) }
  }

  /// Allows for a command in the count of messages: it may cause a timeout and a message to each
  /// peer.
  func noteCommand() {
    activity.allow(1 + peers.count, at: cluster.simulation.nanoseconds)
  }

  /// Counts a message or a timeout; false once there are too many, and the server is stopped.
  func mayGoOn() -> Bool {
    let count = activity.count(at: cluster.simulation.nanoseconds)
    guard count > cluster.options.flood else { return true }
    cluster.note(.flood(count: cluster.options.flood), by: id)
    stop()
    cluster.noteSituations()
    return false
  }

  /// Counts a message that has left; the server crashes after its last.
  func noteSending() {
    guard let left = messagesLeft else { return }
    messagesLeft = left - 1
    guard left <= 1 else { return }
    crash()
    cluster.noteSituations()
  }
}

// MARK: - Servers that save by themselves

extension SimulatedMachine {
  /// The files that a life begins with.
  private func folder(of life: Incarnation) -> SimulatedFolder {
    let folder = SimulatedFolder(
      contents, in: cluster.simulation, seed: cluster.seed ^ UInt64(id.number << 32 | lives))
    folder.onSync = { [unowned self] in readDisk(of: life) }
    folder.onTrouble = { [unowned self] trouble in
      switch trouble {
      case .powerCut: if incarnation === life { losePower(leaving: remains) }
      // The server has time to do something about it, or to do something wrong.
      case .fails: cluster.after(20_000_000) { [self] in if incarnation === life { crash() } }
      }
    }
    (folder.troubles, troubles) = (troubles, [:])
    return folder
  }

  /// The server's host has something to say of the disk: what a server would know that starts from
  /// it after a power cut.
  private func readDisk(of life: Incarnation) {
    guard let saver, let folder = life.folder, cluster.options.checksInvariants
    else { return }
    do {
      let state = try saver.state(on: folder.contents.afterPowerCut())
      guard state != disk else { return }
      cluster.record(.saved(id, state, before: disk))
      disk = state
      cluster.judge { $0.saved(id, disk) }
    } catch {
      cluster.judge { $0.cannotOpen(id, because: error) }
    }
  }

  /// The machine has no power any more: all that was not synced is gone, or some of it.
  func losePower(leaving remains: DiskContents.Remains) {
    guard isUp else { return }
    stop()
    contents = contents.afterPowerCut(leaving: remains)
    cluster.powerCuts += 1
    cluster.record(Trace.Event(.crashed, id) { $0.word = "power" })
    cluster.noteSituations()
  }

  /// Has the disk do nothing wrong any more.
  func endTrouble() {
    troubles = [:]
    incarnation?.folder?.troubles = [:]
  }

  /// Has the disk do something wrong at one of the next operations; the next one has the number 1.
  func trouble(_ trouble: SimulatedFolder.Trouble, at number: Int, leaving: DiskContents.Remains) {
    remains = leaving
    if let folder = incarnation?.folder {
      folder.troubles[folder.operations + number] = trouble
    } else {
      troubles[number] = trouble
    }
  }
}

/// How often something has happened within the present second.
struct Rate {
  private var second: Int64 = 0
  private var number = 0
  private var allowed = 0

  mutating func count(at nanoseconds: Int64) -> Int {
    goOn(to: nanoseconds)
    number += 1
    return number
  }

  /// So many more in this second, or in the next, do not count.
  mutating func allow(_ more: Int, at nanoseconds: Int64) {
    goOn(to: nanoseconds)
    number -= more
    allowed += more
  }

  private mutating func goOn(to nanoseconds: Int64) {
    let present = nanoseconds / 1_000_000_000
    guard present != second else { return }
    number = present == second + 1 ? -allowed : 0
    second = present
    allowed = 0
  }
}
