/// One possible result of linearizing a key's operations so far.
struct LinearizationState: Hashable {
  var value = LinearizationSearch.noValue
  /// The event at which the last unconditional write took effect.
  var lastWrite = -1
  /// A mask of the slots whose pending operations have been linearized.
  var linearizedSlots: UInt128 = 0
  /// The sorted kinds of the indeterminate operations that have been linearized.
  var usedKinds: [Int] = []

  static func removingDominated(_ states: Set<Self>) -> [Self] {
    let sorted = states.sorted { $0.precedes($1) }
    // Pruning is quadratic, so skip it for large sets.
    guard sorted.count > 1, sorted.count <= 200 else { return sorted }
    var kept: [Self] = []
    for state in sorted where !kept.contains(where: { $0.dominates(state) }) { kept.append(state) }
    return kept
  }

  /// A total order, which keeps the search deterministic.
  private func precedes(_ other: Self) -> Bool {
    if usedKinds.count != other.usedKinds.count { return usedKinds.count < other.usedKinds.count }
    if lastWrite != other.lastWrite { return lastWrite > other.lastWrite }
    if value != other.value { return value < other.value }
    if linearizedSlots != other.linearizedSlots { return linearizedSlots < other.linearizedSlots }
    return usedKinds.lexicographicallyPrecedes(other.usedKinds)
  }

  private func dominates(_ other: Self) -> Bool {
    guard value == other.value, linearizedSlots == other.linearizedSlots,
      lastWrite >= other.lastWrite
    else {
      return false
    }
    return Self.intersection(usedKinds, other.usedKinds).count == usedKinds.count
  }

  /// Returns the multiset intersection of two sorted arrays.
  private static func intersection(_ left: [Int], _ right: [Int]) -> [Int] {
    var rest = right[...]
    return left.filter { kind in
      rest = rest.drop { $0 < kind }
      guard rest.first == kind else { return false }
      rest.removeFirst()
      return true
    }
  }

  /// Removes and returns the indeterminate operations that every state has used.
  static func removeCommonKinds(in states: inout [Self]) -> [Int] {
    guard var shared = states.first?.usedKinds else { return [] }
    for state in states.dropFirst() where !shared.isEmpty {
      shared = intersection(shared, state.usedKinds)
    }
    for kind in shared {
      for index in states.indices {
        if let first = states[index].usedKinds.firstIndex(of: kind) {
          states[index].usedKinds.remove(at: first)
        }
      }
    }
    return shared
  }
}
