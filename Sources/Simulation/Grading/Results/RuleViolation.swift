package import Contracts
public import Simulator
public import Tracing

/// A labeled line of context in a failure message, such as the request that a server received.
public struct Fact: Hashable, Codable, Sendable {
  public let label: String
  public let value: String

  public init(_ label: String, _ value: String) {
    self.label = label
    self.value = value
  }
}

/// What a rule required, and what the code did instead.
public struct Mismatch: Hashable, Codable, Sendable {
  public let expected: String
  public let actual: String
}

/// A named pair of expected and actual values. A failure message shows it only if they differ.
package struct ComparedValue {
  /// The expected and actual values, each prefixed with the name, or nil if they're equal.
  private(set) var mismatch: Mismatch?

  package init<Value: Equatable>(
    _ name: String, expected: Value, actual: Value, describe: (Value) -> String = { "\($0)" }
  ) {
    guard expected != actual else { return }
    var descriptions = [expected, actual].map(describe)
    // If the abbreviated descriptions hide the difference, show the full values instead.
    if descriptions[0] == descriptions[1] { descriptions = ["\(expected)", "\(actual)"] }
    mismatch = Mismatch(
      expected: "\(name) \(descriptions[0])", actual: "\(name) \(descriptions[1])")
  }
}

extension [ComparedValue] {
  /// The values that differ, as a single mismatch, or nil if none do.
  var mismatch: Mismatch? {
    // This runs after every event, and nearly always on one value, which is as expected.
    if count == 1 { return self[0].mismatch }
    let mismatches = compactMap(\.mismatch)
    guard !mismatches.isEmpty else { return nil }
    return Mismatch(
      expected: mismatches.map(\.expected).joined(separator: ", "),
      actual: mismatches.map(\.actual).joined(separator: ", "))
  }
}

/// A failure of one rule, with everything needed to explain and replay it.
public struct RuleViolation: Error, Hashable, Codable, Sendable {
  public var rule: Rule
  /// One sentence about what happened in this particular run.
  public var summary: String
  public var facts: [Fact] = []
  /// The expected and actual values, or nil if the process crashed or hung.
  public let mismatch: Mismatch?
  /// The learner's functions that might be at fault, in any file, most likely first.
  public var functions: [String] = []
  /// The task events that led to the failure.
  public var trace: [TaskEvent] = []
  /// The number of events before those in `trace`, or nil if it has them all.
  package internal(set) var droppedEventCount: Int?
  /// A sequence diagram of the last events in the run.
  public var diagram: SequenceDiagram?
  /// The HTML page that shows the run, relative to the workbook's root.
  public var pagePath: String?
  /// The command that repeats this exact run.
  package var replayCommand: WorkbookCommand?
  /// The number of the run that failed, or nil if the violation was found in the source code.
  package var run: Int? = RunLog.currentRun

  // The remaining properties are used to draw the run, and aren't sent to the parent process.
  /// The trace of the whole run.
  public var recording: Trace?
  /// The time of the violation, if it happened before the end of the run.
  public var time: Duration?
  /// Whether the diagram should show client operations instead of messages between servers.
  public var showsClientOperations = false
  /// The client operation whose response no order of the operations explains.
  package var impossibleOperation: ClientOperation?

  private enum CodingKeys: String, CodingKey {
    case rule, summary, facts, mismatch, functions
    case trace, droppedEventCount, diagram, pagePath, replayCommand, run
  }

  public init(_ rule: Rule, _ summary: String, facts: [Fact] = [], expected: String, actual: String)
  {
    self.rule = rule
    self.summary = summary
    self.facts = facts
    mismatch = Mismatch(expected: expected, actual: actual)
  }

  /// Creates a violation for a crash or hang that occurred while checking a rule.
  init(interruptedRule rule: Rule, _ summary: String, run: Int? = RunLog.currentRun) {
    self.rule = rule
    self.run = run
    self.summary = summary
    mismatch = nil
  }

  /// The most events that a report or a page keeps. A loop that awaits can record half a million.
  static let maxEvents: Int = 20_000

  /// Attaches a run's events up to the time of the violation, unless it already has some.
  mutating func attachTrace(of simulation: Simulation) {
    guard trace.isEmpty else { return }
    let end: Duration = time ?? simulation.now
    let events: [TaskEvent] = simulation.trace.filter { $0.time <= end }
    trace = events.suffix(Self.maxEvents)
    if events.count > trace.count { droppedEventCount = events.count - trace.count }
  }
}
