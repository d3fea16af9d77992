package import Contracts
internal import Simulator

/// A three-replica store that satisfies a given consistency model and no stronger model.
///
/// Clients 1, 2, and 3 write x, y, and z, respectively. Each client reads from its own replica,
/// except under `.eventual`, where any replica may serve a get.
package struct SimulatedStore {
  private let model: ConsistencyModel
  private var rng: SeededGenerator
  private var puts: [ClientOperation] = []
  /// For each put, the earlier puts that the writer's replica had already received.
  private var causes: [Set<Int>] = []
  /// The indexes of the puts that each replica has received.
  private var replicas: [Set<Int>] = [[], [], []]
  private static let keys = ["x", "y", "z"]

  package init(_ model: ConsistencyModel, seed: UInt64) {
    self.model = model
    rng = SeededGenerator(seed: seed)
  }

  /// Returns a serial history in which the replicas converge and then every client reads every key.
  package func history(operations: Int) -> [ClientOperation] {
    var store = self
    var history = (1...operations).map { _ in
      store.replicate(percent: 15)
      let replica = store.rng.nextIndex(below: 3)
      return store.rng.nextIndex(below: 2) == 0
        ? store.put(replica: replica)
        : store.get(Self.keys[store.rng.nextIndex(below: 3)], replica: replica)
    }
    for _ in store.puts { store.replicate(percent: 100) }
    for replica in 0...2 { history += Self.keys.map { store.get($0, replica: replica) } }
    return [].then(history)
  }

  private mutating func put(replica: Int) -> ClientOperation {
    // To maintain a total order of puts, the replica has to catch up first.
    if model >= .sequential { replicas[replica] = Set(puts.indices) }
    let key = Self.keys[replica]
    let put = ClientOperation.put(replica + 1, key, puts.count { $0.key == key } + 1)
    puts.append(put)
    causes.append(replicas[replica])
    replicas[replica].insert(puts.count - 1)
    if model == .linearizable { replicate(percent: 100) }
    return put
  }

  private mutating func get(_ key: String, replica: Int) -> ClientOperation {
    let source = model == .eventual ? rng.nextIndex(below: 3) : replica
    let visible = replicas[source].map { puts[$0] }.filter { $0.key == key }
    return .get(replica + 1, key, visible.map(\.version).max() ?? 0)
  }

  /// Delivers each missing put to each replica with the given probability, if the model allows it.
  private mutating func replicate(percent: Int) {
    for replica in replicas.indices {
      for put in puts.indices where !replicas[replica].contains(put) {
        guard rng.nextIndex(below: 100) < percent else { continue }
        let canDeliver =
          switch model {
          case .linearizable, .sequential: replicas[replica].count == put
          case .causal: replicas[replica].isSuperset(of: causes[put])
          case .eventual: true
          // Client 1's puts never reach the third replica.
          case .broken: replica != 2 || puts[put].client != 1
          }
        if canDeliver { replicas[replica].insert(put) }
      }
    }
  }
}
