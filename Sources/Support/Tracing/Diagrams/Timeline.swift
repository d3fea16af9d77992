internal import Platform

/// A chart of client operations, with one bar from each call to its response.
///
/// ```
/// A   ├───┤         put x 1 → done
/// B     ├───┤       get x → 1
/// C           ├─┤   get x → no value
/// ```
///
/// The bars show order and overlap, not duration. That keeps a short history narrow enough for any
/// terminal.
public struct Timeline: Sendable {
  public struct Operation: Hashable, Sendable {
    public let client: String
    /// The operation and its result, such as "get x → 1".
    public let text: String
    public let callTime: Int64
    /// Nil if there was no response. Such an operation may take effect at any later time, or never.
    public let returnTime: Int64?

    public init(client: String, _ text: String, callTime: Int64, returnTime: Int64?) {
      self.client = client
      self.text = text
      self.callTime = callTime
      self.returnTime = returnTime
    }
  }

  /// The operations in the order they were called.
  public let operations: [Operation]
  /// One bar per operation, padded to the same length.
  public let bars: [String]

  public init(_ operations: [Operation]) {
    self.operations = operations.enumerated()
      .sorted { ($0.element.callTime, $0.offset) < ($1.element.callTime, $1.offset) }
      .map(\.element)
    let endpoints = Set(
      operations.map { Endpoint(time: $0.callTime) }
        + operations.compactMap { $0.returnTime.map { Endpoint(time: $0, isReturn: true) } }
    ).sorted()
    let columns = Dictionary(uniqueKeysWithValues: zip(endpoints, endpoints.indices.map { 2 * $0 }))
    // An operation with no response extends past every other endpoint.
    let hasPendingOperation = operations.contains { $0.returnTime == nil }
    let length = 2 * endpoints.count + (hasPendingOperation ? 1 : -1)
    bars = self.operations.map { operation in
      let start = columns[Endpoint(time: operation.callTime)] ?? 0
      let end = operation.returnTime.flatMap { columns[Endpoint(time: $0, isReturn: true)] }
      let line = String(
        repeating: end == nil ? "┄" : "─", count: max((end ?? length) - start - 1, 0))
      let bar = String(repeating: " ", count: start) + "├" + line + (end == nil ? "" : "┤")
      return bar.padded(to: length)
    }
  }

  /// A call or a return. At equal times, calls sort first, so that the two operations overlap.
  private struct Endpoint: Hashable, Comparable {
    let time: Int64
    var isReturn = false

    static func < (left: Endpoint, right: Endpoint) -> Bool {
      (left.time, left.isReturn ? 1 : 0) < (right.time, right.isReturn ? 1 : 0)
    }
  }

  /// The rendered chart, with each operation's client, bar and description.
  public var lines: [String] {
    let width = operations.map(\.client.count).max() ?? 0
    return zip(operations, bars).map { "\($0.client.padded(to: width))   \($1)   \($0.text)" }
  }
}
