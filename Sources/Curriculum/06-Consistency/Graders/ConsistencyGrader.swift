package import Contracts
package import Lab
internal import Platform
internal import RaftLab

extension ConsistencyChapter {
  package static var grader: any ChapterGrader.Type { ConsistencyChecks<Self>.self }
}

extension ConsistencyChecks: ChapterGrader {
  /// Clients of one store, and what the learner's judge says of their answers. With even seeds
  /// some answers are old.
  static func simulate(_ options: RunOptions) throws -> ShownRun? {
    let seed = options.number("seed", or: UInt64(1))
    let busy = BusyClients(
      clients: 3, keys: 2, operations: 10, unanswered: 5, old: seed % 2 == 0 ? 50 : 0)
    let history = busy.history(seed: seed)
    return .history(
      ["\(busy.clients) clients of one store, seed \(seed):", ""]
        + (try judge(history, width: options.width) ?? [])
        + ["", "Other clients: swift run workbook simulate 6 --seed \(seed &+ 1)"],
      history.forJudge)
  }

  /// Judges ten histories of so many operations, by ten clients on five keys; says how many
  /// milliseconds one takes.
  static func pace(_ options: RunOptions) throws -> ShownRun? {
    let busy = BusyClients(
      clients: 10, keys: 5, operations: options.number("operations", or: 1_000), unanswered: 0)
    let histories = (1...10).map { busy.history(seed: $0).forJudge }
    let start = MonotonicClock.nanoseconds
    for history in histories {
      guard try State(steps: steps).linearizationByKey(of: history) != nil else { return nil }
    }
    return .lines(["\(Double(MonotonicClock.nanoseconds - start) / 1e6 / Double(histories.count))"])
  }

  /// The history, or the end of it that matters, and what the learner's judge says.
  static func judge(_ clients: ClientHistory, width: Int) throws -> [String]? {
    let history = clients.forJudge
    let judge = State(steps: steps)
    let most = 24
    var shown = history
    var impossible: ClientOperation?
    let sentence: String
    do {
      impossible = try judge.firstImpossible(in: history)
      if let impossible {
        shown = Truth.known(of: history, at: impossible.returned)
        sentence =
          "cannot be true. Up to then there was an order, and no order explains the answer to "
          + "\(impossible.told)."
      } else {
        let order = try judge.linearization(of: history) ?? []
        sentence =
          "can be true. "
          + (order.count > most
            ? "It found an order of all \(order.count) operations."
            : "This order explains it: \(order.told).")
      }
    } catch is Undecided {
      sentence = "may be true or not: it gave up after \(steps) steps."
    }
    let earlier = shown.count - most
    return (earlier > 0 ? ["… \(earlier) earlier operations"] : [])
      + Timeline(shown.suffix(most), impossible: impossible).lines + [""]
      + Style(width: width, isColoured: false)
      .wrapped("Your judge says that this \(sentence)", indent: 0)
  }

  /// A history that a model allows, and the next stronger one does not.
  static func explore(_ options: RunOptions) throws -> ShownRun? {
    let seed = options.number("seed", or: 1)
    guard let name = options["model"],
      let model = ConsistencyModel.allCases.first(where: { "\($0)" == name })
    else { return nil }
    let examples = model.examples
    guard !examples.isEmpty else { return nil }
    let history = examples[(max(seed, 1) - 1) % examples.count]
    let style = Style(width: options.width, isColoured: false)
    return .lines(
      Timeline(history).lines + [""]
        + model.reasons(for: history).flatMap { style.wrapped($0, indent: 0) }
        + ["", "Another one: swift run workbook explore 6 --model \(name) --seed \(seed + 1)"])
  }
}
