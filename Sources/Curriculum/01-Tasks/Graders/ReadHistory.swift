internal import Contracts
internal import Grading
internal import Platform
internal import Simulator

/// The methods that read files, in steps 1.1 to 1.4.
enum ReadMethod: String, Sendable {
  case readSequentially, readConcurrently, readAll, load
}

/// A random series of calls to one method that reads files. Some of the calls overlap.
struct ReadHistory<State: TasksContract> {
  private static var shortNames: [String] { ["a", "b", "c", "d", "empty", "copy"] }

  private let history: RandomHistory
  private let method: ReadMethod
  private let property: RandomHistory.Property
  private let env: TasksEnvironment
  private let state: State
  private var durations: [String: Duration] = [:]
  private var missing: [String] = []

  static func check(_ method: ReadMethod, step: StepID, section: String) -> Check {
    let statement =
      "The same rules hold in any series of calls, including those with repeated names, empty "
      + "files, and many files."
    let property = RandomHistory.Property(statement, section: section)
    return .randomHistories(
      step: step, statement, call: "\(method.rawValue)(…)", count: 30, length: 6
    ) { history in
      var reads = ReadHistory(history, method: method, property: property)
      for var rng in history.events { try await reads.playEvent(&rng) }
    }
  }

  private init(_ history: RandomHistory, method: ReadMethod, property: RandomHistory.Property) {
    self.history = history
    self.method = method
    self.property = property
    var rng: SeededGenerator = history.setup
    for name in Self.shortNames {
      durations[name] = .seconds(rng.pick(0, 1, 1, 2, 3, 3_600))
      if rng.oneIn(5) { missing.append(name) }
    }
    env = TasksEnvironment(history.simulation, durations: durations, missing: Set(missing))
    state = env.makeState(State.self)
  }

  private mutating func playEvent(_ rng: inout SeededGenerator) async throws {
    if rng.oneIn(4), let name = missing.popLast() {
      history.record("file \"\(name)\" is created")
      env.createFile(name)
    }
    let calls: [[String]] = randomCalls(&rng)
    guard !calls.isEmpty else { return }
    history.record(describe(calls: calls))
    let start: Duration = env.now
    let earlierReadCount: Int = env.reads.count
    let tasks = calls.map { [env, state, method] names in
      Task { await env.outcome { try await Self.call(method, on: state, names) } }
    }
    for (names, task) in zip(calls, tasks) {
      let outcome: CallOutcome<[String]> = await task.value
      try verifyResult(outcome, of: names)
      try verifyDuration(outcome.time - start, of: names)
    }
    try history.expect(
      env.readsInFlight.isEmpty, property, "A read outlived its call.",
      expected: "no reads in flight", actual: "still reading \(abbreviated(env.readsInFlight))")
    guard method == .readSequentially, calls.count == 1 else { return }
    // A name that appears twice may be read once or twice.
    let end: Int = calls[0].firstIndex(where: missing.contains).map { $0 + 1 } ?? calls[0].count
    try history.expect(
      property, "The call didn't read its files in order, up to the first missing one.",
      equal: ComparedValue(
        "reads", expected: Array(calls[0][..<end]).unique,
        actual: env.reads.dropFirst(earlierReadCount).map(\.name).unique, describe: abbreviated))
  }

  /// Returns the arguments of the calls to start at the same moment.
  private func randomCalls(_ rng: inout SeededGenerator) -> [[String]] {
    switch method {
    case .load: randomNames(&rng).map { [$0] }
    case .readConcurrently:
      (1...rng.pick(1, 1, 2)).map { _ in (1...3).map { _ in rng.pick(from: Self.shortNames) } }
    case .readSequentially, .readAll: (1...rng.pick(1, 1, 2)).map { _ in randomNames(&rng) }
    }
  }

  private func randomNames(_ rng: inout SeededGenerator) -> [String] {
    let names: [String] = (0..<rng.int(in: 0...5)).map { _ in rng.pick(from: Self.shortNames) }
    guard rng.oneIn(10) else { return names }
    if rng.oneIn(3) { return Array(repeating: rng.pick(from: Self.shortNames), count: 12) }
    return (1...rng.pick(12, 12, 130)).map { "\($0)" } + names
  }

  private static func call(_ method: ReadMethod, on state: State, _ names: [String]) async throws
    -> [String]
  {
    switch method {
    case .readSequentially: try await state.readSequentially(names)
    case .readConcurrently: try await state.readConcurrently(names[0], names[1], names[2])
    case .readAll: try await state.readAll(names)
    case .load: [try await state.load(names[0])]
    }
  }
}

// MARK: - Comparing with the model

extension ReadHistory {
  private func duration(of name: String) -> Duration { durations[name] ?? .seconds(1) }

  /// Returns the missing files whose error the call may throw.
  private func possibleFailures(among names: [String]) -> [String] {
    let failures: [String] = names.filter(missing.contains)
    switch method {
    case .readSequentially: return Array(failures.prefix(1))
    case .readConcurrently, .load: return failures
    case .readAll:
      let earliest: Duration? = failures.map(duration).min()
      return failures.filter { duration(of: $0) == earliest }
    }
  }

  private func verifyResult(_ outcome: CallOutcome<[String]>, of names: [String]) throws {
    let errors: [WorkbookError] = possibleFailures(among: names).map(WorkbookError.noSuchFile)
    let result: [String]? = try? outcome.result.get()
    func actual() -> String { result.map { "returns \(describe(values: $0))" } ?? outcome.summary }
    if let expected = errors.first {
      return try history.expect(
        errors.contains { $0 == outcome.error as? WorkbookError }, property,
        "A file is missing, but \(describe(call: names)) didn't throw the right error.",
        facts(names), expected: "throws \(expected)", actual: actual())
    }
    let expected: [String] = names.map(
      method == .load ? TasksEnvironment.diskContents : TasksEnvironment.fileContents)
    func summary() -> String { "\(describe(call: names)) didn't return the right contents." }
    if let result, result.count == expected.count, result.count > 6 {
      guard let index = result.indices.first(where: { result[$0] != expected[$0] }) else { return }
      return try history.expect(
        property, summary(),
        equal: ComparedValue(
          "element \(index) is", expected: expected[index], actual: result[index]
        ) { "\"\($0)\"" })
    }
    try history.expect(
      result == expected, property, summary(), facts(names),
      expected: "returns \(describe(values: expected))", actual: actual())
  }

  private func verifyDuration(_ elapsed: Duration, of names: [String]) throws {
    let failure: String? = possibleFailures(among: names).first
    // Step 1.2 doesn't say how soon an error has to propagate.
    if method == .readSequentially || method == .readConcurrently && failure != nil { return }
    let expected: Duration = failure.map(duration) ?? names.map(duration).max() ?? .zero
    try history.expect(
      property,
      "\(describe(call: names)) didn't end as soon as its outcome was known.",
      facts(names),
      equal: ComparedValue(
        "takes", expected: expected, actual: elapsed, describe: ResultFormatter.describe))
  }

  private func facts(_ names: [String]) -> [Fact] {
    names.unique.filter(Self.shortNames.contains).map { name in
      let verb: String = missing.contains(name) ? "fails after" : "takes"
      return Fact("file \"\(name)\"", "\(verb) \(ResultFormatter.describe(duration(of: name)))")
    }
  }

  private func describe(calls: [[String]]) -> String {
    if calls.count > 6 {
      return "a concurrent load for each of \(abbreviated(calls.map { $0[0] }))"
    }
    let list: String = calls.map(describe(call:)).joined(separator: " and ")
    return calls.count > 1 ? "\(list), concurrently" : list
  }

  private func describe(call names: [String]) -> String {
    let isArray: Bool = method == .readSequentially || method == .readAll
    let array: String = abbreviated(names)
    return "\(method.rawValue)(\(isArray ? array : String(array.dropFirst().dropLast())))"
  }

  private func describe(values: [String]) -> String {
    method == .load ? "\"\(values[0])\"" : abbreviated(values)
  }

  private func abbreviated(_ values: [String]) -> String {
    guard values.count > 6 else { return "\(values)" }
    return "[\"\(values[0])\", \"\(values[1])\", and \(values.count - 2) more]"
  }
}
