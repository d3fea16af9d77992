internal import Platform

/// A chapter: a folder with a text, a skeleton and hints, and the steps that are graded.
public struct Chapter: Hashable, Sendable {
  public let number: Int
  public let folder: String
  public let title: String
  public let steps: [Step]
  /// What the chapter takes over from those that it continues, each in a file beside State.swift.
  public let inheritedFiles: [InheritedFile]
  /// What `simulate` shows of it; nil where there is nothing to show.
  public let simulation: ChapterSimulation?
  /// What there is to play with once the chapter is done.
  public let suggestions: [Suggestion]

  /// The learner's file, from the workbook's folder.
  public var statePath: String { "Chapters/\(folder)/State.swift" }
  /// The reference, from the workbook's folder.
  public var solutionPath: String { "Solutions/\(folder)/State.swift" }
  public var hintsPath: String { "Chapters/\(folder)/Hints.md" }
  /// The program that links the chapter, and judges and runs what is written there.
  public var runnerName: String { "Runner\(folder.prefix(2))" }
  /// The protocol in `Contracts` that the chapter's `State` conforms to.
  public var contractName: String { "\(folder.dropFirst(3))Chapter" }
  /// All of the learner's files of this chapter; the one to write in comes first.
  public var paths: [String] { [statePath] + inheritedFiles.map(path(of:)) }
  /// The reference for each of them.
  public var solutionPaths: [String] { [solutionPath] + inheritedFiles.map(solutionPath(of:)) }
  /// The number of the chapter that it continues; nil where it begins something new.
  public var predecessor: Int? { inheritedFiles.last?.chapter }
  /// The steps without which the chapter is not done.
  public var requiredSteps: [Step] { steps.filter { !$0.isOptional } }

  /// A command to play with, without the program's name, and what it shows.
  public struct Suggestion: Hashable, Sendable {
    public let command: String
    public let purpose: String

    public init(_ command: String, _ purpose: String) {
      self.command = command
      self.purpose = purpose
    }
  }

  public init(
    _ number: Int, _ folder: String, _ title: String, _ steps: [Step],
    inheriting inherited: [InheritedFile] = [], simulation: ChapterSimulation? = nil,
    suggestions: [Suggestion] = []
  ) {
    self.number = number
    self.folder = folder
    self.title = title
    self.steps = steps
    self.inheritedFiles = inherited
    self.simulation = simulation
    self.suggestions = suggestions
  }

  /// The step in which a function is written, found by its name with labels and types.
  public func step(of signature: String) -> Step? {
    let name = String(signature.prefix { $0 != "(" })
    return steps.first { $0.functions.contains(signature) || $0.functions.contains(name) }
  }

  /// Where the learner's file of what is taken over stands.
  public func path(of inheritance: InheritedFile) -> String {
    "Chapters/\(folder)/\(inheritance.file)"
  }

  /// Where the solved file stands, from which the learner's copy is made.
  public func solutionPath(of inheritance: InheritedFile) -> String {
    "Solutions/\(folder)/\(inheritance.file)"
  }
}

/// A file of a chapter with the functions of an earlier one: solved, until `carry` puts the
/// learner's own functions there.
public struct InheritedFile: Hashable, Sendable {
  public let file: String
  /// The number of the chapter that they come from; nil where all of the file is given.
  public let chapter: Int?
  /// Where the functions of a given file come from, if they have earlier versions.
  public let origins: [Origin]
  /// Names from the earlier chapter's skeleton that are missing here, or mean something else.
  public let missingNames: [String]
  /// Whether the file was added after the chapter's first release, so older checkouts lack it.
  public let isAddedAfterRelease: Bool

  /// The numbers of the chapters that its functions come from.
  public var sourceChapters: [Int] { chapter.map { [$0] } ?? origins.map(\.chapter).unique }

  /// The earlier version of a function.
  public struct Origin: Hashable, Sendable {
    public let function: String
    /// The step in which the learner wrote it.
    public let step: String
    /// Its name in that step, if it has been renamed.
    public let formerName: String?
    /// Whether the learner's version has to be edited before it works in this chapter.
    public let needsAdapting: Bool

    public var chapter: Int { Int(step.prefix { $0 != "." }) ?? 0 }

    public init(
      _ function: String, from step: String, named: String? = nil, needsAdapting: Bool = true
    ) {
      self.function = function
      self.step = step
      formerName = named
      self.needsAdapting = needsAdapting
    }
  }

  public init(
    file: String, chapter: Int?, origins: [Origin] = [], missingNames: [String] = [],
    isAddedAfterRelease: Bool = false
  ) {
    self.file = file
    self.chapter = chapter
    self.origins = origins
    self.missingNames = missingNames
    self.isAddedAfterRelease = isAddedAfterRelease
  }
}

/// A piece of work for a learner, which gets one verdict.
public struct Step: Hashable, Sendable {
  /// Chapter and place in it, such as "1.4".
  public let number: String
  public let title: String
  /// The functions that the learner writes, by base name, or with labels, and the types where those
  /// tell overloads apart. The first is where a message points. Then there may be functions of
  /// earlier steps, in which this one asks for more. The last ones need not exist: they are not in
  /// the skeleton, but learners who write the server in another way may have them.
  public let functions: [String]
  /// Whether a chapter is done without it.
  public let isOptional: Bool
  /// The field of a message that the step is about. Where a learner gives the functions other
  /// names, the step's code is found by this field: it is filled in or read there.
  package let field: String?

  public init(
    _ number: String, _ title: String, _ functions: [String], isOptional: Bool = false,
    field: String? = nil
  ) {
    self.number = number
    self.title = title
    self.functions = functions
    self.isOptional = isOptional
    self.field = field
  }

  /// The number and the title, as they stand in `todo` and between markers.
  public var heading: String { "\(number) \(title)" }
}

/// What may go wrong in a chapter's clusters, by the name that `simulate --faults` takes.
public struct FaultScenario: Hashable, Sendable {
  public let name: String
  /// How many servers it takes.
  public let servers: ClosedRange<Int>

  public init(_ name: String, servers: ClosedRange<Int>) {
    self.name = name
    self.servers = servers
  }
}

/// What `simulate` shows of a chapter.
public struct ChapterSimulation: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    /// Several parts one after the other, without seeds.
    case parts
    /// Servers that send each other messages, by seed.
    case servers
    /// Clients of one store, by seed.
    case clients
    /// Clusters of Raft's servers, by seed, and what may go wrong in them.
    case clusters([FaultScenario])
  }

  public let kind: Kind
  /// What there is to see, for the command's help.
  public let summary: String

  public init(_ kind: Kind, _ summary: String) {
    self.kind = kind
    self.summary = summary
  }
}

extension Chapter {
  /// What may go wrong in its clusters; nothing where its servers form no cluster of Raft's.
  public var scenarios: [FaultScenario] {
    if case .clusters(let faults) = simulation?.kind { faults } else { [] }
  }
}
