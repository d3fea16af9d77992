internal import Contracts
internal import Raft
internal import RaftTesting
internal import Simulator

/// The conditions of one swarm test, which a seed decides before the run begins.
///
/// In **swarm testing**, each run switches most features off and pushes the rest to an extreme, so
/// runs differ in kind. Progress is always possible: a quorum survives, and every round trip is
/// shorter than the minimum election timeout, including its fsyncs.
struct World: Sendable {
  /// Something that a world can do without. The raw values are the numbers that `--keep` takes.
  enum Feature: Int, CaseIterable {
    case steadyWrites = 1
    case clients, backlog, outage, reconfiguration, snapshots, rewrites, blockedConsumer
    case latency, slowDisks, messageLoss, duplicates
    case crashes, totalCrashes, partitions, pauses, earlyTimeouts, bursts, diskErrors
    case crashesOnRoleChange, crashesOnSync, idleFault, readIndex

    /// The faults that occur at random times during the storm.
    static let stormFaults: [Feature] = [
      .crashes, .totalCrashes, .partitions, .pauses, .earlyTimeouts, .bursts, .diskErrors,
    ]
  }

  /// What's permanently wrong with the faulty servers.
  enum Outage { case down, isolated, cannotSend, cannotReceive, crashLoop }
  /// The kind of membership change that the operator prefers.
  enum Reconfiguration { case random, shrinking, growing }
  /// A single fault at the end of the run, when the cluster is idle.
  enum IdleFault { case leaderRestarts, allRestart, leaderIsolated }

  /// The interval at which a run acts on its world, in milliseconds.
  static let tick: Int = 5

  let serverCount: Int
  let hasLog: Bool
  let hasDisks: Bool
  let hasMembership: Bool
  /// Whether reads use ReadIndex, so that any server can answer them.
  let usesReadIndex: Bool
  /// The minimum election timeout, in milliseconds.
  let timeout: Int
  /// The features that are switched on. The other properties apply only if their feature is.
  private(set) var features: Set<Feature> = []
  private(set) var options: ClusterOptions = ClusterOptions()

  private(set) var workload: ClientWorkload = ClientWorkload()
  /// The number of ticks between steady writes, which don't wait for earlier responses.
  private(set) var writeInterval: Int = 1
  /// The number of commands that a leader receives at once, before anything else happens.
  private(set) var backlog: Int = 0
  /// Each host requests a snapshot at one in this many ticks and fsyncs, or never if it's 0.
  private(set) var snapshotOdds: Int = 0
  private(set) var reconfiguration: Reconfiguration = .random
  private(set) var outage: Outage = .down
  private(set) var outageStartsEarly: Bool = false
  /// The servers that the outage affects. They're a minority of every configuration.
  private(set) var faultyServers: [ServerID] = []
  private(set) var blockedConsumer: ServerID?

  /// The length of the **storm**, a period of random faults, in milliseconds.
  private(set) var stormLength: Int = 0
  /// The storm injects a fault at one in this many ticks.
  private(set) var faultOdds: Int = 0
  /// The storm restarts a crashed server at one in this many ticks.
  private(set) var restartOdds: Int = 0
  private(set) var idleFault: IdleFault = .leaderRestarts

  /// Draws a world. Switching a feature off leaves the other features as they are.
  ///
  /// - Parameter kept: The numbers of the features that may be on, or nil for all of them.
  init(seed: UInt64, servers: Int, of type: any ServerContract.Type, keeping kept: Set<Int>? = nil)
  {
    var rng = SeededGenerator(seed: seed &* 0x5A4A_11ED_0B5E_55ED)
    serverCount = servers
    hasLog = type is any ReplicationContract.Type
    hasDisks = type is any DisksContract.Type
    hasMembership = type is any MembershipContract.Type
    usesReadIndex = (type as? any ReplicationContract.Type)?.usesReadIndex() ?? false
    timeout = rng.pick(150, 150, 150, 150, 600)
    options.electionTimeout = timeout...2 * timeout
    options.rpcTimeout = .milliseconds(timeout * 10 / 3)
    options.floodLimit = 5_000
    let hasSnapshots = type is any SnapshotsContract.Type
    if usesReadIndex { features.insert(.readIndex) }
    for feature in Feature.allCases where feature != .readIndex {
      let isOn = rng.int(in: 1...100) <= percentage(with: feature, hasSnapshots: hasSnapshots)
      if isOn { features.insert(feature) }
    }
    // Every fsync replays the whole log to check it, so a disk gets one heavy load at a time.
    if hasDisks, has(.steadyWrites) { features.subtract([.clients, .backlog, .bursts]) }
    let drawn = features
    features = features.filter { kept?.contains($0.rawValue) ?? true }
    drawNetworkAndDisks(&rng)
    drawLoad(&rng, drawn: drawn)
    drawFaults(&rng, drawn: drawn)
  }

  func has(_ feature: Feature) -> Bool { features.contains(feature) }

  /// Whether every server is as fast as every other, and no host requests snapshots.
  var isUniform: Bool {
    Set(options.linkDelays.joined()).count < 2 && !has(.slowDisks) && !has(.snapshots)
  }

  /// Returns whether a quorum of this configuration is unaffected by the outage.
  func hasHealthyQuorum(_ members: [ServerID]) -> Bool {
    2 * members.count(where: faultyServers.contains) < members.count
  }

  private func percentage(with feature: Feature, hasSnapshots: Bool) -> Int {
    switch feature {
    case .steadyWrites: hasLog ? 20 : 0
    case .clients: hasLog ? 55 : 0
    case .backlog, .bursts: hasLog ? 30 : 0
    case .blockedConsumer: hasLog ? 12 : 0
    case .reconfiguration: hasMembership ? 85 : 0
    case .snapshots: hasSnapshots ? 60 : 0
    case .slowDisks, .crashesOnSync: hasDisks ? 40 : 0
    case .rewrites, .diskErrors: hasDisks ? 25 : 0
    case .latency, .partitions: 55
    case .outage, .crashesOnRoleChange: 40
    case .messageLoss, .duplicates, .crashes, .totalCrashes, .pauses, .earlyTimeouts: 25
    case .idleFault: 80
    case .readIndex: 100
    }
  }

  private mutating func drawNetworkAndDisks(_ rng: inout SeededGenerator) {
    let (dropped, delayed) = rng.pick((15, 0), (0, 15), (5, 5))
    options.conditions = NetworkConditions(
      delay: rng.pick(1...10, 1...10, 1...3, 5...5), slowPercent: has(.messageLoss) ? delayed : 0,
      slowDelay: 50...timeout * rng.pick(2, 10), dropPercent: has(.messageLoss) ? dropped : 0,
      duplicatePercent: rng.pick(10, 60) * (has(.duplicates) ? 1 : 0))

    // One server is distant in one direction or both, or all are, or every link is different.
    let (distant, shape) = (rng.nextIndex(below: serverCount), rng.int(in: 0...5))
    let distance = rng.int(in: 26...timeout * (shape < 4 ? 11 : 7) / 30)
    let delays = (0..<serverCount).map { from in
      (0..<serverCount).map { to in
        switch shape {
        case 0, 1: from == distant || to == distant ? distance : 0
        case 2: from == distant ? distance * 3 / 2 : 0
        case 3: to == distant ? distance * 3 / 2 : 0
        case 4: distance
        default: rng.int(in: 0...distance)
        }
      }
    }
    if has(.latency) { options.linkDelays = delays }

    // The disks get the rest of the timeout. A reply may wait for two saves of four fsyncs each.
    let roundTrip = 2 * (options.conditions.delay.upperBound + (has(.latency) ? distance : 0))
    let (slow, areAllSlow) = (rng.pick(distant, rng.nextIndex(below: serverCount)), rng.oneIn(3))
    options.syncLatencies = (0..<serverCount).map { server in
      let isSlow = has(.slowDisks) && (areAllSlow || server == slow)
      let limit = isSlow ? (timeout - roundTrip) * 1_000 / (areAllSlow ? 12 : 8) : 1_000
      return limit / 2...limit
    }
    options.rewritesFiles = has(.rewrites)
  }

  private mutating func drawLoad(_ rng: inout SeededGenerator, drawn: Set<Feature>) {
    backlog = rng.pick(20, 150, hasDisks && drawn.contains(.clients) ? 20 : 1_100)
    let isLight = rng.oneIn(3) || hasDisks && drawn.contains(.backlog)
    let thinkTime = rng.pick(10...80, hasDisks ? 40...120 : 0...0)
    workload = ClientWorkload(
      clientCount: rng.int(in: 1...(hasDisks ? 3 : 4)), keyCount: 2,
      thinkTime: isLight ? 200...900 : thinkTime, retryTimeout: .seconds(1),
      readsFromAnyServer: !rng.oneIn(3) && usesReadIndex)
    workload.includesReads = has(.readIndex) || !usesReadIndex
    writeInterval = rng.pick(hasDisks ? 2 : 1, 2, 6) * timeout / 150
    let (interval, odds) = rng.pick((1, 0), (1, 0), (5, 0), (30, 0), (nil, 10), (nil, 100))
    if has(.snapshots) { (options.snapshotInterval, snapshotOdds) = (interval, odds) }
    let consumer = ServerID(rng.int(in: 1...serverCount))
    if has(.blockedConsumer) { blockedConsumer = consumer }
  }

  private mutating func drawFaults(_ rng: inout SeededGenerator, drawn: Set<Feature>) {
    reconfiguration = rng.pick(.random, .random, .random, .shrinking, .shrinking, .growing)
    let initialConfiguration = rng.pick(1, serverCount, rng.int(in: 1...serverCount))
    let memberCount = has(.reconfiguration) ? initialConfiguration : serverCount
    options.initialMemberCount = memberCount

    // Without pre-vote, a server that can't receive would depose every leader.
    outage = rng.pick(
      .down, .isolated, .cannotSend, hasMembership ? .cannotReceive : .down, .crashLoop)
    outageStartsEarly = rng.oneIn(3)
    for number in (1...serverCount).shuffled(using: &rng).prefix(rng.int(in: 1...2))
    where has(.outage) {
      faultyServers.append(ServerID(number))
      if !hasHealthyQuorum((1...memberCount).map { ServerID($0) }) { faultyServers.removeLast() }
    }

    // A storm without much load is cheap to simulate, so it can last longer.
    let load = drawn.contains(.steadyWrites) ? 3 : drawn.contains(.clients) ? 2 : 1
    stormLength = timeout * rng.pick(12, 24) / load / (timeout == 150 ? 1 : 2)
    faultOdds = rng.pick(1, 2, 4) * timeout / 10
    restartOdds = rng.pick(1, 10, timeout / 2)
    idleFault = rng.pick(.leaderRestarts, .allRestart, .leaderIsolated)
  }
}
