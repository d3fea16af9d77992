internal import Grading

extension Chapter {
  static let counter = Chapter(
    2, "02-Counter", "Counter",
    [
      Step("2.1", "Predict", ["finalValues", "losingSchedule"]),
      Step("2.2", "No suspension inside", ["increment(pausing:)"]),
      Step("2.3", "Reentrancy", ["increment(upTo:asking:)"]),
      Step("2.4", "A lock that suspends", ["acquire", "release", "leaveQueue"]),
      Step("2.5", "Tickets for threads", ["nextTicket"]),
      Step("2.6", "A transfer", ["transfer"]),
      Step("2.7", "A counter per peer", ["tick", "receive", "exchange"]),
      Step("2.8", "Amdahl again", ["add"]),
    ],
    simulation: .init(
      .servers, "your servers of chapter 2, over a network that loses and repeats"),
    suggestions: [
      .init("explore 2.2", "your counter under every schedule"),
      .init("simulate 2", "your servers"),
    ])
}
