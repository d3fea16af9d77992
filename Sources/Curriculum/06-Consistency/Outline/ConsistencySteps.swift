internal import Grading

extension Chapter {
  static let consistency = Chapter(
    6, "06-Consistency", "Consistency",
    [
      Step("6.1", "Real-time order", ["precedes"]),
      Step("6.2", "Validating an order", ["explains"]),
      Step("6.3", "Linearizability", ["linearization", "order"]),
      Step("6.4", "Finding the first violation", ["firstViolation"]),
      Step("6.5", "Sequential consistency", ["sequentialOrder"]),
      Step("6.6", "Session guarantees", ["satisfies", "writerSession", "observedPutIndex"]),
      Step("6.7", "Causal consistency", ["isCausallyConsistent"]),
      Step("6.8", "Classifying five stores", ["strongestModel"]),
      Step("6.9", "Checking keys separately", ["linearizationByKey"], isOptional: true),
    ],
    alternatives: Alternatives(
      time: "This chapter doesn't need a clock. Each operation records when it happened."),
    simulation: .init(.clients, "a history of client operations, verified by your checker"),
    suggestions: [
      .init("simulate 6", "watch your linearizability checker at work"),
      .init("explore 6 --model sequential", "see what one model allows and a stronger one forbids"),
    ])
}
