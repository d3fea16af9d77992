import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// Telling prose and Markdown from code, without the compiler.
@Suite(.concurrent) struct PastedTextTests {
  private func proseLines(in text: String) -> [Int] {
    ProseReader(SourceFile(text)).proseLines.map(\.line)
  }

  @Test(arguments: [
    "Sure! Here's an implementation that follows the Raft paper:", "**Key points:**", "Key points:",
    "Let me know if it works!", "Hope this helps", "Copy code", "### How it works", "---",
    "1. First, update the term.", "- Resets `votedFor` when the term changes", "* **Safety**",
    "`observe` never lowers the term.", "> Note: this needs chapter 2", "| Case | Result |",
    "the leader steps down before replying.", "✅ Handles stale terms", "It is in there.",
    "This sets votedFor = nil whenever the term changes, because votes expire.",
    "Voici une implémentation possible :", #"Call it with "a {" first, then retry."#,
  ])
  func `a line of prose is found, unless it's in a comment or a string`(_ line: String) {
    #expect(proseLines(in: "let a = 1\n  \(line)\nlet b = 2") == [2])
    #expect(proseLines(in: "// \(line)\n/*\n\(line)\n*/\nlet a = #\"\"\"\n\(line)\n\"\"\"#") == [])
  }

  @Test func `a label or a list item counts only next to prose`() {
    let text: String =
      "Explanation:\n\nThe term only grows.\n- safe\n- `fast`\nlet a = b\n- c\nDone:"
    #expect(proseLines(in: text) == [1, 3, 4, 5])
  }

  @Test(arguments: [
    "if not granted and term is None:", "for name in names:", "def observe(self, term):",
    "Term next = currentTerm + 1;", "var total int", "# count", "return votes if won else None",
    "  from peer: ServerID, to request: RequestVote", "  - offset", "  || role == .leader",
    #"print("\(a) \(b)", "two words here")"#, "Role.leader as Role", "go send(peer)",
    "CommittedEntry(index lastApplied, term entry.term, command entry.command))",
    "term currentTerm, leaderID id, prevLogIndex index,", "from peer ServerID",
    "Return try await x!",
    "Case follower, candidate, leader", "Task checkCancellation()", "Retrun reply",
    #"print(got a vote from the peer")"#, "print('got a vote from the peer')",
    "votedFor = nil # The vote expires here.", "return / Nothing else needs doing.",
  ])
  func `code is never prose, in any language`(_ line: String) {
    #expect(proseLines(in: "let a = 1\n\(line)\nlet b = 2") == [])
  }

  @Test func `no solution or example has any`() throws {
    let context = CommandContext(root: TestWorkbook.repositoryRoot, console: .silent)
    let paths: [String] =
      Curriculum.chapters.map(\.solutionPath) + context.swiftFiles(in: "Chapters/Examples")
    for path in paths { #expect(try proseLines(in: context.read(path)) == [], "\(path)") }
  }

  @Test(arguments: ["\n", "\r\n"])
  func `removing a whole reply leaves only its code`(_ newline: String) {
    let chapter: Chapter = Curriculum.chapters[0]
    let lines: [String] = [
      "Sure! Here’s the code:", "```swift", "let a = 1", "  + 2", "```", "**Notes:**", "- adds", "",
    ]
    let code = Submission([chapter.statePath: lines.joined(separator: newline)], chapter: chapter)
    let text = PastedText(in: code)
    #expect(text.removed.sources[chapter.statePath] == "let a = 1\n  + 2\n")
    #expect(
      text.description(style: .plain)
        == "the text on lines 1 and 6 to 7, and the Markdown fences on lines 2 and 5")
  }
}
