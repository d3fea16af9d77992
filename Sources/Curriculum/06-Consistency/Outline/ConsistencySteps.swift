internal import Grading

extension Chapter {
  static let consistency = Chapter(
    6, "06-Consistency", "Consistency",
    [
      Step("6.1", "Real-time order", ["isBefore"]),
      Step("6.2", "Validating an order", ["explains"]),
      Step("6.3", "Linearizability", ["linearization", "order"]),
      Step("6.4", "Finding the first violation", ["firstImpossible"]),
      Step("6.5", "Sequential consistency", ["sequentialOrder"]),
      Step("6.6", "Session guarantees", ["keeps", "behind", "source"]),
      Step("6.7", "Causal consistency", ["isCausal"]),
      Step("6.8", "Classifying five stores", ["strongestModel"]),
      Step("6.9", "Checking keys separately", ["linearizationByKey"], isOptional: true),
    ],
    simulation: .init(.clients, "clients of one store, and what your judge says of their answers"),
    suggestions: [
      .init("simulate 6", "your judge at work"),
      .init("explore 6 --model sequential", "what a model allows, and the next one does not"),
    ])
}
