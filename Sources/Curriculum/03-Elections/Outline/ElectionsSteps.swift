internal import Grading

extension Chapter {
  static let elections = Chapter(
    3, "03-Elections", "Elections",
    [
      Step("3.1", "Adopting a higher term", ["observe"]),
      Step("3.2", "Granting votes", ["receive(_: RequestVote)"]),
      Step("3.3", "Receiving heartbeats", ["receive(_: AppendEntries)"]),
      Step("3.4", "Starting an election", ["becomeCandidate", "becomeLeader"]),
      Step(
        "3.5", "Counting votes",
        [
          "receive(_: RequestVote.Reply, from: ServerID, to: RequestVote)",
          "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)",
        ]),
      Step("3.6", "Requesting votes", ["electionTimeoutElapsed"]),
      Step("3.7", "Sending heartbeats", ["heartbeatIntervalElapsed"]),
      Step("3.8", "The cluster", []),
    ],
    alternatives: .server,
    features: [.cluster, .learnerImplementsServer],
    simulation: .init(
      .clusters(ElectionScenario.allCases.map { .init($0.rawValue, servers: $0.clusterSizes) }),
      "your chapter 3 cluster, showing each election, vote, and leader"),
    suggestions: [
      .init("simulate 3 --servers 5 --faults random", "run your cluster under random faults")
    ])
}

extension Alternatives {
  static let server = Alternatives(
    time: "A server keeps time only by restarting its injected timers, so it doesn't need a clock.")
}
