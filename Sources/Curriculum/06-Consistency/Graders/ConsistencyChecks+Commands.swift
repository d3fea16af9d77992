package import Contracts
package import Grading
internal import Linearizability
internal import Platform
internal import RaftTesting
internal import Tracing

extension ConsistencyContract {
  package static var grader: any ChapterGrader.Type { ConsistencyChecks<Self>.self }
}

extension ConsistencyChecks: SimulationProvider, ExplorationProvider, BenchmarkProvider,
  HistoryChecker
{
  /// Runs the learner's checker on a random history. An even seed adds stale responses.
  static func simulate(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number(.seed, default: UInt64(1))
    let generator = HistoryGenerator(
      clientCount: 3, keyCount: 2, operationCount: 10, unansweredPercent: 5,
      stalePercent: seed % 2 == 0 ? 50 : 0)
    let history = generator.history(seed: seed)
    let next: [String] = options.style.lines(
      "Try another history", command: "simulate 6 --seed \(seed &+ 1)")
    return .history(
      ["A history of clients using one store (seed \(seed)):", ""]
        + (try checkLinearizability(history, width: options.width))
        + [""] + next,
      history.normalized)
  }

  /// Reports the mean time in milliseconds to check a history with ten clients and five keys.
  static func benchmark(_ options: RunOptions) throws -> RunOutput? {
    let generator = HistoryGenerator(
      clientCount: 10, keyCount: 5, operationCount: options.number(.operations, default: 1_000),
      unansweredPercent: 0)
    let histories = (1...10).map { generator.history(seed: $0).normalized }
    let start = MonotonicClock.nanoseconds
    for history in histories {
      guard try State(searchBudget: maxSteps).linearizationByKey(of: history) != nil else {
        return nil
      }
    }
    return .lines(["\(Double(MonotonicClock.nanoseconds - start) / 1e6 / Double(histories.count))"])
  }

  /// Returns a timeline that ends at the first violation, if any, and the checker's verdict.
  static func checkLinearizability(_ clientHistory: ClientHistory, width: Int) throws -> [String] {
    let history = clientHistory.normalized
    let checker = State(searchBudget: maxSteps)
    let maxCount = 24
    var shownOperations = history
    var impossible: ClientOperation?
    var orderLines: [String] = []
    let verdict: String
    do {
      impossible = try checker.firstViolation(in: history)
      if let impossible {
        shownOperations = ConsistencyOracle.prefix(of: history, asOf: impossible.returnTime)
        verdict =
          "Your checker says this history isn't linearizable. The first response that no "
          + "order explains belongs to \(impossible.summary)."
      } else {
        let order = try checker.linearization(of: history) ?? []
        if order.count <= maxCount { orderLines = order.numberedLines }
        verdict =
          "Your checker says this history is linearizable. "
          + (order.count > maxCount
            ? "It found a valid order for all \(order.count) operations."
            : order.isEmpty ? "It has no operations to order." : "This order explains it:")
      }
    } catch is BudgetExceeded {
      verdict = "Your checker gave up after \(maxSteps) steps, so this history is undecided."
    }
    let omittedCount = shownOperations.count - maxCount
    return (omittedCount > 0 ? ["… \(omittedCount) earlier operations"] : [])
      + Timeline(shownOperations.suffix(maxCount), impossible: impossible).lines + [""]
      + TextStyle(width: width, usesColor: false).wrapped(verdict, indent: 0) + orderLines
  }

  /// Shows a history that a model allows but the next stronger model doesn't.
  static func explore(_ options: RunOptions) throws -> RunOutput? {
    let seed = options.number(.seed, default: UInt64(1))
    guard let name = options[.model],
      let model = ConsistencyModel.allCases.first(where: { "\($0)" == name })
    else { return nil }
    let examples = model.examples
    guard !examples.isEmpty else { return nil }
    let history = examples[Int((max(seed, 1) - 1) % UInt64(examples.count))]
    var style = TextStyle(width: options.width, usesColor: false)
    style.program = options.style.program
    let next: WorkbookCommand = "explore 6 --model \(name) --seed \(seed &+ 1)"
    return .lines(
      Timeline(history).lines + [""]
        + model.explanation(of: history, style: style)
        + [""] + style.lines("Try another history", command: next))
  }
}
