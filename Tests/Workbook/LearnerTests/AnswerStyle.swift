import Curriculum
import Grading
import SwiftSource

@testable import CommandSupport
@testable import Feedback

/// A way of writing a correct answer to the first steps of chapter 4.
enum AnswerStyle: CaseIterable {
  /// The solution's code, as someone has it after following the last hints.
  case solution
  /// Single expressions, one-line bodies and a `print`, with tabs and CRLF line endings.
  case terse
  /// The design in `Tests/Mutants/Different/04-Helpers`.
  case helpers
  /// The same design, from someone who has already written the calls to the later steps.
  case workingAhead

  static let chapter: Chapter = Curriculum.chapters[3]

  /// Returns the files of someone who has stopped after a step, from 4.2 to 4.8.
  func files(through last: Step) throws -> [String: String] {
    let path: String = Self.chapter.statePath
    let learner = try GeneratedLearner(requiredStepsOf: Self.chapter, through: last)
    var state: LearnerState = learner.state
    var files: [String: String] = learner.files
    switch self {
    case .solution: return files
    case .workingAhead: return try state.files(ofDesign: "Different/04-Helpers")
    case .helpers: files = try state.files(ofDesign: "Different/04-Helpers")
    case .terse: files[path] = try Self.terseAnswer(state)
    }
    for (step, call) in Self.calls where !state.isWritten(step) {
      files[path] = files[path]?.replacing("    \(call)\n", with: "")
    }
    if self == .terse {
      files[path] = files[path]?.replacing("  ", with: "\t").replacing("\n", with: "\r\n")
    }
    return files
  }

  /// The lines that each step adds to the functions of earlier ones.
  private static let calls: [(step: String, line: String)] = [
    ("4.6", "advanceCommitIndex()"), ("4.7", "applyCommitted()"),
    ("4.9", "let response = store.apply(entry.command)"),
    ("4.9", "respond(at: index, with: .applied(response))"),
  ]

  private static func terseAnswer(_ state: LearnerState) throws -> String {
    let solution: ReferenceSolution = try SolutionSet.current.reference(for: chapter)
    let text: String = solution.replacingBodies { region in
      guard state.isWritten(region.step) else { return region.skeleton }
      guard let body = terseBodies[region.declaration.name] else {
        return region.lines(asOf: region.step)
      }
      return body.split(separator: "\n").map { region.indent + $0 }
    }
    let oneLine: String = text.replacing(/\{\n *(role == \.leader \? .*)\n *\}/) { "{ \($0.1) }" }
    return oneLine + terseHelpers
  }

  private static let terseBodies: [String: String] = [
    "propose": "role == .leader ? add(command) : .refused(leader: leader)",
    "appendEntries": """
    // My own words
    if isConsistent(request) { accept(request) } else { .init(term: currentTerm, success: false) }
    """,
    "receive": """
    if reply.term > currentTerm { print("deposed before advanceCommitIndex()") }
    observe(reply.term)
    if role != .leader || request.term != currentTerm { return }
    if !reply.success { nextIndex[peer] = max(1, request.prevLogIndex); return }
    matchIndex[peer] = max(matchIndex[peer]!, request.prevLogIndex + request.entries.count)
    nextIndex[peer] = matchIndex[peer]! + 1
    advanceCommitIndex()
    """,
    "advanceCommitIndex": """
    var n = log.lastIndex
    while role == .leader, n > commitIndex, log.term(at: n) == currentTerm {
      if 2 * (1 + peers.count { matchIndex[$0]! >= n }) > peers.count + 1 { commitIndex = n }
      n = n.previous
    }
    applyCommitted()
    """,
    "applyCommitted": """
    if commitIndex <= lastApplied { return }
    for n in lastApplied.number + 1...commitIndex.number {
      let e = log[LogIndex(n)]!
      commitContinuation.yield(.init(index: LogIndex(n), term: e.term, command: e.command))
    }
    lastApplied = commitIndex
    """,
  ]

  private static let terseHelpers: String = """

    extension State {
      func add(_ command: Command) -> ProposalResult {
        log.append(LogEntry(term: currentTerm, command: command))
        advanceCommitIndex()
        return .accepted(index: log.lastIndex, term: currentTerm)
      }

      func isConsistent(_ request: AppendEntries) -> Bool {
        leader = request.leaderID
        return log.term(at: request.prevLogIndex) == request.prevLogTerm
      }

      func accept(_ request: AppendEntries) -> AppendEntries.Reply {
        for (offset, entry) in request.entries.enumerated() {
          let index = request.prevLogIndex + offset + 1
          if let mine = log[index], mine.term != entry.term { log.truncate(after: index - 1) }
          if log[index] == nil { log.append(entry) }
        }
        let last = request.prevLogIndex + request.entries.count
        commitIndex = max(commitIndex, min(request.leaderCommit, last))
        applyCommitted()
        return AppendEntries.Reply(term: currentTerm, success: true)
      }
    }

    """
}
