import ClusterTools
import Curriculum
import Dashboard
import Foundation
import Grading
import GradingSupport
import Raft
import Testing
import Tracing

/// Tests where a trace page opens, how it's navigated, and what it says about membership.
@Suite(.concurrent, Browser.isAvailable) struct ScenarioPageTests {
  @Test(arguments: Sweep.cases(Curriculum.chapters(with: .cluster).map(\.number)))
  func `every scenario has a summary, and its key event happens`(_ number: Int) async throws {
    let files: String = try await everyScenarioAsJavaScript(chapter: number)
    let notes = try await Browser.run(
      in: trace(),
      """
      for (const file of \(files)) {
        const run = readTrace(file);
        const [finder, summary] = scenarioOf(run.header);
        if (!summary || finder(run) !== findFocus(run).index) note(run.header.scenario);
      }
      note("done");
      """)
    #expect(notes == ["done"])
  }

  @Test
  func `a page opens just before its key event, and jumps with keys, buttons and the overview`()
    async throws
  {
    // In a new run, the winners would depend on the toolchain.
    let file = StepLauncher.root.appending(path: "Tests/Workbook/Stored/leader-killed.jsonl")
    let notes = try await Browser.run(
      in: Trace(jsonLines: Data(contentsOf: file)),
      """
      const report = async () => { await frame(); note(textOf("now")); };
      note(document.querySelectorAll(".role.down").length);
      press("ArrowRight"); await report();
      press("e"); await report();
      press("e"); await report();
      press("C"); await report();
      document.querySelector("[aria-label='Previous election']").click(); await report();
      const box = overview.getBoundingClientRect();
      overview.dispatchEvent(new PointerEvent("pointerdown", { clientY: box.top + 8,
        clientX: box.left + overviewSymbols.findLast(({ kind }) => kind.key === "e").x * view.scale }));
      await report();
      press("v"); await report();
      """)
    #expect(
      notes == [
        "0", "S3 crashes", "S1 starts an election in term 2",
        "S1 wins term 2 with votes from S1, S2",
        "S3 crashes", "S3 wins term 1 with votes from S2, S3",
        "S1 wins term 2 with votes from S1, S2", "S3 crashes",
      ])
  }

  @Test func `simultaneous events of a scripted check are spread out`() async throws {
    var trace = try await recordedTrace(chapter: 3, faults: "leader-killed")
    trace.header.seed = nil
    for index in trace.events.indices { trace.events[index].time = 0 }
    let notes = try await Browser.run(
      in: trace,
      """
      note(textOf("clock"));
      note(shownArrows().length > 0
        && shownArrows().map(arrowLine).every(([from, , to]) => to - from > 10));
      """)
    #expect(notes == ["0.000 s", "true"])
  }

  @Test func `a membership page shows each server's status and configuration`() async throws {
    var trace = try await recordedTrace(chapter: 10, faults: "replaced")
    trace.events[try #require(trace.events.firstIndex { $0.kind == .started })]
      .initialConfiguration = [1, 2]
    let notes = try await Browser.run(
      in: trace,
      """
      press("v"); await frame();
      const texts = (selector) => [...document.querySelectorAll(selector)].map((item) => item.textContent);
      note(texts(".facts .configuration").join(" / "));
      for (const { index } of trace.membership) {
        goTo(index); await frame();
        note(texts(".membership").join(", "));
      }
      """)
    #expect(
      notes == [
        "{S1 S2} (initial) / {S1 S2 S3} (entry 3, uncommitted) / {S1 S2} (initial)",
        "voting, voting, not a member", "voting, voting, catching up", "voting, voting, voting",
        "removed, voting, voting", "removed, removed, voting",
      ])
  }

  @Test func `a session's commands are spelled out`() async throws {
    let notes = try await Browser.run(
      in: recordedTrace(chapter: 7, faults: "lost-response"),
      #"press("v"); await frame(); note(textOf("now")); note(textOf("servers"));"#)
    #expect(notes.map { $0.contains(/client \d, command 1/) } == [true, true])
    #expect(notes.filter { $0.contains("once ") } == [])
  }

  @Test func `a joint configuration is shown in full`() async throws {
    let notes = try await Browser.run(
      in: recordedTrace(chapter: 10, faults: "joint-consensus", servers: 6),
      """
      press("v"); await frame();
      const row = document.querySelector(".server.changed");
      const cell = row.querySelector(".cell.configuration");
      note(row.querySelector(".facts .configuration").textContent.split(" (")[0]);
      note(cell.textContent.endsWith("servers 1 2 3 then 4 5 6"));
      note([cell, cell.parentNode].every((box) => box.scrollWidth <= box.clientWidth));
      """)
    #expect(notes == ["joint {S1 S2 S3} + {S4 S5 S6}", "true", "true"])
  }

  @Test func `the live page colors terms as the trace page does`() async throws {
    let colors = """
      note([0, 1, 7, 8, 9].map((term) => getComputedStyle(
        addLogCell(document.body, { term, command: "x" }, 1, 0)).backgroundColor).join());
      """
    let driver = try LivePageDriver(.simulation, "await " + colors)
    let liveNotes = try await driver.run()
    driver.page.stop()
    let notes = try await Browser.run(in: trace(), colors)
    #expect(liveNotes == notes)
    #expect(notes.first?.contains("rgba(0, 0, 0, 0)") == false)
  }
}
