internal import Contracts
internal import Lab
internal import Raft
internal import RaftLab
internal import Simulator

/// Many calls of a client, some of them at the same time. Some callers go away. At first no server
/// is up; then requests get lost, and some clients are forgotten; in the end all is well.
struct TroubledCalls<State: ClientsChapter>: Sendable {
  private static var count: Int { 60 }

  private let scene: ClientScene<State>
  /// What each call returned, by its number.
  private let returned = Answers<KeyValue.Answer?>()
  /// What the servers said to each call, if that is an answer.
  private let said = Answers<KeyValue.Answer>()

  /// A call that has not returned after a minute.
  private var endless: Int?

  init(_ simulation: Simulation) async {
    let isWell = Answers<Bool>()
    let (forgets, isRush) = (simulation.chance(2) == 0, simulation.chance(4) == 0)
    scene = ClientScene(simulation, attempts: 4) { [said] asked, before in
      let isLost = asked.time < .seconds(1) || simulation.chance(3) > 0
      if isLost, isWell[1] == nil { return nil }
      guard let command = asked.command else { return before.registration }
      if forgets, isWell[1] == nil, command.client % 2 == 1 { return .applied(.expired) }
      let answer: KeyValue.Answer =
        switch command.operation {
        case .put: .done
        case .get: .value(command.name)
        case .delete: .deleted(true)
        case .compareAndSet: .swapped(true)
        }
      said[Self.number(of: command.operation)] = answer
      return .applied(answer)
    }
    for number in 1...Self.count {
      let task = simulation.spawn { [scene, returned] in
        returned[number] = await scene.client.call(Self.operation(number))
      }
      if !isRush, simulation.chance(2) == 0 {
        await scene.wait(atMost: .milliseconds(simulation.chance(150)))
      }
      if Self.isCancelled(number) { task.cancel() }
    }
    await scene.wait(atMost: .seconds(60)) { returned.inOrder.count == Self.count }
    endless = (1...Self.count).first { returned[$0] == nil }
    isWell[1] = true
    // The first one may hear that its client is forgotten.
    for number in 1...2 {
      returned[Self.count + number] = await scene.outcome {
        await $0.call(Self.operation(Self.count + number))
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

extension TroubledCalls {
  typealias Problem = ScriptedServers.Problem

  var problem: Problem? { numbers ?? answers ?? scene.servers.awaited ?? end }

  /// Kills: a number for two operations; an operation that is sent with another number.
  private var numbers: Problem? {
    let commands = scene.servers.commands
    for number in 1...Self.count {
      let operation = Self.operation(number)
      let names = Set(commands.filter { $0.operation == operation }.map(\.name))
      let named = Set(commands.filter { names.contains($0.name) }.map(\.operation.command.text))
      guard names.count > 1 || named.count > 1 else { continue }
      return (
        names.count > 1
          ? "One operation was sent with \(names.count) numbers."
          : "One number was given to \(named.count) operations.",
        [
          Fact("operations", named.sorted().told),
          Fact("client/number", names.sorted().told),
        ],
        "a number for each operation, and no other", commands.filter { names.contains($0.name) }
      )
    }
    return nil
  }

  /// Kills: a call that returns an answer though no server gave one.
  private var answers: Problem? {
    for number in 1...Self.count where !Self.isCancelled(number) {
      guard let answer = returned[number], answer != said[number] else { continue }
      return (
        "One of them returned what no server had answered.",
        [Fact(Self.operation(number).command.text, answer?.told ?? "nil")],
        said[number]?.told ?? "nil",
        scene.servers.commands.filter { $0.operation == Self.operation(number) }
      )
    }
    return nil
  }

  /// Kills: calls that wait for a registration that has failed; a number that is awaited for ever.
  private var end: Problem? {
    if let number = endless {
      return (
        "Servers were down for a second.",
        [Fact(Self.operation(number).command.text, "has not returned after a minute")], "an end",
        scene.servers.commands.filter { $0.operation == Self.operation(number) }
      )
    }
    let last = Self.count + 2
    guard returned[last] ?? nil != nil, let command = scene.servers.commands.last else {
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
  var awaited: Problem? {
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
