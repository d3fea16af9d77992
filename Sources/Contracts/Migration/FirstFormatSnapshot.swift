internal import Raft

/// A store as the solution of release 0.2 serialized it.
package struct FirstFormatSnapshot {
  private struct InvalidError: Error {}

  let lastClientID: Int
  package private(set) var rows: [Int: SessionRow.Row] = [:]
  private(set) var values: [String: String] = [:]

  package init(fields: ArraySlice<String>) throws {
    var fields = fields
    lastClientID = try Self.parseCount(fields.popFirst())
    for _ in 0..<(try Self.parseCount(fields.popFirst())) {
      let clientID = try Self.parseCount(fields.popFirst())
      let sequenceNumber = try Self.parseCount(fields.popFirst())
      guard let response = fields.popFirst().flatMap(KeyValue.Response.init) else {
        throw InvalidError()
      }
      rows[clientID] = (sequenceNumber, response)
    }
    guard fields.count.isMultiple(of: 2) else { throw InvalidError() }
    while let key = fields.popFirst() { values[key] = fields.popFirst() }
  }

  /// Parses a nonnegative integer.
  private static func parseCount(_ field: String?) throws -> Int {
    guard let count = field.flatMap({ Int($0) }), count >= 0 else { throw InvalidError() }
    return count
  }
}
