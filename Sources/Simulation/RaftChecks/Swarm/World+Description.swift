internal import Grading
internal import Platform
internal import Raft
internal import RaftTesting
internal import Tracing

extension World {
  /// The world in plain English: its lasting conditions, and then its temporary faults.
  var facts: [Fact] {
    let lasting = Feature.allCases.filter(has).compactMap(describeCondition)
    let faults = Feature.allCases.filter(has).compactMap(describeStormFault)
    let timeouts = "Election timeouts are \(timeout) to \(2 * timeout) ms."
    var facts = [Fact("conditions", (lasting + [timeouts]).joined(separator: " "))]
    if !faults.isEmpty {
      let length = ResultFormatter.describe(.milliseconds(stormLength))
      facts.append(Fact("at first", "\(length) of \(faults.joined(conjunction: "and"))"))
    }
    if has(.idleFault) { facts.append(Fact("once idle", idleFaultDescription)) }
    return facts
  }

  private func describeCondition(_ feature: Feature) -> String? {
    let network = options.conditions
    return switch feature {
    case .steadyWrites: "A write arrives every \(writeInterval * Self.tick) ms."
    case .clients:
      (workload.clientCount == 1 ? "One client runs" : "\(workload.clientCount) clients each run")
        + " operations "
        + (workload.thinkTime == 0...0
          ? "without pausing." : "at most \(workload.thinkTime.upperBound) ms apart.")
    case .backlog: "The first leader receives \(backlog) commands at once."
    case .outage: faultyServers.isEmpty ? nil : outageDescription
    case .reconfiguration: reconfigurationDescription
    case .snapshots:
      options.snapshotInterval.map {
        "Hosts request a snapshot after every \($0 == 1 ? "entry" : "\($0) entries")."
      } ?? "Hosts request snapshots at random moments."
    case .rewrites: "Servers rewrite their files whenever they start."
    case .blockedConsumer: blockedConsumer.map { "Nothing reads \($0)'s commits." }
    case .latency: latencyDescription
    case .slowDisks: diskDescription
    case .messageLoss:
      "The network "
        + [("drops", network.dropPercent), ("delays", network.slowPercent)].filter { $0.1 > 0 }
        .map { "\($0) \($1)%" }.joined(conjunction: "and") + " of messages."
    case .duplicates: "\(network.duplicatePercent)% of messages arrive twice."
    default: nil
    }
  }

  private func describeStormFault(_ feature: Feature) -> String? {
    switch feature {
    case .crashes: "crashes"
    case .totalCrashes: "crashes of the whole cluster"
    case .partitions: "partitions"
    case .pauses: "pauses"
    case .earlyTimeouts: "early election timeouts"
    case .bursts: "bursts of commands"
    case .diskErrors: "disk errors"
    case .crashesOnRoleChange: "crashes just after role changes"
    case .crashesOnSync: "crashes during fsyncs"
    default: nil
    }
  }

  private var idleFaultDescription: String {
    switch idleFault {
    case .leaderRestarts: "the leader crashes and restarts"
    case .allRestart: "every server crashes and restarts"
    case .leaderIsolated: "the leader is isolated for a while" + (hasLog ? ", and gets writes" : "")
    }
  }

  private var outageDescription: String {
    let verb =
      switch outage {
      case .down: "stay down"
      case .isolated: "stay isolated"
      case .cannotSend: "be unable to send"
      case .cannotReceive: "be unable to receive"
      case .crashLoop: "keep crashing"
      }
    return "An outage makes \(faultyServers.listed) \(verb)."
  }

  private var reconfigurationDescription: String {
    let initialConfiguration = (1...(options.initialMemberCount ?? serverCount)).map {
      ServerID($0)
    }
    let changes =
      switch reconfiguration {
      case .random: "adds and removes servers"
      case .shrinking: "mostly removes servers"
      case .growing: "mostly adds servers"
      }
    return "The cluster starts with \(initialConfiguration.listed), and an operator \(changes)."
  }

  private var latencyDescription: String? {
    let delays = options.linkDelays
    guard serverCount > 1, let longest = delays.joined().max() else { return nil }
    let indices = delays.indices
    let links = indices.flatMap { from in indices.filter { $0 != from }.map { (from, $0) } }
    let slow = links.filter { delays[$0][$1] > 0 }
    guard slow.allSatisfy({ delays[$0][$1] == longest }) else {
      return "Each link adds its own delay, up to \(longest) ms."
    }
    guard slow.count < links.count,
      let server = indices.first(where: { index in slow.allSatisfy { $0 == index || $1 == index } })
    else { return "Every message takes an extra \(longest) ms." }
    let directions = [
      slow.contains { $0.1 == server } ? "to" : nil,
      slow.contains { $0.0 == server } ? "from" : nil,
    ]
    return "Messages \(directions.compactMap(\.self).joined(conjunction: "and")) "
      + "\(ServerID(server + 1)) take an extra \(longest) ms."
  }

  private var diskDescription: String {
    let limits = options.syncLatencies.map(\.upperBound)
    let longest = limits.max() ?? 0
    let slow = limits.indices.filter { limits[$0] == longest }.map { ServerID($0 + 1) }
    return "An fsync takes up to \((longest + 999) / 1_000) ms on \(slow.listed)."
  }
}
