import Foundation
import Testing

@testable import CommandSupport

/// Raft's types have built-in descriptions, but learners may declare their own.
@Suite(.concurrent) struct OwnDescriptionTests {
  private let answer: String = """
    import Contracts
    import Raft

    extension LogEntry: @retroactive CustomDebugStringConvertible {
      public var debugDescription: String { "mine" }
    }
    extension CommittedEntry { public var debugDescription: String { "mine" } }
    public protocol Described {}
    extension Described { public var debugDescription: String { "mine" } }
    extension AppendEntries: Described {}

    // The upgrade note says to keep only the default, as above, or only the requirement.
    public protocol Loggable { var debugDescription: String { get } }
    extension RequestVote: Loggable {}
    """

  private let experiment: String = """
    import Answer
    import Contracts
    import Raft

    extension CommittedEntry: Loggable {}
    func own(_ entry: LogEntry, _ committed: CommittedEntry, _ request: AppendEntries) -> String {
      entry.debugDescription + committed.debugDescription + request.debugDescription
    }

    func builtIn(_ vote: RequestVote, _ change: WALChange) -> [any CustomDebugStringConvertible] {
      [vote, change, vote.debugDescription, [change].map(\\.debugDescription)]
    }
    """

  @Test func `an experiment written against either release compiles`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(answer, to: "Answer.swift")
    try workbook.write(experiment, to: "Experiment.swift")
    let folder: URL = workbook.url
    var output: [String] = try await TestCompiler().output(
      of: ["-emit-module", "-emit-module-path", "\(folder.path)/Answer.swiftmodule"],
      files: [folder.appending(path: "Answer.swift")], module: "Answer")
    output += try await TestCompiler().output(
      of: ["-typecheck", "-I", folder.path], files: [folder.appending(path: "Experiment.swift")],
      module: "Experiment")
    #expect(output.filter { $0.contains("error:") } == [])
  }
}
