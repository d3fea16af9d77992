internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 7.5: a client that numbers its commands, so that servers know them again.
extension ClientsChecks {
  @Checks static var sequenceNumberChecks: [Check] {
    Checks.defaults(calling: "call(operation)", section: section(of: "7.5"))

    Check("7.5.registers", "A client registers once, and gives that number with each command.") {
      runs in
      try runs.runOnce { simulation in
        let scene = makeHarness(simulation) { _, _ in .applied(.done) }
        for number in 1...3 {
          let said = await scene.outcome { await $0.call(put(number)) }
          try runs.expect(
            said == .some(.done),
            "The servers answer each request at once.",
            [
              Fact("it asked", scene.servers.requestSummary),
              Fact("it returned", said.resultDescription),
            ],
            reference: "done")
        }
        let registrations = scene.servers.received.count { $0.request == .register }
        let clients = Set(scene.servers.commands.map(\.client))
        try runs.expect(
          registrations == 1 && clients == [5],
          "Three operations were called, one after another.",
          [Fact("it asked", scene.servers.requestSummary)],
          reference: "register, and then three commands of client 5")
      }
      try runs.runOnce { simulation in
        let scene = ClientHarness<State>(simulation) { _, _ in nil }
        let said = await scene.outcome { await $0.call(put(1)) }
        try runs.expect(
          said == .some(nil) && scene.servers.commands.isEmpty,
          "No server answered, so the client has no number.",
          [
            Fact("it asked", scene.servers.requestSummary),
            Fact("it returned", said.resultDescription),
          ],
          reference: "nil, and no command")
      }
    }

    Check(
      "7.5.same-number", "A new operation gets a new number. One that is sent again keeps it."
    ) { runs in
      try runs.runOnce { simulation in
        let scene = makeHarness(simulation, attempts: 3) { _, _ in nil }
        for number in 1...3 { _ = await scene.outcome { await $0.call(put(number)) } }
        let commands = scene.servers.commands
        try runs.expect(
          Set(commands.map(\.id)).count == 3 && Set(commands).count == 3,
          "With attempts = 3, no server answered three operations, one after another.",
          [Fact("it asked", scene.servers.requestSummary)],
          reference: "one number for each operation")
      }
    }

    // Kills: one command for two calls that ask for the same.
    Check("7.5.its-own", "Several calls may be under way. Each gets its own answer.") { runs in
      let swap = KeyValue.Operation.compareAndSet(key: "x", expected: nil, value: "1")
      for operation in [.get(key: "x"), swap] {
        try runs.runSeeds(10) { simulation in
          // The answers differ, so that it shows for which command each was.
          let scene = makeHarness(simulation) { command, _ in
            simulation.randomInt(below: 3) == 0 ? nil : .applied(.value(command.id))
          }
          // Otherwise the five register while the others do.
          if simulation.randomInt(below: 2) == 0 { _ = await scene.client.call(put(1)) }
          let answers = TaskResults<KeyValue.Answer?>()
          await runConcurrently(5) { number in
            { answers[number] = await scene.client.call(operation) }
          }
          try runs.expect(
            Set(answers.inOrder.compactMap(\.self)).count == 5,
            "“\(operation.command.text)” was called five times at once. Each command got an "
              + "answer of its own.",
            [
              Fact("it asked", scene.servers.requestSummary),
              Fact(
                "they returned",
                answers.inOrder.map { $0?.shortDescription ?? "nil" }.commaSeparated),
            ], reference: "five numbers, and five answers")
        }
      }
    }

    Check(
      "7.5.awaited", "`firstAwaited` is never above the number of a call that is under way."
    ) { runs in
      try runs.runOnce { simulation in
        // The first two are never answered.
        let scene = makeHarness(simulation) { command, _ in
          ["k1", "k2"].contains(command.operation.key) ? nil : .applied(.done)
        }
        _ = await scene.client.call(put(9))
        for number in 1...2 { simulation.spawn { _ = await scene.client.call(put(number)) } }
        await scene.wait(atMost: .milliseconds(10))
        for number in 10...300 { _ = await scene.client.call(put(number)) }
        // Long enough for the client to send the first two again.
        await scene.wait(atMost: .milliseconds(250))
        guard let problem = scene.servers.firstAwaitedProblem else { return }
        throw runs.violation(problem.happened, problem.facts, reference: problem.right)
      }
    }

    Check(
      "7.5.moves-on", "What has ended is no longer awaited, whether it was answered or given up."
    ) { runs in
      for isAnswered in [true, false] {
        try runs.runOnce { simulation in
          let scene = makeHarness(simulation, attempts: 3) { command, _ in
            isAnswered || command.operation == put(4) ? .applied(.done) : nil
          }
          for number in 1...4 { _ = await scene.outcome { await $0.call(put(number)) } }
          guard let last = scene.servers.commands.last, last.firstAwaited < last.number else {
            return
          }
          throw runs.violation(
            "Three calls had " + (isAnswered ? "their answers" : "given up")
              + ", and a fourth one came.",
            [Fact("its number", "\(last.number)"), Fact("firstAwaited", "\(last.firstAwaited)")],
            reference: "\(last.number)")
        }
      }
      try runs.runOnce { simulation in
        let scene = makeHarness(simulation) { command, before in
          before.contains { $0.command?.operation == command.operation } ? .applied(.done) : nil
        }
        for number in 1...30 {
          simulation.spawn { _ = await scene.client.call(put(number)) }
          await scene.wait(atMost: .milliseconds(60))
        }
        guard let last = scene.servers.commands.last(where: { $0.operation == put(30) }),
          last.firstAwaited < last.number - 10
        else { return }
        throw runs.violation(
          "Thirty calls came. Each began before the last one had its answer, and ended soon.",
          [Fact("its number", "\(last.number)"), Fact("firstAwaited", "\(last.firstAwaited)")],
          reference: "a number of the last calls")
      }
    }

    Check(
      "7.5.expired",
      "“Expired” says nothing about earlier attempts: the outcome is unknown. Register again for "
        + "the next command."
    ) { runs in
      try runs.runOnce { simulation in
        // The second attempt comes too late.
        let scene = makeHarness(simulation) { command, before in
          guard command.client == 5 else { return .applied(.done) }
          return before.contains { $0.command != nil } ? .applied(.expired) : nil
        }
        let said = await scene.outcome { await $0.call(put(1)) }
        let names = Set(scene.servers.commands.map(\.id))
        try runs.expect(
          said == .some(nil) && names.count == 1,
          "The first attempt got no answer, and the second one “expired”.",
          [
            Fact("it asked", scene.servers.requestSummary),
            Fact("it returned", said.resultDescription),
          ],
          reference: "nil, and no other number for this operation")
        let next = await scene.outcome { await $0.call(put(2)) }
        try runs.expect(
          next == .some(.done),
          "The servers had forgotten the client, and it had another operation.",
          [
            Fact("it asked", scene.servers.requestSummary),
            Fact("it returned", next.resultDescription),
          ],
          reference: "done, after it registered again")
      }
    }

    Check(
      "7.5.in-trouble",
      "All this holds as well while servers are down or forget clients, and some callers go away. "
        + "Then the next call has its answer."
    ) { runs in
      try runs.runSeeds(40) { simulation in
        guard let problem = await ClientStressRun<State>(simulation).problem else { return }
        var finding = runs.violation(
          "Many calls came, some of them at the same time. " + problem.happened, problem.facts,
          reference: problem.right)
        let shown = Set(problem.commands.map { ClientRequest.command($0).command.text })
        finding.trace = simulation.trace.filter { event in
          shown.contains { event.text.hasSuffix(": \($0)") }
        }
        throw finding
      }
    }
  }

  private static func put(_ number: Int) -> KeyValue.Operation {
    .put(key: "k\(number)", value: "\(number)")
  }

  /// Servers that register clients from number 5 on, and answer commands as `script` says.
  private static func makeHarness(
    _ simulation: Simulation, attempts: Int = 30,
    _ script:
      @escaping @Sendable (NumberedCommand, _ before: [ScriptedServers.ReceivedRequest])
      -> Contracts.Outcome?
  ) -> ClientHarness<State> {
    ClientHarness(simulation, attempts: attempts) { asked, before in
      switch asked.request {
      case .register: before.nextRegistration
      case .command(let command): script(command, before)
      }
    }
  }
}

extension ScriptedServers.ReceivedRequest {
  var command: NumberedCommand? {
    if case .command(let command) = request { command } else { nil }
  }
}

extension ScriptedServers {
  /// The commands that it was asked for, again and again.
  var commands: [NumberedCommand] { received.compactMap(\.command) }

  /// The requests in words, the last ones where there are many.
  var requestSummary: String {
    let told = received.map { asked in
      asked.command.map { "\($0.id) \($0.operation.command.text)" } ?? "register"
    }
    return (told.count > 8 ? "…, " : "") + Array(told.suffix(8)).commaSeparated
  }
}

extension [ScriptedServers.ReceivedRequest] {
  /// What the next client hears that registers: the first one gets number 5.
  var nextRegistration: Contracts.Outcome {
    .applied(.registered(5 + count { $0.request == .register }))
  }
}

extension [String] {
  /// "a, b, c".
  var commaSeparated: String { isEmpty ? "nothing" : joined(separator: ", ") }
}
