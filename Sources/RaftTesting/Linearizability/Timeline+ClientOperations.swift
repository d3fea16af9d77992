public import Contracts
public import Tracing

extension Timeline {
  /// What clients asked and were answered.
  ///
  /// - Parameter impossible: is marked as the operation whose answer can't be.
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
  /// How many operations a picture has: the sentence tells as many.
  private static let maxOperationCount = 6

  /// The operations, the last of them marked.
  public var timeline: Timeline {
    Timeline(operations.suffix(Self.maxOperationCount), impossible: operations.last)
  }
}
