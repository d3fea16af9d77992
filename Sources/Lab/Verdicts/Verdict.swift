public import Simulator

/// A line of a file, counted from 1; the path is from the workbook's folder.
public struct Place: Hashable, Codable, Sendable, CustomStringConvertible {
  public let file: String
  public let line: Int

  public init(file: String, line: Int) {
    self.file = file
    self.line = line
  }

  public var description: String { "\(file):\(line)" }
}

/// Whose code is judged.
public enum Subject: String, Hashable, Codable, Sendable {
  case learner, solution
}

/// What came of grading one step.
public struct Verdict: Hashable, Sendable {
  public enum Status: String, Hashable, Codable, Sendable, CaseIterable {
    case passed, failed, todo, crashed, timeout
  }

  public let step: Step
  public let status: Status
  /// The rule that is broken, or that was being checked when the code crashed or never returned.
  public let finding: Finding?
  /// Where to look.
  public let place: Place?
  /// For `todo`: the heading of the body that is not written yet, which may be another step's. For
  /// `passed`: the heading of the later one without which the rest of the step cannot be judged.
  public let unwritten: String?
  /// What the learner's code printed while it was judged, the last lines.
  public let printed: [String]
  /// How much the checks of a passed step have tried, where they say so.
  public let tried: [String]
  /// Advice on a passed step.
  public let notes: [String]
  /// The most memory that grading a passed step took, in bytes.
  public let peakMemory: Int?

  public init(
    step: Step, status: Status, finding: Finding? = nil, place: Place? = nil,
    unwritten: String? = nil, printed: [String] = [], tried: [String] = [],
    notes: [String] = [], peakMemory: Int? = nil
  ) {
    self.step = step
    self.status = status
    self.finding = finding
    self.place = place
    self.unwritten = unwritten
    self.printed = printed
    self.tried = tried
    self.notes = notes
    self.peakMemory = peakMemory
  }

  /// Whether the chapter is done as far as this step goes: an extra step may stay unwritten.
  public var isSettled: Bool { status == .passed || (step.isExtra && status == .todo) }

  /// Whether the step cannot be judged before an earlier one is written.
  public var waitsForAnother: Bool {
    guard status == .todo, let unwritten else { return false }
    return !unwritten.hasPrefix(step.number + " ")
  }
}

/// Something that stands in the way, in a sentence. A command that ends with it exits with 1.
public struct Trouble: Error, Hashable, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}

/// What a step demands, in one sentence, and where that comes from.
public struct Rule: Hashable, Codable, Sendable {
  /// The step and a name, such as "1.3.order". Mutants name the rule that they break by it.
  public let id: String
  /// The sentence that a learner reads. It states the rule, not the mistake.
  public let sentence: String
  /// The paper or chapter that the rule comes from, such as "§5.2" or "chapter 1, many".
  public let section: String

  public init(_ id: String, _ sentence: String, section: String) {
    self.id = id
    self.sentence = sentence
    self.section = section
  }
}

/// One line under a finding: what was had, what it got, what it said.
public struct Fact: Hashable, Codable, Sendable {
  public let label: String
  public let text: String

  public init(_ label: String, _ text: String) {
    self.label = label
    self.text = text
  }
}

/// A broken rule, with everything that a message needs.
public struct Finding: Error, Hashable, Codable, Sendable {
  public var rule: Rule
  /// What happened, in one sentence, of this run and not of runs in general.
  public var happened: String
  public var facts: [Fact]
  /// What is right, where the last fact is wrong.
  public var reference: String?
  /// The learner's functions that may be wrong, where the check does not call them itself.
  public var functions: [String] = []
  /// How it came about: the events of the run, for a table.
  public var trace: [TaskNote]
  /// The same for a cluster, as a diagram: the end of it.
  public var diagram: Diagram?
  /// The whole run, for a picture. It stays in the process that found it.
  public var recording: Trace?
  /// Where the picture of the run is, from the workbook's folder on.
  public var picture: String?
  /// The command that runs exactly this again.
  public var replay: String?

  // These two say how a cluster's run is drawn. They stay in the process that found it, too.
  /// When it happened, if that was before the run ended.
  public var time: Duration?
  /// Whether its diagram shows what clients asked, and no messages between servers.
  public var isAboutClients = false

  private enum CodingKeys: String, CodingKey {
    case rule, happened, facts, reference, functions, trace, diagram, picture, replay
  }

  public init(
    _ rule: Rule, _ happened: String, facts: [Fact] = [], reference: String? = nil,
    trace: [TaskNote] = [], replay: String? = nil
  ) {
    self.rule = rule
    self.happened = happened
    self.facts = facts
    self.reference = reference
    self.trace = trace
    self.replay = replay
  }
}
