import Curriculum
import Foundation
import Grading
import Platform
import Puzzles
import Server
import SwiftSource
import Testing

@testable import CLI
@testable import ClusterTools
@testable import CommandSupport
@testable import Dashboard
@testable import Feedback

/// Tests the page of `explore 4`: its responses, and then the page itself in a real browser.
@Suite(.concurrent) final class PuzzlePageTests {
  private static let answers: [[String]] = [
    [
      "elect S1 asking S2", "write to S1", "replicate S1 to S2", "elect S3 asking S2",
      "write to S3", "replicate S3 to S2",
    ],
    [
      "elect S1 asking S2", "write to S1", "write to S1", "elect S3 asking S2", "write to S3",
      "replicate S3 to S2", "elect S1 asking S2", "replicate S1 to S2",
    ],
    [
      "elect S1 asking S2", "write to S1", "elect S3 asking S2", "write to S3",
      "elect S1 asking S2", "replicate S1 to S2", "elect S3 asking S2", "replicate S3 to S2",
    ],
  ]

  /// Functions for a script that drives the page.
  private static let controls: String = """
    const click = (move) => document.querySelector(`#choices [aria-label="${move}"]`).click();
    const textOf = (id) => byId(id).textContent;
    const clients = (id) => [...byId(id).querySelectorAll(".client")].map((client) => client.textContent).join(" | ");
    await lastRequest;

    """

  private let workbook: TestWorkbook
  private let chapter: Chapter
  private let page: PuzzlePage

  init() throws {
    workbook = try TestWorkbook(commands: ClusterCommands.all, solutions: .current)
    chapter = try workbook.chapter(4)
    try workbook.copyHints(of: chapter)
    let step: Step = try #require(chapter.steps.last)
    page = PuzzlePage(hints: try workbook.context.proseHints(forPuzzlesOf: step))
  }

  deinit { workbook.remove() }

  private func notes(from script: String) async throws -> [String] {
    let driver = try LivePageDriver(.puzzles, Self.controls + script) { [page] in
      await page.execute($0)
    }
    defer { driver.page.stop() }
    return try await driver.run()
  }

  @Test(arguments: [
    ("", "Expected a board from 1 to 4"), ("0:", "Expected a board"), ("5:", "Expected a board"),
    ("one: write to S1", "Expected a board"), ("1: write to S4", "Move 1 isn't like"),
    ("1: write to S1; elect S2 asking S2", "Move 2 isn't like"),
    ("1: <script>", "Move 1 isn't like"),
    ("1:" + String(repeating: "write to S1;", count: 21), "A puzzle takes at most 20 moves."),
  ])
  func `a bad request gets a clear error`(line: String, start: String) async {
    let result: LivePage.CommandResult = await page.execute(line)
    #expect(!result.succeeded && result.view == nil)
    #expect(result.lines.first?.hasPrefix(start) == true, "\(result.lines)")
  }

  @Test func `a response depends only on its own request`() async throws {
    let line: String = "1: " + Self.answers[0].prefix(3).joined(separator: "; ")
    let first: String = try #require(await page.execute(line).view).description
    _ = await page.execute("1: elect S2 asking S3")
    #expect(await page.execute(line).view?.description == first)
  }

  @Test func `the page is served while the learner's code doesn't compile`() async throws {
    try workbook.write("{", to: chapter.statePath)
    let run = Task { [workbook] in await workbook.run("explore 4 --seed 1") }
    try await waitUntil { [workbook] in workbook.output.text.contains("Press Ctrl-C to stop.") }
    #expect(workbook.errors.text.hasPrefix("Warning: --seed has no effect with 'explore 4'."))

    let port: String = try #require(workbook.output.text.captures(of: #"127.0.0.1:(\d+)/"#).first)
    #expect(await workbook.run("explore 4.12 --page \(port)") == 1)
    #expect(workbook.errors.text.contains("Port \(port) is already in use."))
    run.cancel()
    #expect(await run.value == 130)
  }

  @Test(Browser.isAvailable)
  func `each puzzle is won by clicking, and its Swift passes the step`() async throws {
    let notes: [String] = try await notes(
      from: """
        for (const moves of \(Self.answers)) {
          moves.forEach(click);
          await lastRequest;
          await note("code " + textOf("call") + textOf("code"));
          await note(clients("state"));
          byId("compare").click();
          byId("steps").lastChild.click();
          await note(clients("correct-state"));
          await note(textOf("verdict") + " Marked: " + byId("steps").querySelector(".decisive").textContent);
          byId("next-board").click();
          await lastRequest;
        }
        \(Self.answers[0]).slice(0, 4).forEach(click);
        await lastRequest;
        await note(textOf("sentence") + " " + textOf("progress"));
        """)
    #expect(
      notes.filter { !$0.hasPrefix("code ") } == [
        "A: told “done”, but overwritten! | B: told “done” ✓", "A: told “done” ✓",
        "Correct servers stop this at move 4: S2 rejects S3, whose log is empty. Marked: 4",
        "A: waiting… | B: waiting… | C: told “done”, but overwritten!",
        "A: waiting… | B: waiting… | C: told “done” ✓",
        "Correct servers stop this at move 7: S2 rejects S1, whose log is longer but ends in a "
          + "lower term. Marked: 7",
        "A: told “done”, but overwritten! | B: told “done” ✓", "A: never told “done” | B: waiting…",
        "Correct servers overwrite that entry too, but they didn't commit it at move 6, so its "
          + "client was never told “done”. Marked: 6",
        "S3 learns of term 1 from S2, then runs in term 2, but S2 rejects S3, whose log is empty; "
          + "S1 hasn't heard, and still acts as a leader. Write A is committed and safe, whatever "
          + "you do next.",
      ])

    var text: String = try workbook.read(chapter.statePath)
    for match in notes.compactMap({ $0.wholeMatch(of: /(?s)code (\w+\(\))(.*)/) }) {
      let start: String.Index = try #require(text.firstRange(of: "func \(match.1)")).upperBound
      text.replaceSubrange(try #require(text[start...].firstRange(of: "return []")), with: match.2)
    }
    try workbook.write(text, to: chapter.statePath)
    let context: CommandContext = try workbook.withProducts()
    #expect(await workbook.run("check 4.12", in: context) == 0, "\(workbook.output.text)")
  }

  @Test(Browser.isAvailable)
  func `moves can be typed and undone, and they survive a reload`() async throws {
    let notes: [String] = try await notes(
      from: """
        const report = async () => { await lastRequest; await note(shownView.moves.length + ": " + textOf("sentence")); };
        if (!sessionStorage.getItem("reloaded")) {
          byId("boards").children[1].click();
          [..."w2"].forEach(press);
          await report();
          [..."e12w1w1u"].forEach(press);
          await report();
          sessionStorage.setItem("reloaded", "yes");
          location.reload();
          await new Promise(() => {});
        }
        await report();
        byId("hint").click();
        await note(textOf("hint-text").slice(0, 22));
        for (let count = 0; count < 19; count += 1) click("write to S1");
        await lastRequest;
        await note(shownView.moves.length + ": " + textOf("error"));
        byId("restart").click();
        await lastRequest;
        await note(textOf("code") + ", error hidden: " + byId("error").hidden);
        """)
    let write: String = "2: S1 appends write A to its own log, and the client waits for a quorum."
    #expect(
      notes == [
        "0: S2 isn't a leader, so nothing happens.", write, write, "The winner needs a log",
        "20: A puzzle takes at most 20 moves. Undo some, or restart.",
        "return [], error hidden: true",
      ])
  }
}
