import Platform
import Testing

/// Finds each of a parameterized test's cases among those that a child process has listed.
///
/// Positions alone won't do, because a `Set` of arguments has a different order in each process.
struct CaseList: Sendable {
  private let labels: [String]
  private let areLabelsDistinct: Bool
  private var unclaimed: [Int]
  private var claimed: [String: Int] = [:]

  /// - Parameter labels: The label of each case, in the child's order.
  init(labels: [String]) {
    self.labels = labels
    areLabelsDistinct = Set(labels).count == labels.count
    unclaimed = Array(labels.indices)
  }

  var indices: Range<Int> { labels.indices }

  /// Returns the position of the child's case with this label, or else of its next case.
  ///
  /// - Returns: Nil if the child has no more cases.
  mutating func claim(_ label: String) -> Int? {
    // A test run can repeat a case.
    if areLabelsDistinct, let index = claimed[label] { return index }
    guard !unclaimed.isEmpty else { return nil }
    claimed[label] = unclaimed.remove(at: unclaimed.firstIndex { labels[$0] == label } ?? 0)
    return claimed[label]
  }
}

extension Test.Case {
  /// An opaque label. A case has no public ID, but its contents usually tell it from the others.
  var label: String { ContentHash.digest(of: [stableDescription(of: self)]) }
}

/// Describes a value in the same way in every process.
///
/// The standard description won't do. It lists a set in an order that varies, and it names a
/// private type by its address.
private func stableDescription(of value: Any) -> String {
  // An argument's ID comes from its JSON encoding, in which a set's order varies too.
  guard !String(reflecting: type(of: value)).hasSuffix(".Case.Argument.ID") else { return "" }
  let mirror: Mirror = Mirror(reflecting: value)
  // Objects can form cycles.
  guard !mirror.children.isEmpty, mirror.displayStyle != .class else { return "\(value)" }
  var parts: [String] = mirror.children.map {
    "\($0.label ?? ""): \(stableDescription(of: $0.value))"
  }
  if mirror.displayStyle == .set || mirror.displayStyle == .dictionary { parts.sort() }
  return "(\(parts.joined(separator: ", ")))"
}
