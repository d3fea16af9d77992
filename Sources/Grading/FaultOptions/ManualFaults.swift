public import Raft

/// What a person does by hand to a simulated cluster, and when, in milliseconds of virtual time:
/// "179.5 kill 3; 400 restart 3; 500 cut 1,2; 550 slow 3 100; 600 heal; 700 put colour blue".
///
/// Up to the first of them, the run is the one that its seed gives.
public struct ManualFaults: Hashable, Sendable, CustomStringConvertible {
  /// One of them: the word that a person types, and whom it strikes.
  public enum Action: Hashable, Sendable {
    case kill(ServerID)
    case restart(ServerID)
    case pause(ServerID)
    case resume(ServerID)
    /// These servers reach each other, and no others.
    case partition([ServerID], from: [ServerID])
    case slow(ServerID, by: Duration)
    case elect(ServerID)
    case heal
    case put(key: String, value: String)
  }

  public struct ScheduledAction: Hashable, Sendable {
    public let time: Duration
    public let action: Action
  }

  public let description: String
  public let entries: [ScheduledAction]

  /// How it is written, in a sentence.
  public static let usage =
    "What is done by hand reads like \"179.5 kill 3; 400 restart 3; 500 cut 1,2; 550 slow 3 100; "
    + "600 elect 3; 700 heal\": milliseconds up to 20000, and what happens then."

  private static let maxCount = 100
  /// The latest time for a fault. Each fault makes the run longer, and it has to end somewhere.
  private static let maxTime = Duration.seconds(20)
  /// How slow a server can be made, in milliseconds; as slow as a real one.
  private static let maxDelay = 10_000

  /// Nil where something cannot be understood, or is about a server that there is not.
  ///
  /// - Parameter count: how many servers there are.
  public init?(_ text: String, servers count: Int) {
    var entries: [ScheduledAction] = []
    for line in text.split(separator: ";") {
      let words = line.split(separator: " ").map(String.init)
      guard words.count > 1, let time = Self.parseTime(words[0]), time <= Self.maxTime,
        let deeds = Self.parseActions(words[1], Array(words.dropFirst(2)), servers: count)
      else { return nil }
      entries += deeds.map { ScheduledAction(time: time, action: $0) }
    }
    // The command that plays it again has this text between single quotes.
    let isPlain = text.unicodeScalars.allSatisfy { $0 != "'" && $0.value >= 0x20 }
    guard !entries.isEmpty, entries.count <= Self.maxCount, isPlain else { return nil }
    self.entries = entries
    description = text
  }

  /// Whole milliseconds, and behind a point up to six digits of their parts.
  private static func parseTime(_ word: String) -> Duration? {
    let parts = word.split(separator: ".", omittingEmptySubsequences: false)
    let digits = parts.count == 2 ? String(parts[1]) : ""
    guard (1...2).contains(parts.count), parts.last?.isEmpty == false, digits.count <= 6,
      let whole = Int64(parts[0]),
      (0...1_000_000).contains(whole),
      let part = UInt32(digits + String(repeating: "0", count: 6 - digits.count))
    else { return nil }
    return .milliseconds(whole) + .nanoseconds(Int64(part))
  }

  private static func parseActions(_ verb: String, _ words: [String], servers count: Int)
    -> [Action]?
  {
    switch verb {
    case "kill": return parseServers(words, count)?.map(Action.kill)
    case "restart": return parseServers(words, count)?.map(Action.restart)
    case "pause": return parseServers(words, count)?.map(Action.pause)
    case "resume": return parseServers(words, count)?.map(Action.resume)
    case "cut":
      guard let side = parseServers(words, count) else { return nil }
      let others = (1...count).map { ServerID($0) }.filter { !side.contains($0) }
      return [.partition(side, from: others)]
    case "elect": return parseServers(words, count)?.map(Action.elect)
    case "slow":
      guard words.count == 2, let delay = Int(words[1]), (0...maxDelay).contains(delay) else {
        return nil
      }
      return parseServers([words[0]], count)?.map { .slow($0, by: .milliseconds(delay)) }
    case "heal": return words.isEmpty ? [.heal] : nil
    case "put":
      guard words.count > 1 else { return nil }
      let value = words.dropFirst().joined(separator: " ")
      return [.put(key: words[0], value: value)]
    default: return nil
    }
  }

  private static func parseServers(_ words: [String], _ count: Int) -> [ServerID]? {
    let names = words.count == 1 ? words[0].split(separator: ",") : []
    let numbers = names.compactMap { Int($0) }.filter { (1...count).contains($0) }
    guard !numbers.isEmpty, numbers.count == names.count else { return nil }
    return numbers.map { ServerID($0) }
  }
}
