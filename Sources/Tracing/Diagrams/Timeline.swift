internal import Platform

/// Operations of clients as bars, one below the other: time goes right, and each bar reaches from
/// the call to the answer.
///
/// ```
/// A   ├───┤         put x 1 → done
/// B     ├───┤       get x → 1
/// C           ├─┤   get x → no value
/// ```
///
/// The bars show which operations overlap and which came first, not how long each took. So a few of
/// them fit on every screen.
public struct Timeline: Sendable {
  public struct Operation: Hashable, Sendable {
    public let client: String
    /// What was asked and answered: "get x → 1".
    public let text: String
    public let called: Int64
    /// Nil where no answer came: the operation may take effect at any later time, or never.
    public let returned: Int64?

    public init(client: String, _ text: String, called: Int64, returned: Int64?) {
      self.client = client
      self.text = text
      self.called = called
      self.returned = returned
    }
  }

  /// In the order of the calls.
  public let operations: [Operation]
  /// One for each operation, all of the same length.
  public let bars: [String]

  public init(_ operations: [Operation]) {
    self.operations = operations.enumerated()
      .sorted { ($0.element.called, $0.offset) < ($1.element.called, $1.offset) }
      .map(\.element)
    let moments = Set(
      operations.map { Endpoint(time: $0.called) }
        + operations.compactMap { $0.returned.map { Endpoint(time: $0, isReturn: true) } }
    ).sorted()
    let columns = Dictionary(uniqueKeysWithValues: zip(moments, moments.indices.map { 2 * $0 }))
    // What has no end reaches beyond all that is known.
    let isOpen = operations.contains { $0.returned == nil }
    let length = 2 * moments.count + (isOpen ? 1 : -1)
    bars = self.operations.map { operation in
      let start = columns[Endpoint(time: operation.called)] ?? 0
      let end = operation.returned.flatMap { columns[Endpoint(time: $0, isReturn: true)] }
      let line = String(
        repeating: end == nil ? "┄" : "─", count: max((end ?? length) - start - 1, 0))
      let bar = String(repeating: " ", count: start) + "├" + line + (end == nil ? "" : "┤")
      return bar.padded(to: length)
    }
  }

  /// At the same time, calls come first: then the operations overlap, and either may have taken
  /// effect before the other.
  private struct Endpoint: Hashable, Comparable {
    let time: Int64
    var isReturn = false

    static func < (left: Endpoint, right: Endpoint) -> Bool {
      (left.time, left.isReturn ? 1 : 0) < (right.time, right.isReturn ? 1 : 0)
    }
  }

  /// The whole picture: client, bar and text.
  public var lines: [String] {
    let width = operations.map(\.client.count).max() ?? 0
    return zip(operations, bars).map { operation, bar in
      let name = operation.client.padded(to: width)
      return "\(name)   \(bar)   \(operation.text)"
    }
  }
}
