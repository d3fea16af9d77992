internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 7.1 and 7.2: a state machine that carries out each command at most once.
extension ClientsChecks {
  typealias Machine = State.Machine

  // MARK: - 7.1

  @Checks static var deduplicationChecks: [Check] {
    let call = "apply(command)"
    machineCheck("7.1.new-number", "Every client gets a number of its own.", calling: "register()")
    {
      var machine = Machine(most: 10)
      let answers = (1...4).map { _ in machine.apply(.register) }
      if Set(answers).count == 4 { return }
      throw $0.violation(
        "Four clients registered.",
        [Fact("they got", answers.map(\.shortDescription).commaSeparated)],
        reference: "four different numbers")
    }

    logCheck(
      "7.1.applies", "A new command is carried out, and its client gets the store's answer.",
      calling: call, workload: SessionWorkload(hasDuplicates: false))
    logCheck(
      "7.1.once", "A command that comes again changes nothing, and gets the answer of before.",
      calling: call, workload: SessionWorkload())
    logCheck(
      "7.1.any-order", "A client may have several commands under way. They come in any order.",
      calling: call, workload: SessionWorkload(maxInFlight: 3))

    machineCheck(
      "7.1.strangers", "The command of an unknown client is not carried out.", calling: call
    ) {
      var machine = Machine(most: 10)
      guard case .registered(let client) = machine.apply(.register) else { return }
      let strange = NumberedCommand(
        client: client + 1, number: 1, firstAwaited: 1, .put(key: "x", value: "1"))
      let said = machine.apply(strange)
      let found = machine.apply(
        NumberedCommand(client: client, number: 1, firstAwaited: 1, .get(key: "x")))
      let facts = [Fact("this came", strange.summary)]
      guard found == .value(nil) else {
        throw $0.violation(
          "Client \(client) registered, and client \(client + 1) did not.",
          facts + [Fact("then x had", found.shortDescription)], reference: "no value")
      }
      if said == .expired { return }
      throw $0.violation(
        "Client \(client) registered, and client \(client + 1) did not.",
        facts + [Fact("it said", said.shortDescription)],
        reference: KeyValue.Answer.expired.shortDescription)
    }
  }

  // MARK: - 7.2

  @Checks static var responseDiscardChecks: [Check] {
    let call = "forgetAnswers(of: client, before: number)"
    logCheck(
      "7.2.awaited", "What a client still awaits is kept, and so are other clients' answers.",
      calling: call, workload: SessionWorkload(maxInFlight: 3, acknowledgesResponses: true),
      hasLateDuplicates: false)
    logCheck(
      "7.2.late",
      "A command whose answer is forgotten may come once more. It is not carried out again.",
      calling: "apply(command)",
      workload: SessionWorkload(maxInFlight: 2, acknowledgesResponses: true),
      hasLateDuplicates: true)
    machineCheck(
      "7.2.long", "An answer is kept until its client has it, whatever others ask meanwhile.",
      calling: call
    ) { try verifyLog(SessionWorkload.longAwaited, $0, asRequests: true) }

    memoryCheck(
      "7.2.memory", "Answers that their client has are not kept.", calling: call
    ) { machine, count in
      guard case .registered(let client) = machine.apply(.register) else { return }
      // Three are under way at a time, and then the client has all three answers, or gives up the
      // first, which has never arrived.
      for number in 1...count where number % 3 != 1 || number < 10 {
        _ = machine.apply(
          .command(
            NumberedCommand(
              client: client, number: number, firstAwaited: number - (number - 1) % 3,
              .put(key: "x", value: "\(number)"))))
      }
    }
  }

  /// Both machines get the same requests, one of them many more. A right one may tidy up now and
  /// then, so it may hold some hundred values.
  static func memoryCheck(
    _ id: String, _ sentence: String, calling call: String,
    _ use: @escaping @Sendable (inout Machine, Int) -> Void
  ) -> Check {
    machineCheck(id, sentence, calling: call) { runs in
      let sizes = [20, 2_000].map { count in
        var machine = Machine(most: 4)
        use(&machine, count)
        return contents(of: machine).split(separator: ",").count
      }
      try runs.expect(
        sizes[1] < sizes[0] + 1_000,
        "After 2,000 requests your AtMostOnce held more than after 20.",
        [Fact("values in it", "\(sizes[0]), and then \(sizes[1])")],
        reference: "about as many as before")
    }
  }

  /// All values that something holds. It is the same for equal dictionaries, whatever their order.
  static func contents(of value: Any) -> String {
    let mirror = Mirror(reflecting: value)
    let parts = mirror.children.map { contents(of: $0.value) }
    if parts.isEmpty { return "\(value)" }
    return
      (mirror.displayStyle == .dictionary || mirror.displayStyle == .set ? parts.sorted() : parts)
      .joined(separator: ",")
  }

  // MARK: - Logs

  /// Has a machine carry out many logs, and compares its answers.
  ///
  /// - Parameter isLate: nil where no client says which answers it has. Otherwise, whether commands
  ///   come again whose answers are forgotten.
  private static func logCheck(
    _ id: String, _ sentence: String, calling call: String, workload clients: SessionWorkload,
    hasLateDuplicates: Bool? = nil
  ) -> Check {
    machineCheck(id, sentence, calling: call) { runs in
      for log in clients.logs where hasLateDuplicates.map({ $0 == log.hasLateDuplicate }) ?? true {
        try verifyLog(log, runs, asRequests: hasLateDuplicates != nil)
        // Each log is a job of its own: all together may take longer than one job may.
        await Task.yield()
      }
    }
  }

  /// At the end each client gets x, so that a change shows that no answer has shown.
  private static func verifyLog(
    _ log: [NumberedCommand], _ runs: CheckContext, asRequests: Bool
  ) throws {
    let clients = max(2, log.map(\.client).max() ?? 0)
    var machine = Machine(most: max(20, clients))
    var names: [Int: Int] = [:]
    for client in 1...clients {
      if case .registered(let name) = machine.apply(.register) { names[client] = name }
    }
    // A stranger's command does no harm.
    if asRequests, let command = log.first {
      let strange = NumberedCommand(client: .min, number: 1, firstAwaited: 2, command.operation)
      _ = machine.apply(.command(strange))
    }
    var (store, answers, first) = (KeyValue.Store(), [String: KeyValue.Answer](), [Int: Int]())
    let last = NumberedCommand(
      client: 1, number: (log.map(\.number).max() ?? 0) + 1, firstAwaited: 1, .get(key: "x"))
    var facts: [Fact] = []
    var isLate = false
    for command in log + [last] {
      first[command.client] = max(first[command.client] ?? 1, command.firstAwaited)
      let isForgotten = command.number < first[command.client] ?? 1
      let before = answers[command.id]
      let right = before ?? store.apply(command.operation)
      answers[command.id] = right
      let own = NumberedCommand(
        client: names[command.client] ?? 0, number: command.number,
        firstAwaited: command.firstAwaited, command.operation)
      let request = ClientRequest.command(own)
      let said = asRequests ? machine.apply(request) : machine.apply(own)
      let told = asRequests ? request.command.text : command.summary
      // There is no client that hears it.
      if isForgotten {
        facts.append(Fact(told, "again, and the client awaits it no more"))
        isLate = true
        continue
      }
      // A get changes nothing, so it may also be carried out again.
      let isFresh = command.isGet && said == store.apply(command.operation)
      if said == right || isFresh {
        facts.append(Fact(told, said.shortDescription + (before == nil ? "" : ", again")))
        continue
      }
      throw runs.violation(
        before != nil
          ? "This was in the log. Its last command had come before."
          : isLate
            ? "A command came again when its answer was forgotten, and was carried out again."
            : "This was in the log, and the last answer is wrong.",
        facts.suffix(12) + [Fact(told, said.shortDescription)], reference: right.shortDescription)
    }
  }

  /// A check without time and chance.
  static func machineCheck(
    _ id: String, _ sentence: String, calling call: String,
    _ body: @escaping @Sendable (CheckContext) async throws -> Void
  ) -> Check {
    Check(id, sentence, section: section(of: id), calling: call) { runs in
      try runs.runOnce { _ in try await body(runs) }
    }
  }

  static func section(of id: String) -> String { "§8, chapter 7, step \(id.prefix(3))" }
}

extension [NumberedCommand] {
  /// Whether a command comes again after its client has said that it has the answer.
  fileprivate var hasLateDuplicate: Bool {
    var first: [Int: Int] = [:]
    return contains { command in
      let isLate = command.number < first[command.client] ?? 1
      first[command.client] = Swift.max(first[command.client] ?? 1, command.firstAwaited)
      return isLate
    }
  }
}
