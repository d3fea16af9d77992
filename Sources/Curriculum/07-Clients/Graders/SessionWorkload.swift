internal import Contracts
internal import Raft
internal import Simulator

/// Clients that number their commands as they should, and a log in which these stand: some of them
/// twice, and some not in their order.
struct SessionWorkload {
  /// How many commands of a client are under way at most.
  var maxInFlight = 1
  /// Whether a command may come again.
  var hasDuplicates = true
  /// Whether the clients say which answers they have.
  var acknowledgesResponses = false

  /// Logs of two to ten commands, the shortest first. Every second one is of client 1 alone, the
  /// others are of clients 1 and 2.
  var logs: [[NumberedCommand]] {
    (0..<3_000).map { seed in
      var chance = SeededGenerator(seed: UInt64(seed))
      return log(length: 2 + seed * 9 / 3_000, of: 1 + seed % 2, using: &chance)
    } + (maxInFlight > 1 ? longLogs : [])
  }

  /// Two hundred clients that await all their answers. In the end each asks for its first command
  /// again, and more than a thousand others have come since.
  static var longAwaited: [NumberedCommand] {
    (Array(1...6) + [1]).flatMap { number in
      (1...200).map { client in
        NumberedCommand(
          client: client, number: number, firstAwaited: 1,
          .compareAndSet(key: "\(client)/\(number)", expected: nil, value: "1"))
      }
    }
  }

  /// Many clients, and many commands under way. Numbers have to rise, and need not do so by one.
  private var longLogs: [[NumberedCommand]] {
    (0..<60).map { seed in
      var chance = SeededGenerator(seed: UInt64(seed))
      return log(length: 200, of: 12, steps: [1, 10, 100, 1_000], using: &chance)
    }
  }

  private func log(
    length: Int, of clients: Int, steps: [Int] = [1], using chance: inout SeededGenerator
  ) -> [NumberedCommand] {
    let atOnce = steps.count > 1 ? maxInFlight * 10 : maxInFlight
    var log: [NumberedCommand] = []
    var sent: [Int: [NumberedCommand]] = [:]
    var answered: Set<String> = []
    while log.count < length {
      let client = chance.pick(from: clients) + 1
      let own = sent[client, default: []]
      let awaited = own.filter { !answered.contains($0.id) }
      if awaited.count < atOnce, chance.pick(from: 2) == 0 || own.isEmpty {
        let number = (own.last?.number ?? 0) + steps[chance.pick(from: steps.count)]
        let first = acknowledgesResponses ? awaited.first?.number ?? number : 1
        let next = NumberedCommand(
          client: client, number: number, firstAwaited: first,
          operation(value: "\(client)/\(number)", using: &chance))
        sent[client, default: []].append(next)
        continue
      }
      var next = own[chance.pick(from: own.count)]
      guard hasDuplicates || !log.contains(next) else { continue }
      // When it asks again, it may await less than before.
      if acknowledgesResponses, awaited.contains(next), chance.pick(from: 2) == 0 {
        next = NumberedCommand(
          client: client, number: next.number, firstAwaited: awaited[0].number, next.operation)
      }
      log.append(next)
      // The client may have heard the answer, or not.
      if !hasDuplicates || chance.pick(from: 2) == 0 { answered.insert(next.id) }
    }
    return log
  }

  private func operation(
    value: String, using chance: inout SeededGenerator
  ) -> KeyValue.Operation {
    switch chance.pick(from: 4) {
    case 0: .put(key: "x", value: value)
    case 1: .get(key: "x")
    case 2: .delete(key: "x")
    default: .compareAndSet(key: "x", expected: nil, value: value)
    }
  }
}

extension NumberedCommand {
  /// By which servers know it again: "3/8" for client 3, number 8.
  var id: String { "\(client)/\(number)" }

  var isGet: Bool { if case .get = operation { true } else { false } }

  /// "client 1, number 2: get x".
  var summary: String { "client \(client), number \(number): \(operation.command.text)" }
}
