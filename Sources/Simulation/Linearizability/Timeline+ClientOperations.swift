public import Contracts
public import Grading
public import Tracing

extension Timeline {
  /// Creates a timeline of client operations, optionally marking one operation as impossible.
  public init(_ operations: some Sequence<ClientOperation>, impossible: ClientOperation? = nil) {
    self.init(
      operations.map {
        Operation(
          client: "client \($0.client)",
          $0.summary + ($0 == impossible ? "   ← no order explains this" : ""),
          callTime: $0.callTime, returnTime: $0.completion == .unknown ? nil : $0.returnTime)
      })
  }

  /// One fact per operation, drawn as a bar.
  public var facts: [Fact] { zip(operations, bars).map { Fact($0.client, "\($1)   \($0.text)") } }
}

extension LinearizabilityChecker.Violation {
  /// The maximum number of operations to draw, chosen to match the number that the summary lists.
  private static let maxOperationCount = 6

  public var expected: String { "a result that some sequential order of the operations explains" }

  public var actual: String {
    operations.last.map { "client \($0.client): \($0.summary)" } ?? "no such order"
  }

  /// A timeline that marks the impossible operation.
  public var timeline: Timeline {
    Timeline(operations.suffix(Self.maxOperationCount), impossible: operations.last)
  }

  /// The timeline, and what it leaves out.
  public var facts: [Fact] {
    let undrawnCount: Int = max(operations.count - Self.maxOperationCount, 0)
    let count: Int = undrawnCount + irrelevantCount
    guard count > 0 else { return timeline.facts }
    var text: String = "\(count) other operation\(count == 1 ? "" : "s") on this key"
    if undrawnCount == 0 { text += ", which can't explain it either" }
    return timeline.facts + [Fact("not shown", text)]
  }
}

extension Rule {
  /// Returns the violation of this rule by a history that isn't linearizable.
  package func violation(_ found: LinearizabilityChecker.Violation) -> RuleViolation {
    var violation: RuleViolation = violation(
      found.summary, found.facts, expected: found.expected, actual: found.actual, at: found.time)
    violation.impossibleOperation = found.operations.last
    return violation
  }
}
