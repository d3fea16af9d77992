internal import Grading

/// What must hold after every event in a history of step 2.7.
enum PeerCounterProperties {
  static let section: String = "chapter 2, A counter per peer"
  /// The full name of the reply handler, which shares its base name with the request handler.
  static let replyHandler: String = "receive(_: Count.Reply, from: ServerID)"
  static let requestHandler: String = "receive(request)"

  static let tick = RandomHistory.Property(
    "tick() returns the highest known count plus one.", section: section, ids: ["2.7.tick"],
    in: "tick")

  static let receive = RandomHistory.Property(
    "A message updates only its sender's count. A reply carries the server's own count, which "
      + "changes only in tick().", section: section, ids: ["2.7.receive"])

  static let monotonic = RandomHistory.Property(
    "A late or duplicate message never lowers a count.", section: section, ids: ["2.7.monotonic"])

  static let sends = RandomHistory.Property(
    "An exchange ticks, sends one request to each peer, and awaits replies.", section: section,
    ids: ["2.7.sends"], in: "exchange")

  static let concurrent = RandomHistory.Property(
    "Each reply is handled when it arrives, even if another peer is slow.", section: section,
    ids: ["2.7.concurrent"], in: "exchange")

  static let ownCount = RandomHistory.Property(
    "Each exchange immediately sends the count that its own call to tick() returned.",
    section: section, ids: ["2.7.own-count"], in: "exchange")

  static let lost = RandomHistory.Property(
    "A lost message isn't retried, and doesn't affect any other. Every reply that does arrive is "
      + "recorded before exchange() returns.", section: section, ids: ["2.7.lost"], in: "exchange")

  static let neverDecreases = RandomHistory.Property(
    "A server's count for a peer never decreases and never exceeds the peer's own count. "
      + "After a round without faults, the two are equal.", section: section, ids: ["2.7.cluster"],
    in: "exchange")

  static let returns = RandomHistory.Property(
    "An exchange returns once each of its requests has succeeded or failed.", section: section,
    in: "exchange")

  static let ofHandlers: [RandomHistory.Property] = [tick, receive, monotonic]
  static let ofExchanges: [RandomHistory.Property] = [
    sends, concurrent, ownCount, lost, neverDecreases,
  ]
}
