internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab

extension CheckRuns {
  /// A finding with the history that shows it.
  func broken(
    _ happened: String, _ history: [ClientOperation], said: String, right: String
  ) -> Finding {
    // The last ones, where there are many: what came before them is much the same.
    let more = history.count > 12 ? [Fact("before that", "\(history.count - 12) others")] : []
    let facts = more + Timeline(history.suffix(12)).facts
    return broken(happened, facts + [Fact("it said", said)], reference: right)
  }
}

extension ClientOperation {
  /// "client 1's put x 1".
  var told: String { "client \(client)'s \(operation.command.text)" }
}

extension [ClientOperation] {
  /// An order, in words.
  var told: String { isEmpty ? "nothing" : map(\.told).joined(separator: ", ") }
}
