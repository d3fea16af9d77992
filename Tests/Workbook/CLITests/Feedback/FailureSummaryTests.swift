import Grading
import Testing

@testable import CommandSupport
@testable import Feedback

/// A failure's first sentence says what the code really did.
@Suite(.concurrent) struct FailureSummaryTests {
  private func screen(
    of step: String, inChapter number: Int, replacing old: String, with new: String
  )
    async throws -> String
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let chapter: Chapter = try workbook.chapter(number)
    let code: String = try TestWorkbook.solution(of: chapter)
    try #require(code.contains(old))
    try workbook.write(code.replacing(old, with: new), to: chapter.statePath)
    #expect(await workbook.run("check \(step)", in: try workbook.withProducts()) == 1)
    return workbook.output.text.collapsingWhitespace
  }

  @Test func `a retry isn't blamed on the heartbeat timer`() async throws {
    let start: String = "let request = makeAppendEntries(for: peer)\n        group.addTask {"
    let retry: String = """
      let first = makeAppendEntries(for: peer)
      group.addTask {
        if let reply = try? await self.network.send(first, to: peer) {
          return await self.receive(reply, from: peer, to: first)
        }
        let request = await self.makeAppendEntries(for: peer)
      """
    let screen: String = try await screen(of: "3.7", inChapter: 3, replacing: start, with: retry)
    #expect(screen.contains("it still sent a message, 440 ms after its timer fired."))
  }

  @Test func `endless recursion is a stack overflow, but a bad pointer isn't`() async throws {
    let start: String = "var total = 0\n"
    let recursion: String =
      "func f(_ n: Int) -> Int { n < 0 ? 0 : f(n + 1) + 1 }; var total = f(0)\n"
    let pointer: String = "var total = UnsafePointer<Int>(bitPattern: 8)!.pointee\n"
    #expect(
      try await screen(of: "1.5", inChapter: 1, replacing: start, with: recursion)
        .contains("crashed: the stack overflowed"))
    #expect(
      try await screen(of: "1.5", inChapter: 1, replacing: start, with: pointer)
        .contains("crashed: it accessed invalid memory."))
  }
}
