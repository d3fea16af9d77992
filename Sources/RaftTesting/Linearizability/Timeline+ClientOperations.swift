public import Contracts
public import Tracing

extension Timeline {
  /// Creates a timeline of client operations, optionally marking one as impossible.
  public init(_ operations: some Sequence<ClientOperation>, impossible: ClientOperation? = nil) {
    self.init(
      operations.map {
        Operation(
          client: "client \($0.client)",
          $0.summary + ($0 == impossible ? "   ← no order explains this" : ""),
          called: $0.called, returned: $0.ending == .unknown ? nil : $0.returned)
      })
  }
}

extension LinearizabilityChecker.Violation {
  /// The most operations to draw, which matches the number that the summary mentions.
  private static let maxOperationCount = 6

  /// A description of what linearizability requires of the last operation.
  public var expected: String { "a result that some sequential order of the operations explains" }

  /// A description of the impossible operation.
  public var actual: String {
    operations.last.map { "client \($0.client): \($0.summary)" } ?? "no such order"
  }

  /// The operations, with the impossible one marked.
  public var timeline: Timeline {
    Timeline(operations.suffix(Self.maxOperationCount), impossible: operations.last)
  }
}
