internal import Raft

extension KeyValue {
  /// A reference implementation of the store, used to compute expected results.
  public struct Store: SnapshottableStateMachine, Hashable {
    private var values: [String: String] = [:]

    public init() {}

    public mutating func apply(_ operation: Operation) -> Response {
      let key = operation.key
      guard operation.overwrites(values[key]) else { return operation.response(to: values[key]) }
      return operation.response(to: exchange(&values[key], with: operation.writtenValue))
    }
  }
}

/// Each key is a register, and each operation is a conditional exchange on one register.
extension KeyValue.Operation {
  fileprivate var writtenValue: String? {
    switch self {
    case .put(_, let value), .compareAndSet(_, _, let value): value
    case .get, .delete: nil
    }
  }

  /// Returns whether the exchange takes place. The register is read only if its value matters.
  fileprivate func overwrites(_ register: @autoclosure () -> String?) -> Bool {
    switch self {
    case .get: false
    case .put, .delete: true
    case .compareAndSet(_, let expected, _): register() == expected
    }
  }

  fileprivate func response(to previous: String?) -> KeyValue.Response {
    switch self {
    case .get: .value(previous)
    case .put: .done
    case .delete: .deleted(previous != nil)
    case .compareAndSet: .swapped(overwrites(previous))
    }
  }
}

/// The store is serialized as the put commands that would rebuild it, one per line.
extension KeyValue.Store {
  /// An error indicating that the bytes aren't a serialized store.
  public struct InvalidSnapshotError: Error {}

  public func serialize() -> [UInt8] {
    let puts = values.sorted { $0.key < $1.key }.map { KeyValue.Operation.put(key: $0, value: $1) }
    return Array(puts.map(\.command.text).joined(separator: "\n").utf8)
  }

  public init(serialized: [UInt8]) throws {
    for line in serialized.split(separator: UInt8(ascii: "\n")) {
      let command = Command(String(decoding: line, as: UTF8.self))
      guard case .put(let key, let value)? = KeyValue.Operation(command) else {
        throw InvalidSnapshotError()
      }
      values[key] = value
    }
  }
}
