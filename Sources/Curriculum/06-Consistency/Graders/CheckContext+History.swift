internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Tracing

extension CheckContext {
  /// A finding with the history that shows it.
  func violation(
    _ happened: String, _ history: [ClientOperation], actual: String, expected: String
  ) -> RuleViolation {
    // The last ones, where there are many: what came before them is much the same.
    let more = history.count > 12 ? [Fact("before that", "\(history.count - 12) others")] : []
    let facts = more + Timeline(history.suffix(12)).facts
    return violation(happened, facts + [Fact("it said", actual)], reference: expected)
  }
}

extension ClientOperation {
  /// "client 1's put x 1".
  var summary: String { "client \(client)'s \(operation.command.text)" }
}

extension [ClientOperation] {
  /// An order, in words.
  var summary: String { isEmpty ? "nothing" : map(\.summary).joined(separator: ", ") }
}
