import Contracts
import Raft
import Simulator

@testable import ClusterTesting
@testable import Curriculum02
@testable import Curriculum08
@testable import RaftTesting
@testable import Server
@testable import SimulatedTesting
@testable import Solution02
@testable import Solution03
@testable import Solution05
@testable import Solution09
@testable import Solution10

/// A network whose peer takes at least a millisecond to reply.
struct NetworkSubject: Sendable {
  /// Sends a request to S2, and returns the type of the error, or "reply".
  let ending: @Sendable () async -> String
  /// Returns whether the request went out. It's nil if the network keeps no record of that.
  let hasSent: (@Sendable () -> Bool)?

  init(
    _ network: any Network, request: some Request = AppendEntries(term: 99, leaderID: 1),
    hasSent: (@Sendable () -> Bool)? = nil
  ) {
    self.hasSent = hasSent
    ending = {
      do {
        _ = try await network.send(request, to: 2)
        return "reply"
      } catch {
        return "\(type(of: error))"
      }
    }
  }
}

/// Every implementation of `Network`.
enum NetworkKind: CaseIterable {
  case real, none, cluster, scripted, silent, held, test, counterCluster, manual, count
  case persisting5, persisting9, persisting10

  var typeName: String {
    switch self {
    case .real: "PeerNetwork"
    case .none: "NoNetwork"
    case .cluster: "Incarnation"
    case .scripted: "ScriptedPeers"
    case .silent: "SilentNetwork"
    case .held: "HeldNetwork"
    case .test: "TestNetwork"
    case .counterCluster: "Endpoint"
    case .manual: "ManualNetwork"
    case .count: "CountNetwork"
    case .persisting5, .persisting9, .persisting10: "PersistingNetwork"
    }
  }

  func makeSubject(in simulation: Simulation) async -> NetworkSubject {
    let count = Count(sender: 1, value: 99)
    switch self {
    case .real:
      let hasSent = SharedVariable(false)
      let network = PeerNetwork(
        dispatch: { _ in hasSent.value = true }, onEnd: {}, onMismatch: { _, _ in })
      return NetworkSubject(network) { hasSent.value }
    case .none: return NetworkSubject(NoNetwork())
    case .cluster: return Self.clusterSubject(in: simulation)
    case .scripted: return Self.scriptedSubject(in: simulation) { $0.network }
    case .silent:
      let network = SilentNetwork()
      return NetworkSubject(network) { !network.takeRecipients().isEmpty }
    case .held:
      let network = HeldNetwork(simulation)
      return NetworkSubject(network) { network.sentCount > 0 }
    case .test:
      let network = TestNetwork()
      return NetworkSubject(network) { !network.requests(AppendEntries.self, to: 2).isEmpty }
    case .counterCluster:
      let cluster = await CounterCluster<Solution02.State>(servers: 2, simulation: simulation)
      return NetworkSubject(CounterCluster.Endpoint(from: 1, cluster: cluster), request: count) {
        simulation.trace.contains { $0.text.hasPrefix("sends 99") }
      }
    case .manual:
      let network = ManualNetwork()
      return NetworkSubject(network, request: count) { !network.takeNewSends().isEmpty }
    case .count: return NetworkSubject(CountNetwork(counts: [2: 1]), request: count)
    case .persisting5:
      return Self.scriptedSubject(in: simulation) {
        Solution05.PersistingNetwork(server: Solution05.State($0))
      }
    case .persisting9:
      return Self.scriptedSubject(in: simulation) {
        Solution09.PersistingNetwork(server: Solution09.State($0))
      }
    case .persisting10:
      return Self.scriptedSubject(in: simulation) {
        Solution10.PersistingNetwork(server: Solution10.State($0))
      }
    }
  }

  private static func clusterSubject(in simulation: Simulation) -> NetworkSubject {
    var options = ClusterOptions()
    options.checksInvariants = false
    options.stopsAtFirstFailure = false
    let cluster = Cluster(
      [Solution03.State.self, Solution03.State.self], simulation: simulation, seed: 1,
      options: options)
    return NetworkSubject(cluster.machines[0].incarnation!) {
      cluster.state(of: 2)?.currentTerm == 99
    }
  }

  /// - Parameter makeNetwork: Returns the network to test, given a setup that has scripted peers.
  private static func scriptedSubject(
    in simulation: Simulation, _ makeNetwork: (ServerSetup) -> any Network
  ) -> NetworkSubject {
    let peers = ScriptedPeers(sender: 1, simulation) { _, _ in
      .heartbeat(success: true, after: .milliseconds(5))
    }
    let setup = ServerSetup(
      id: 1, peers: [2], network: peers, electionTimer: RecordedTimer(),
      heartbeatTimer: RecordedTimer())
    // Chapter 10's network first persists a request's term, unless that's already durable.
    return NetworkSubject(makeNetwork(setup), request: AppendEntries(term: 0, leaderID: 1)) {
      !peers.sentRPCs.isEmpty
    }
  }
}
