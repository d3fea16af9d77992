internal import Lab

extension Chapter {
  static let consistency = Chapter(
    6, "06-Consistency", "Consistency",
    [
      Step("6.1", "Before", ["isBefore"]),
      Step("6.2", "An order that explains", ["explains"]),
      Step("6.3", "Linearizable", ["linearization", "order"]),
      Step("6.4", "The first impossible answer", ["firstImpossible"]),
      Step("6.5", "Sequential", ["sequentialOrder"]),
      Step("6.6", "Four promises to one client", ["keeps", "behind", "source"]),
      Step("6.7", "Causes before effects", ["isCausal"]),
      Step("6.8", "Five stores", ["strongestModel"]),
      Step("6.9", "Key by key", ["linearizationByKey"], isExtra: true),
    ],
    simulation: .init(.clients, "clients of one store, and what your judge says of their answers"),
    play: [
      .init("simulate 6", "your judge at work"),
      .init("explore 6 --model sequential", "what a model allows, and the next one does not"),
    ])
}
