package import Contracts
package import Grading
internal import Platform
internal import RaftTesting
internal import Tracing

extension ConsistencyChapter {
  package static var grader: any ChapterGrader.Type { ConsistencyChecks<Self>.self }
}

extension ConsistencyChecks: ChapterGrader {
  /// Clients of one store, and what the learner's judge says of their answers. With even seeds
  /// some answers are old.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number("seed", default: UInt64(1))
    let busy = HistoryGenerator(
      clientCount: 3, keyCount: 2, operationCount: 10, unansweredPercent: 5,
      stalePercent: seed % 2 == 0 ? 50 : 0)
    let history = busy.history(seed: seed)
    return .history(
      ["\(busy.clientCount) clients of one store, seed \(seed):", ""]
        + (try checkLinearizability(history, width: options.width) ?? [])
        + ["", "Other clients: swift run workbook simulate 6 --seed \(seed &+ 1)"],
      history.normalized)
  }

  /// Judges ten histories of so many operations, by ten clients on five keys; says how many
  /// milliseconds one takes.
  static func benchmark(_ options: RunOptions) throws -> RunOutput? {
    let busy = HistoryGenerator(
      clientCount: 10, keyCount: 5, operationCount: options.number("operations", default: 1_000),
      unansweredPercent: 0)
    let histories = (1...10).map { busy.history(seed: $0).normalized }
    let start = MonotonicClock.nanoseconds
    for history in histories {
      guard try State(steps: maxSteps).linearizationByKey(of: history) != nil else { return nil }
    }
    return .lines(["\(Double(MonotonicClock.nanoseconds - start) / 1e6 / Double(histories.count))"])
  }

  /// The history, or the end of it that matters, and what the learner's judge says.
  static func checkLinearizability(_ clients: ClientHistory, width: Int) throws -> [String]? {
    let history = clients.normalized
    let judge = State(steps: maxSteps)
    let most = 24
    var shown = history
    var impossible: ClientOperation?
    let sentence: String
    do {
      impossible = try judge.firstImpossible(in: history)
      if let impossible {
        shown = ConsistencyOracle.prefix(of: history, at: impossible.returned)
        sentence =
          "cannot be true. Up to then there was an order, and no order explains the answer to "
          + "\(impossible.summary)."
      } else {
        let order = try judge.linearization(of: history) ?? []
        sentence =
          "can be true. "
          + (order.count > most
            ? "It found an order of all \(order.count) operations."
            : "This order explains it: \(order.summary).")
      }
    } catch is Undecided {
      sentence = "may be true or not: it gave up after \(maxSteps) steps."
    }
    let earlier = shown.count - most
    return (earlier > 0 ? ["… \(earlier) earlier operations"] : [])
      + Timeline(shown.suffix(most), impossible: impossible).lines + [""]
      + TextStyle(width: width, usesColor: false)
      .wrapped("Your judge says that this \(sentence)", indent: 0)
  }

  /// A history that a model allows, and the next stronger one does not.
  static func explore(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number("seed", default: 1)
    guard let name = options["model"],
      let model = ConsistencyModel.allCases.first(where: { "\($0)" == name })
    else { return nil }
    let examples = model.examples
    guard !examples.isEmpty else { return nil }
    let history = examples[(max(seed, 1) - 1) % examples.count]
    let style = TextStyle(width: options.width, usesColor: false)
    return .lines(
      Timeline(history).lines + [""]
        + model.explanation(of: history).flatMap { style.wrapped($0, indent: 0) }
        + ["", "Another one: swift run workbook explore 6 --model \(name) --seed \(seed + 1)"])
  }
}
