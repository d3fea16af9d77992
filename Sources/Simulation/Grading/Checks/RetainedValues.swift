internal import Raft

/// How many elements each of an actor's properties holds, apart from its log and its host.
///
/// They're counted by reflection, which doesn't see into tasks or closures.
package struct RetainedValues: Sendable {
  private var counts: [String: Int] = [:]

  package init(of owners: [any Actor]) {
    for owner in owners {
      var visited: Set = [ObjectIdentifier(owner)]
      for (label, value) in Mirror(reflecting: owner).children {
        counts[label ?? "", default: 0] += Self.count(in: value, visited: &visited)
      }
    }
  }

  /// Returns the number of elements added since `earlier`, and the property that gained the most.
  package func growth(since earlier: RetainedValues) -> (count: Int, property: String?) {
    let gains = counts.merging(earlier.counts.mapValues { -$0 }, uniquingKeysWith: +)
    return (gains.values.reduce(0, +), gains.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key)
  }

  private static func count(in root: Any, visited: inout Set<ObjectIdentifier>) -> Int {
    let opaqueModules = [
      "Swift.", "Synchronization.", "Raft.", "RaftTesting.", "Simulator.", "Curriculum",
    ]
    var pending = [root]
    var count = 0
    while let value = pending.popLast() {
      let mirror = Mirror(reflecting: value)
      switch mirror.displayStyle {
      case .collection
      where mirror.subjectType == [LogEntry].self || mirror.subjectType == [Command].self:
        // An answer may keep its log in its own arrays.
        continue
      case .collection where mirror.subjectType == [UInt8].self:
        // A buffer holds encoded values, which take many bytes each.
        count += mirror.children.count / 100
        continue
      case .collection, .dictionary, .set: count += mirror.children.count
      case .class where !visited.insert(ObjectIdentifier(value as AnyObject)).inserted: continue
      case .class, .struct:
        if opaqueModules.contains(where: String(reflecting: mirror.subjectType).hasPrefix) {
          continue
        }
      default: break
      }
      pending += mirror.children.map(\.value)
    }
    return count
  }
}

extension CheckContext {
  /// Gives a note if the actor keeps growing when `load` runs a second time.
  ///
  /// A cache of a limited size fills up during the first load, so only a leak grows in the second.
  ///
  /// - Parameter activity: Completes a sentence, as in "while 200 tasks were canceled".
  package func noteGrowth(
    of owner: any Actor, _ activity: String, under load: () async throws -> Void
  ) async throws {
    try await load()
    let before = RetainedValues(of: [owner])
    try await load()
    let (count, property) = RetainedValues(of: [owner]).growth(since: before)
    guard count > 50, let property else { return }
    throw Advice(
      note: "your code's memory keeps growing. The grader counted \(count) more values left in "
        + "memory \(activity), mostly in `\(property)`.")
  }
}
