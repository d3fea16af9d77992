internal import Contracts
internal import Grading
internal import Linearizability
internal import Platform
internal import Raft
internal import RaftTesting
internal import Tracing

extension CheckContext {
  func violation(
    _ summary: String, _ history: [ClientOperation], actual: String, expected: String
  ) -> RuleViolation {
    // Show only the end of a long history. The earlier operations are usually repetitive.
    let omitted =
      history.count > 12 ? [Fact("history", "last 12 of \(history.count) operations")] : []
    let facts = omitted + Timeline(history.suffix(12)).facts
    return violation(summary, facts, expected: expected, actual: actual)
  }
}

extension ClientOperation {
  /// A short description, such as: client 1's “put x 1”.
  var summary: String { "client \(client)'s “\(operation.command.text)”" }
}

extension [ClientOperation] {
  var summary: String { isEmpty ? "an empty order" : map(\.summary).joined(separator: ", ") }

  /// The operations as a numbered list, one per line, each with its response.
  var numberedLines: [String] {
    enumerated().map { offset, operation in
      let number = String(repeating: " ", count: offset < 9 ? 1 : 0) + "\(offset + 1)"
      let response = operation.response.map { " → \(Trace.describe($0))" } ?? " (no response)"
      return
        " \(number). client \(operation.client): \(operation.operation.command.text)\(response)"
        .escapingControlCharacters
    }
  }
}
