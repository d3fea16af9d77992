internal import Contracts
internal import Grading
internal import RaftTesting
internal import Simulator

/// 7.3: a state machine that remembers so many clients and no more.
extension ClientsChecks {
  @Checks static var evictionChecks: [Check] {
    let call = "forgetClient()"
    evictionCheck(
      "7.3.new-number", "No client gets the number of another one, also not of a forgotten one.",
      calling: "register()"
    ) { $0.accesses.allSatisfy { $0 == nil } }

    evictionCheck(
      "7.3.least-recent",
      "The client goes whose last request is the longest ago, be it to register or a command.",
      calling: call
    ) { !$0.hasEvictedAccess }

    evictionCheck(
      "7.3.expired", "A client that was forgotten is not a new one: it has to register again.",
      calling: call
    ) { $0.hasEvictedAccess }

    machineCheck(
      "7.3.same", "Every server comes to the same state, since it has the same log.",
      calling: call
    ) { runs in
      let states = (1...2).map { _ in
        var machine = Machine(most: 3)
        for _ in 1...5 {
          guard case .registered(let client) = machine.apply(.register) else { continue }
          _ = machine.apply(.command(.next(of: client, 1, isReordered: false)))
        }
        return contents(of: machine)
      }
      try runs.expect(
        states[0] == states[1],
        "Two servers had the same log.",
        [Fact("one holds", states[0]), Fact("the other holds", states[1])], reference: "the same")
    }

    memoryCheck("7.3.memory", "Forgotten clients leave nothing behind.", calling: call) {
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

  private static func evictionCheck(
    _ id: String, _ sentence: String, calling call: String,
    _ isWanted: @escaping @Sendable (AccessPattern) -> Bool
  ) -> Check {
    machineCheck(id, sentence, calling: call) { runs in
      for visits in AccessPattern.all where isWanted(visits) {
        for isOdd in [false, true] { try verifyEviction(visits, isReordered: isOdd, runs) }
        try verifyEviction(visits, isReordered: false, repeats: true, runs)
      }
    }
  }

  /// - Parameters:
  ///   - isOdd: whether clients begin with a get, and send two commands at a time.
  ///   - repeats: whether each of them sends its first command again and again.
  private static func verifyEviction(
    _ visits: AccessPattern, isReordered: Bool, repeats: Bool = false, _ runs: CheckContext
  ) throws {
    var machine = Machine(most: visits.capacity)
    var names: [Int] = []
    var numbers: [Int: Int] = [:]
    var facts = [Fact("room for", visits.capacity == 1 ? "1 client" : "\(visits.capacity) clients")]
    for (visit, isKnown) in zip(visits.accesses, visits.liveSessionFlags()) {
      guard let visit else {
        let said = machine.apply(.register)
        guard case .registered(let name) = said, !names.contains(name) else {
          throw runs.violation(
            "A new client registered.", facts + [Fact("it said", said.shortDescription)],
            reference: "a number that no client has had")
        }
        names.append(name)
        facts.append(Fact("a new client", said.shortDescription))
        continue
      }
      numbers[visit] = repeats ? 1 : numbers[visit, default: 0] + 1
      let command = NumberedCommand.next(
        of: names[visit], numbers[visit] ?? 0, isReordered: isReordered)
      let said = machine.apply(.command(command))
      let right = !isKnown ? KeyValue.Answer.expired : command.isGet ? .value(nil) : .swapped(true)
      let fact = Fact("client \(names[visit])", said.shortDescription)
      try runs.expect(
        said == right,
        isKnown
          ? "Client \(names[visit]) has been forgotten, and another one should have been."
            + (repeats ? " A command that comes again is a request, too." : "")
          : "Client \(names[visit]) should have been forgotten by then.",
        facts.prefix(1) + facts.dropFirst().suffix(12) + [fact], reference: right.shortDescription)
      facts.append(fact)
    }
  }
}

/// What clients do, one after another: nil for a new client, or the client that has a new
/// command. The first client is 0.
private struct AccessPattern {
  var capacity: Int
  var accesses: [Int?]
  /// Whether a client comes that is forgotten.
  var hasEvictedAccess = false

  static let all =
    short + [
      AccessPattern(
        capacity: 20, accesses: Array(repeating: nil, count: 21) + (1...20).map(\.self)),
      AccessPattern(
        capacity: 3, accesses: [nil, nil, nil] + Array(repeating: 2, count: 2_000) + [nil, 1]),
    ]

  /// Every order of up to six visits.
  private static let short: [AccessPattern] = (1...3).flatMap { room in
    var found = [AccessPattern(capacity: room, accesses: [nil])]
    var offset = 0
    while offset < found.count, found[offset].accesses.count < 6 {
      let visits = found[offset].accesses
      for next in [nil] + (0..<visits.count { $0 == nil }).map({ $0 }) as [Int?] {
        found.append(AccessPattern(capacity: room, accesses: visits + [next]))
      }
      offset += 1
    }
    return found.map { visits in
      var visits = visits
      visits.hasEvictedAccess = visits.liveSessionFlags().contains(false)
      return visits
    }
  }

  /// For each visit, whether the client is known by then.
  func liveSessionFlags() -> [Bool] {
    var known: [Int] = []
    var clients = 0
    return accesses.map { visit in
      if let visit, !known.contains(visit) { return false }
      let client = visit ?? clients
      if visit == nil {
        clients += 1
        if known.count == capacity { known.removeFirst() }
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
  fileprivate static func next(of client: Int, _ count: Int, isReordered: Bool) -> NumberedCommand {
    let key = "\(client).\(count)"
    let first = isReordered ? count - (count + 1) % 2 : count
    return NumberedCommand(
      client: client, number: isReordered ? 2 * first + 1 - count : count, firstAwaited: first,
      isReordered && count == 1
        ? .get(key: key) : .compareAndSet(key: key, expected: nil, value: "1"))
  }
}
