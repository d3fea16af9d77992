package import Contracts
internal import Simulator

/// A store with a copy for each of three clients. How puts get from copy to copy decides which
/// model it keeps.
///
/// Client 1 puts at x, client 2 at y and client 3 at z. Each asks its own copy, but where the model
/// is `.eventual`, a get may be answered by any.
package struct SimulatedStore {
  private let model: ConsistencyModel
  private var rng: SeededGenerator
  private var puts: [ClientOperation] = []
  /// For each put, those that its client had by then.
  private var causes: [Set<Int>] = []
  /// Which puts each copy has.
  private var replicas: [Set<Int>] = [[], [], []]
  private static let keys = ["x", "y", "z"]

  package init(_ model: ConsistencyModel, seed: UInt64) {
    self.model = model
    rng = SeededGenerator(seed: seed)
  }

  /// Operations one after another; then a long silence, and every client reads every key.
  package func history(operations: Int) -> [ClientOperation] {
    var store = self
    var history = (1...operations).map { _ in
      store.replicate(percent: 15)
      let copy = store.rng.pick(from: 3)
      return store.rng.pick(from: 2) == 0
        ? store.put(at: copy) : store.get(Self.keys[store.rng.pick(from: 3)], at: copy)
    }
    for _ in store.puts { store.replicate(percent: 100) }
    for copy in 0...2 { history += Self.keys.map { store.get($0, at: copy) } }
    return [].then(history)
  }

  private mutating func put(at copy: Int) -> ClientOperation {
    // A copy that is to keep the one order of all puts takes in those that it has missed.
    if model >= .sequential { replicas[copy] = Set(puts.indices) }
    let key = Self.keys[copy]
    let put = ClientOperation.put(copy + 1, key, puts.count { $0.key == key } + 1)
    puts.append(put)
    causes.append(replicas[copy])
    replicas[copy].insert(puts.count - 1)
    if model == .linearizable { replicate(percent: 100) }
    return put
  }

  private mutating func get(_ key: String, at copy: Int) -> ClientOperation {
    let asked = model == .eventual ? rng.pick(from: 3) : copy
    let found = replicas[asked].map { puts[$0] }.filter { $0.key == key }
    return .get(copy + 1, key, found.map(\.version).max() ?? 0)
  }

  /// Brings puts to copies that lack them, each by chance, as far as the model allows.
  private mutating func replicate(percent: Int) {
    for copy in replicas.indices {
      for put in puts.indices where !replicas[copy].contains(put) {
        guard rng.pick(from: 100) < percent else { continue }
        let isNext =
          switch model {
          case .linearizable, .sequential: replicas[copy].count == put
          case .causal: replicas[copy].isSuperset(of: causes[put])
          case .eventual: true
          // The third copy is cut off from the first client.
          case .broken: copy != 2 || puts[put].client != 1
          }
        if isNext { replicas[copy].insert(put) }
      }
    }
  }
}
