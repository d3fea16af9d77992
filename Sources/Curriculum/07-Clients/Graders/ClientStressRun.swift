internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// Many calls of a client, some of them at the same time. Some callers go away. At first no server
/// is up; then requests get lost, and some clients are forgotten; in the end all is well.
struct ClientStressRun<State: ClientsChapter>: Sendable {
  private static var callCount: Int { 60 }

  private let harness: ClientHarness<State>
  /// What each call returned, by its number.
  private let results = TaskResults<KeyValue.Answer?>()
  /// What the servers said to each call, if that is an answer.
  private let responses = TaskResults<KeyValue.Answer>()

  /// A call that has not returned after a minute.
  private var stuckCall: Int?

  init(_ simulation: Simulation) async {
    let isWell = TaskResults<Bool>()
    let (forgets, isRush) = (
      simulation.randomInt(below: 2) == 0, simulation.randomInt(below: 4) == 0
    )
    harness = ClientHarness(simulation, attempts: 4) { [responses] asked, before in
      let isLost = asked.time < .seconds(1) || simulation.randomInt(below: 3) > 0
      if isLost, isWell[1] == nil { return nil }
      guard let command = asked.command else { return before.nextRegistration }
      if forgets, isWell[1] == nil, command.client % 2 == 1 { return .applied(.expired) }
      let answer: KeyValue.Answer =
        switch command.operation {
        case .put: .done
        case .get: .value(command.id)
        case .delete: .deleted(true)
        case .compareAndSet: .swapped(true)
        }
      responses[Self.number(of: command.operation)] = answer
      return .applied(answer)
    }
    for number in 1...Self.callCount {
      let task = simulation.spawn { [harness, results] in
        results[number] = await harness.client.call(Self.operation(number))
      }
      if !isRush, simulation.randomInt(below: 2) == 0 {
        await harness.wait(atMost: .milliseconds(simulation.randomInt(below: 150)))
      }
      if Self.isCancelled(number) { task.cancel() }
    }
    await harness.wait(atMost: .seconds(60)) { results.inOrder.count == Self.callCount }
    stuckCall = (1...Self.callCount).first { results[$0] == nil }
    isWell[1] = true
    // The first one may hear that its client is forgotten.
    for number in 1...2 {
      results[Self.callCount + number] = await harness.outcome {
        await $0.call(Self.operation(Self.callCount + number))
      }
    }
  }

  private static func isCancelled(_ number: Int) -> Bool { number % 3 == 0 }

  /// Each has a key of its own.
  private static func operation(_ number: Int) -> KeyValue.Operation {
    let key = "k\(number)"
    return switch number % 4 {
    case 0: .get(key: key)
    case 1: .put(key: key, value: "1")
    case 2: .compareAndSet(key: key, expected: nil, value: "1")
    default: .delete(key: key)
    }
  }

  private static func number(of operation: KeyValue.Operation) -> Int {
    Int(operation.key.dropFirst()) ?? 0
  }
}

// MARK: - What may be wrong

extension ClientStressRun {
  typealias Problem = ScriptedServers.Problem

  var problem: Problem? {
    numberingProblem ?? responseProblem ?? harness.servers.firstAwaitedProblem ?? completionProblem
  }

  /// Kills: a number for two operations; an operation that is sent with another number.
  private var numberingProblem: Problem? {
    let commands = harness.servers.commands
    for number in 1...Self.callCount {
      let operation = Self.operation(number)
      let names = Set(commands.filter { $0.operation == operation }.map(\.id))
      let named = Set(commands.filter { names.contains($0.id) }.map(\.operation.command.text))
      guard names.count > 1 || named.count > 1 else { continue }
      return (
        names.count > 1
          ? "One operation was sent with \(names.count) numbers."
          : "One number was given to \(named.count) operations.",
        [
          Fact("operations", named.sorted().commaSeparated),
          Fact("client/number", names.sorted().commaSeparated),
        ],
        "a number for each operation, and no other", commands.filter { names.contains($0.id) }
      )
    }
    return nil
  }

  /// Kills: a call that returns an answer though no server gave one.
  private var responseProblem: Problem? {
    for number in 1...Self.callCount where !Self.isCancelled(number) {
      guard let answer = results[number], answer != responses[number] else { continue }
      return (
        "One of them returned what no server had answered.",
        [Fact(Self.operation(number).command.text, answer?.shortDescription ?? "nil")],
        responses[number]?.shortDescription ?? "nil",
        harness.servers.commands.filter { $0.operation == Self.operation(number) }
      )
    }
    return nil
  }

  /// Kills: calls that wait for a registration that has failed; a number that is awaited for ever.
  private var completionProblem: Problem? {
    if let number = stuckCall {
      return (
        "Servers were down for a second.",
        [Fact(Self.operation(number).command.text, "has not returned after a minute")], "an end",
        harness.servers.commands.filter { $0.operation == Self.operation(number) }
      )
    }
    let last = Self.callCount + 2
    guard results[last] ?? nil != nil, let command = harness.servers.commands.last else {
      return (
        "Then all was well, and two more came.", [Fact("the second returned", "nil")], "an answer",
        []
      )
    }
    guard command.firstAwaited < command.number else { return nil }
    return (
      "All of them had ended, and one more came.",
      [Fact("its number", "\(command.number)"), Fact("firstAwaited", "\(command.firstAwaited)")],
      "\(command.number)", [command]
    )
  }
}

extension ScriptedServers {
  /// With the commands that show it; none where the end of the run does.
  typealias Problem = (
    happened: String, facts: [Fact], right: String, commands: [NumberedCommand]
  )

  /// A `firstAwaited` above a number that the client still sends later.
  var firstAwaitedProblem: Problem? {
    // From the last command to the first, the smallest number that each client still sends.
    var least: [Int: Int] = [:]
    var wrong: (command: NumberedCommand, number: Int)?
    for command in commands.reversed() {
      let number = min(command.number, least[command.client] ?? .max)
      least[command.client] = number
      if command.firstAwaited > number { wrong = (command, number) }
    }
    guard let (command, number) = wrong else { return nil }
    return (
      "Number \(number) of client \(command.client) had no answer yet. Then a command said that "
        + "the client does not await it any more.",
      [
        Fact("the command", ClientRequest.command(command).command.text),
        Fact("firstAwaited", "\(command.firstAwaited)"),
      ], "at most \(number)",
      commands.filter { $0 == command || $0.client == command.client && $0.number == number }
    )
  }
}
