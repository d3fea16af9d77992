/// A record of one client operation, including its outcome and timing.
///
/// Times are in nanoseconds on a clock shared by all clients. The clock can be virtual or real, so
/// a history can come from a simulation or from a file.
public struct ClientOperation: Hashable, Codable, Sendable {
  /// The outcome of an operation, from the client's point of view.
  public enum Completion: Hashable, Codable, Sendable {
    case ok(KeyValue.Response)
    /// No server accepted the operation, so it will never take effect.
    case failed
    /// The client got no response. The operation may take effect at any time, or not at all.
    case unknown
  }

  public let client: Int
  public let operation: KeyValue.Operation
  /// The time when the client invoked the operation.
  public let callTime: Int64
  /// The time when the client received the response or gave up.
  public let returnTime: Int64
  public let completion: Completion

  private enum CodingKeys: String, CodingKey {
    case client
    case operation
    case callTime = "called"
    case returnTime = "returned"
    case completion = "ending"
  }

  public init(
    client: Int, _ operation: KeyValue.Operation, callTime: Int64, returnTime: Int64,
    completion: Completion
  ) {
    self.client = client
    self.operation = operation
    self.callTime = callTime
    self.returnTime = returnTime
    self.completion = completion
  }

  /// The store's response, or nil if the client didn't receive one.
  public var response: KeyValue.Response? {
    if case .ok(let response) = completion { response } else { nil }
  }
}

/// The operations that clients performed on one key-value store, which started out empty.
public struct ClientHistory: Hashable, Codable, Sendable {
  public var operations: [ClientOperation]

  public init(_ operations: [ClientOperation] = []) { self.operations = operations }

  /// The number of operations that succeeded, failed, or have an unknown outcome.
  public var counts: (ok: Int, failed: Int, unknown: Int) {
    operations.reduce(into: (0, 0, 0)) { counts, operation in
      switch operation.completion {
      case .ok: counts.0 += 1
      case .failed: counts.1 += 1
      case .unknown: counts.2 += 1
      }
    }
  }
}

extension KeyValue.Operation {
  /// The key that this operation reads or writes.
  public var key: String {
    switch self {
    case .put(let key, _), .get(let key), .delete(let key), .compareAndSet(let key, _, _): key
    }
  }
}
