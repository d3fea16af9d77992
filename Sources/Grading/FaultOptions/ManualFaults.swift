public import Raft
internal import Tracing

/// Faults that a user schedules for a simulated cluster, in milliseconds of virtual time.
///
/// For example: "179.5 kill 3; 400 restart 3; 500 partition 1,2; 600 heal; 700 put color blue".
/// Until the first fault, the run is identical to an ordinary run with the same seed.
public struct ManualFaults: Hashable, Sendable, CustomStringConvertible {
  public enum Action: Hashable, Sendable {
    case kill(ServerID)
    case restart(ServerID)
    case pause(ServerID)
    case resume(ServerID)
    /// Separates the first group of servers from the second.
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

  /// The syntax, for error messages.
  public static let usage =
    "Give each fault a time in milliseconds (up to 20000) and an action, as in \"179.5 kill 3; "
    + "400 restart 3; 500 partition 1,2; 550 slow 3 100; 600 elect 3; 700 heal\"."

  private static let maxCount = 100
  /// The latest time allowed for a fault. This bounds the run, which lasts past its final fault.
  private static let maxTime = Duration.seconds(20)
  /// The maximum delay for `slow`, in milliseconds. Real servers have the same limit.
  private static let maxDelay = 10_000

  /// Parses the faults for `serverCount` servers. Fails on a syntax error or an unknown server.
  public init?(_ text: String, serverCount: Int) {
    var entries: [ScheduledAction] = []
    for line in text.split(separator: ";") {
      let words = line.split(separator: " ").map(String.init)
      guard words.count > 1, let time = Self.parseTime(words[0]), time <= Self.maxTime,
        let actions = Self.parseActions(
          words[1], Array(words.dropFirst(2)), serverCount: serverCount)
      else { return nil }
      entries += actions.map { ScheduledAction(time: time, action: $0) }
    }
    // The replay command puts this text in single quotes, so it must be safe to quote.
    let isQuotable = text.unicodeScalars.allSatisfy { $0 != "'" && $0.value >= 0x20 }
    guard !entries.isEmpty, entries.count <= Self.maxCount, isQuotable else { return nil }
    self.entries = entries
    description = text
  }

  /// Parses a number of milliseconds with up to six decimal places.
  private static func parseTime(_ word: String) -> Duration? {
    let parts = word.split(separator: ".", omittingEmptySubsequences: false)
    let fraction = parts.count == 2 ? String(parts[1]) : ""
    guard (1...2).contains(parts.count), parts.last?.isEmpty == false, fraction.count <= 6,
      let whole = Int64(parts[0]), (0...1_000_000).contains(whole),
      let nanoseconds = UInt32(fraction + String(repeating: "0", count: 6 - fraction.count))
    else { return nil }
    return .milliseconds(whole) + .nanoseconds(Int64(nanoseconds))
  }

  private static func parseActions(_ verb: String, _ words: [String], serverCount: Int) -> [Action]?
  {
    switch Aliases.faultCommands.current(verb) {
    case "kill": return parseServers(words, serverCount)?.map(Action.kill)
    case "restart": return parseServers(words, serverCount)?.map(Action.restart)
    case "pause": return parseServers(words, serverCount)?.map(Action.pause)
    case "resume": return parseServers(words, serverCount)?.map(Action.resume)
    case "partition":
      guard let side = parseServers(words, serverCount) else { return nil }
      let others = (1...serverCount).map { ServerID($0) }.filter { !side.contains($0) }
      return [.partition(side, from: others)]
    case "elect": return parseServers(words, serverCount)?.map(Action.elect)
    case "slow":
      guard words.count == 2, let delay = Int(words[1]), (0...maxDelay).contains(delay) else {
        return nil
      }
      return parseServers([words[0]], serverCount)?.map { .slow($0, by: .milliseconds(delay)) }
    case "heal": return words.isEmpty ? [.heal] : nil
    case "put":
      let value = words.dropFirst().joined(separator: " ")
      return words.count > 1 ? [.put(key: words[0], value: value)] : nil
    default: return nil
    }
  }

  private static func parseServers(_ words: [String], _ serverCount: Int) -> [ServerID]? {
    let names = words.count == 1 ? words[0].split(separator: ",") : []
    let numbers = names.compactMap { Int($0) }.filter { (1...serverCount).contains($0) }
    guard !numbers.isEmpty, numbers.count == names.count else { return nil }
    return numbers.map { ServerID($0) }
  }
}
