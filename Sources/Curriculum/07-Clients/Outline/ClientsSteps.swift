internal import Grading

extension Chapter {
  static let clients = Chapter(
    7, "07-Clients", "Clients",
    [
      Step("7.1", "Deduplicating commands", ["apply(_: SessionCommand)", "register"]),
      Step("7.2", "Discarding responses", ["discardResponses", "apply(_: SessionCommand)"]),
      Step("7.3", "Evicting sessions", ["evictSession", "register", "apply(_: SessionCommand)"]),
      Step("7.4", "Retrying", ["sendWithRetries"]), Step("7.5", "Sequence numbers", ["execute"]),
      Step("7.6", "The cluster", []),
    ],
    alternatives: .stateMachine,
    stepAlternatives: ["7.4": .client, "7.5": .client, "7.6": .client],
    features: [.cluster, .keyValueStore, .sessions],
    simulation: .init(
      .clusters(ClientsScenario.allCases.map { .init($0.rawValue, servers: $0.clusterSizes) }),
      "your chapter 7 clients, and servers that apply each command at most once"),
    suggestions: [
      .init("simulate 7 --faults lost-response", "replay the opening story with your code")
    ])
}

extension Alternatives {
  private static let determinism: String =
    "The state machine must be deterministic, but this call gives each server a different value."

  fileprivate static let stateMachine = Alternatives(time: determinism, randomness: determinism)
  fileprivate static let client = Alternatives(
    time: "A client waits only by calling network.backOff().", randomness: determinism,
    sleep: "try await network.backOff()")
}
