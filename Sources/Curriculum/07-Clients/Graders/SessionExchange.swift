internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// A request that the learner's state machine applied, and its response.
struct SessionExchange {
  /// The request's position in the log.
  let number: Int
  let request: ClientRequest
  let response: KeyValue.Response
  let remark: String
  /// The client that this registration should have evicted.
  let evictedID: Int?
  let showsCutoff: Bool

  var fact: Fact {
    let eviction = evictedID.map { ", which should evict client \($0)" } ?? ""
    return Fact(
      "request \(number)", "\(requestText)\(remark) → \(response.shortDescription)\(eviction)")
  }

  private var requestText: String {
    guard let command else { return "register" }
    if showsCutoff { return command.text }
    return "client \(command.clientID), command \(command.sequenceNumber): "
      + command.operation.command.text
  }

  fileprivate var command: SessionCommand? {
    if case .command(let command) = request { command } else { nil }
  }

  fileprivate var clientID: Int? {
    if case .registered(let id) = response { id } else { command?.clientID }
  }
}

extension [SessionExchange] {
  /// The last exchange, after the latest ones with the same command, client, or key.
  var relatedToLast: [SessionExchange] {
    guard let last, let id = last.clientID else { return suffix(1) }
    let sameClient = filter { $0.clientID == id || $0.evictedID == id }
    let copies = sameClient.filter { $0.command?.sequenceNumber == last.command?.sequenceNumber }
    let writes = filter { exchange in
      if case .get = exchange.command?.operation { return false }
      return exchange.command?.operation.key == last.command?.operation.key
    }
    let related = [copies.prefix(1), sameClient.suffix(3), writes.suffix(5)]
    let numbers = Set(related.joined().map(\.number))
    return filter { numbers.contains($0.number) || $0.evictedID == id }
  }
}
