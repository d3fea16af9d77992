internal import Contracts
internal import Lab
internal import RaftLab
internal import Simulator

/// 7.3: a state machine that remembers so many clients and no more.
extension ClientsChecks {
  @Checks static var forgettingClients: [Check] {
    let call = "forgetClient()"
    clients(
      "7.3.new-number", "No client gets the number of another one, also not of a forgotten one.",
      calling: "register()"
    ) { $0.visits.allSatisfy { $0 == nil } }

    clients(
      "7.3.least-recent",
      "The client goes whose last request is the longest ago, be it to register or a command.",
      calling: call
    ) { !$0.hasReturned }

    clients(
      "7.3.expired", "A client that was forgotten is not a new one: it has to register again.",
      calling: call
    ) { $0.hasReturned }

    rule(
      "7.3.same", "Every server comes to the same state, since it has the same log.",
      calling: call
    ) { runs in
      let states = (1...2).map { _ in
        var machine = Machine(most: 3)
        for _ in 1...5 {
          guard case .registered(let client) = machine.apply(.register) else { continue }
          _ = machine.apply(.command(.next(of: client, 1, isOdd: false)))
        }
        return contents(of: machine)
      }
      try runs.expect(
        states[0] == states[1],
        "Two servers had the same log.",
        [Fact("one holds", states[0]), Fact("the other holds", states[1])], reference: "the same")
    }

    memory("7.3.memory", "Forgotten clients leave nothing behind.", calling: call) {
      machine, count in
      for _ in 1...count {
        guard case .registered(let client) = machine.apply(.register) else { return }
        for number in 1...2 {
          let put = KeyValue.Operation.put(key: "x", value: "1")
          _ = machine.apply(
            .command(
              NumberedCommand(client: client, number: number, firstAwaited: number, put)))
        }
      }
    }
  }

  private static func clients(
    _ id: String, _ sentence: String, calling call: String,
    _ isWanted: @escaping @Sendable (Visits) -> Bool
  ) -> Check {
    rule(id, sentence, calling: call) { runs in
      for visits in Visits.all where isWanted(visits) {
        for isOdd in [false, true] { try judge(visits, isOdd: isOdd, runs) }
        try judge(visits, isOdd: false, repeats: true, runs)
      }
    }
  }

  /// - Parameters:
  ///   - isOdd: whether clients begin with a get, and send two commands at a time.
  ///   - repeats: whether each of them sends its first command again and again.
  private static func judge(
    _ visits: Visits, isOdd: Bool, repeats: Bool = false, _ runs: CheckRuns
  ) throws {
    var machine = Machine(most: visits.room)
    var names: [Int] = []
    var numbers: [Int: Int] = [:]
    var facts = [Fact("room for", visits.room == 1 ? "1 client" : "\(visits.room) clients")]
    for (visit, isKnown) in zip(visits.visits, visits.remembered()) {
      guard let visit else {
        let said = machine.apply(.register)
        guard case .registered(let name) = said, !names.contains(name) else {
          throw runs.broken(
            "A new client registered.", facts + [Fact("it said", said.told)],
            reference: "a number that no client has had")
        }
        names.append(name)
        facts.append(Fact("a new client", said.told))
        continue
      }
      numbers[visit] = repeats ? 1 : numbers[visit, default: 0] + 1
      let command = NumberedCommand.next(
        of: names[visit], numbers[visit] ?? 0, isOdd: isOdd)
      let said = machine.apply(.command(command))
      let right = !isKnown ? KeyValue.Answer.expired : command.isGet ? .value(nil) : .swapped(true)
      let fact = Fact("client \(names[visit])", said.told)
      try runs.expect(
        said == right,
        isKnown
          ? "Client \(names[visit]) has been forgotten, and another one should have been."
            + (repeats ? " A command that comes again is a request, too." : "")
          : "Client \(names[visit]) should have been forgotten by then.",
        facts.prefix(1) + facts.dropFirst().suffix(12) + [fact], reference: right.told)
      facts.append(fact)
    }
  }
}

/// What clients do, one after another: nil for a new client, or the client that has a new
/// command. The first client is 0.
private struct Visits {
  var room: Int
  var visits: [Int?]
  /// Whether a client comes that is forgotten.
  var hasReturned = false

  static let all =
    short + [
      Visits(room: 20, visits: Array(repeating: nil, count: 21) + (1...20).map(\.self)),
      Visits(room: 3, visits: [nil, nil, nil] + Array(repeating: 2, count: 2_000) + [nil, 1]),
    ]

  /// Every order of up to six visits.
  private static let short: [Visits] = (1...3).flatMap { room in
    var found = [Visits(room: room, visits: [nil])]
    var offset = 0
    while offset < found.count, found[offset].visits.count < 6 {
      let visits = found[offset].visits
      for next in [nil] + (0..<visits.count { $0 == nil }).map({ $0 }) as [Int?] {
        found.append(Visits(room: room, visits: visits + [next]))
      }
      offset += 1
    }
    return found.map { visits in
      var visits = visits
      visits.hasReturned = visits.remembered().contains(false)
      return visits
    }
  }

  /// For each visit, whether the client is known by then.
  func remembered() -> [Bool] {
    var known: [Int] = []
    var clients = 0
    return visits.map { visit in
      if let visit, !known.contains(visit) { return false }
      let client = visit ?? clients
      if visit == nil {
        clients += 1
        if known.count == room { known.removeFirst() }
      }
      known.removeAll { $0 == client }
      known.append(client)
      return true
    }
  }
}

extension NumberedCommand {
  /// A client's next command: it puts a key that no other command puts.
  ///
  /// - Parameter isOdd: whether the first one is a get; and, of two, the one with the higher number
  ///   comes first.
  fileprivate static func next(of client: Int, _ count: Int, isOdd: Bool) -> NumberedCommand {
    let key = "\(client).\(count)"
    let first = isOdd ? count - (count + 1) % 2 : count
    return NumberedCommand(
      client: client, number: isOdd ? 2 * first + 1 - count : count, firstAwaited: first,
      isOdd && count == 1
        ? .get(key: key) : .compareAndSet(key: key, expected: nil, value: "1"))
  }
}
