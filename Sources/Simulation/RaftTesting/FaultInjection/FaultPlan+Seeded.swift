internal import Raft
internal import Simulator

extension FaultPlan {
  /// The kinds of faults that a random plan may include.
  public struct Kinds: OptionSet, Hashable, Sendable {
    public let rawValue: Int
    public init(rawValue: Int) { self.rawValue = rawValue }

    public static let crashes = Kinds(rawValue: 1)
    public static let pauses = Kinds(rawValue: 2)
    public static let partitions = Kinds(rawValue: 4)
    public static let conditions = Kinds(rawValue: 8)
    /// Commit consumers that block for a while (chapter 4). Not included in `all`.
    public static let consumers = Kinds(rawValue: 16)
    public static let all: Kinds = [.crashes, .pauses, .partitions, .conditions]
  }

  /// Returns a random plan that repairs every fault at `end`, but leaves `downCount` servers down.
  ///
  /// Usually there's one fault at a time, lasting about as long as an election. Occasionally the
  /// whole cluster crashes at once.
  public static func seeded(
    _ seed: UInt64, servers count: Int, until end: Duration, kinds: Kinds = .all,
    downCount: Int = 0
  ) -> FaultPlan {
    var builder = Builder(seed: seed, count: count, end: end)
    builder.addFaults(kinds)
    builder.addRecovery(kinds, downCount: downCount)
    return FaultPlan(builder.faults)
  }

  private struct Builder {
    var faults: [ScheduledFault] = []
    private var rng: SeededGenerator
    private let servers: [ServerID]
    private let end: Int64
    private var time: Int64 = 0

    init(seed: UInt64, count: Int, end: Duration) {
      rng = SeededGenerator(seed: seed ^ 0xFA_17_5E_ED)
      servers = (1...max(count, 1)).map { ServerID($0) }
      self.end = end.nanoseconds / 1_000_000
    }

    private mutating func randomServer() -> ServerID {
      servers[rng.nextIndex(below: servers.count)]
    }

    private mutating func add(_ fault: Fault) {
      faults.append(ScheduledFault(.milliseconds(time), fault))
    }

    mutating func addFaults(_ kinds: Kinds) {
      let enabledKinds: [Kinds] = [.crashes, .pauses, .partitions, .conditions, .consumers]
        .filter(kinds.contains)
      guard !enabledKinds.isEmpty else { return }
      time = Int64(rng.int(in: 0...400))
      while time < end {
        let kind = enabledKinds[rng.nextIndex(below: enabledKinds.count)]
        switch kind {
        case .crashes: addCrash()
        case .partitions: addPartition()
        case .pauses:
          let id = randomServer()
          add(.pause(id), repairedBy: .resume(id), after: 50...1_000)
        case .consumers:
          let id = randomServer()
          add(.blockConsumer(id), repairedBy: .unblockConsumer(id), after: 100...2_000)
        default: add(.conditions(rng.int(in: 0...1) == 0 ? .unreliable : .reliable))
        }
        time += Int64(rng.int(in: 20...800))
      }
    }

    private mutating func addCrash() {
      for id in rng.int(in: 0...9) == 0 ? servers : [randomServer()] {
        add(.crash(id), repairedBy: .restart(id), after: 1...1_000)
      }
    }

    /// Adds a fault at the current time, and schedules its repair after a random delay.
    private mutating func add(
      _ fault: Fault, repairedBy repair: Fault, after delay: ClosedRange<Int>
    ) {
      add(fault)
      let repairTime = min(time + Int64(rng.int(in: delay)), end)
      faults.append(ScheduledFault(.milliseconds(repairTime), repair))
    }

    private mutating func addPartition() {
      switch rng.int(in: 0...4) {
      case 0: add(.isolate(randomServer()))
      case 1: add(.blockLink(from: randomServer(), to: randomServer()))
      case 2:
        let shuffled = servers.shuffled(using: &rng)
        let size = rng.int(in: 1...servers.count)
        add(.partition([Array(shuffled[..<size]), Array(shuffled[size...])]))
      default: add(.heal)
      }
    }

    mutating func addRecovery(_ kinds: Kinds, downCount: Int) {
      faults = faults.enumerated()
        .sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }.map(\.element)
      time = end
      add(.heal)
      add(.conditions(.reliable))
      for id in servers {
        add(.resume(id))
        add(.restart(id))
        if kinds.contains(.consumers) { add(.unblockConsumer(id)) }
      }
      for id in servers.shuffled(using: &rng).prefix(downCount) { add(.crash(id)) }
    }
  }
}
