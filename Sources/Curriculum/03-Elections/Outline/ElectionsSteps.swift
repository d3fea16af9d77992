internal import Lab

extension Chapter {
  static let elections = Chapter(
    3, "03-Elections", "Elections",
    [
      Step("3.1", "A later term", ["observe"]),
      Step("3.2", "Voting", ["receive(_: RequestVote)"]),
      Step("3.3", "Heartbeats received", ["receive(_: AppendEntries)"]),
      Step("3.4", "Standing for election", ["becomeCandidate", "becomeLeader"]),
      Step(
        "3.5", "Counting votes",
        [
          "receive(_: RequestVote.Reply, from: ServerID, to: RequestVote)",
          "receive(_: AppendEntries.Reply, from: ServerID, to: AppendEntries)",
        ]),
      Step("3.6", "Asking for votes", ["electionTimeoutElapsed"]),
      Step("3.7", "Sending heartbeats", ["heartbeatIntervalElapsed"]),
      Step("3.8", "The cluster", []),
    ],
    simulation: .init(
      .clusters(ElectionScenario.allCases.map { .init($0.rawValue, servers: $0.sizes) }),
      "your cluster of chapter 3: who stood, who voted for whom, who led"),
    play: [.init("simulate 3 --servers 5 --faults random", "your cluster in bad weather")])
}
