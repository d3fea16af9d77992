import Dashboard
import Foundation
import Grading
import GradingSupport
import Raft
import Testing
import Tracing

@testable import RaftChecks
@testable import RaftTesting

private let tourPath: String = "Chapters/00-Introduction/tour.html"

private func committedTour() throws -> Data {
  try Data(contentsOf: StepLauncher.root.appending(path: tourPath))
}

private struct VotesTwice: ModelVariant {
  func receive(_ request: RequestVote, on server: inout ModelServer) -> RequestVote.Reply {
    server.report.persistent.votedFor = nil
    return server.receive(request)
  }
}

/// Tests the introduction's guided tour, and the same view of other runs.
@Suite(.concurrent) struct TourTests {
  /// Clicks Next until the tour ends, and collects each stop's text in `stops`.
  private let walk: String = """
    const stops = [];
    for (let last; last !== textOf("position"); byId("next").click()) {
      last = textOf("position");
      stops.push(`${textOf("headline")} ${textOf("explanation")} ${textOf("question")}`.trim());
    }
    """

  @Test func `the committed tour is up to date, and at most 1 MB`() async throws {
    // Another toolchain can still check the page around the run that it embeds.
    let embedded = String(decoding: try committedTour(), as: UTF8.self)
      .firstMatch(of: /(?s)id="trace">(.*?)<\/script>/)?.1
    let trace =
      RecordingToolchain.isCurrent
      ? try await recordedTrace(chapter: 4, faults: "tour")
      : try Trace(jsonLines: Data(#require(embedded).utf8))
    let page = TracePage(trace: trace).html
    #expect(
      try page == committedTour(),
      "swift run workbook simulate 4 --solution --faults tour --html \(tourPath)")
    #expect(page.count <= 1_000_000)
  }

  @Test(Browser.isAvailable)
  func `the tour tells the whole story in order`() async throws {
    let stops = try await Browser.run(in: committedTour(), walk + "stops.forEach(note);")
    var remaining = stops[...]
    for expected in [
      "Which server will start an election first?", "S1 and S2 vote for S3 in term 1.",
      "S3 becomes the leader of term 1.", "S3 responds to “put x 1”: done.",
      "S3, the leader, crashes.", "“put x 2” is stored on 2 of 3 servers, which is a quorum.",
      "A network partition isolates S1, the leader.", "every message is lost",
      "S1 is still in term 2", "but it doesn't reach S1.", "The network heals.",
      """
      S2 and S3 reject entry 3 from S1. The request is from term 2, but term 3 has begun. \
      S1 and S2 each claim to be the leader. Which will step down?
      """,
      "Which will S1 end up with?",
      "S1 accepted “put x 3” while a partition kept it from a quorum", "Figure 8",
      "Will S2 commit it?", "A quorum stores “put x 5”, but S2 doesn't commit it.",
      "S1 won't vote for S3.", "“put x 5” had reached a quorum, but it wasn't committed.",
      "Every server has the same log.",
    ] {
      let index = try #require(remaining.firstIndex { $0.contains(expected) }, "\(expected)")
      remaining = remaining[(index + 1)...]
    }
    #expect(remaining.isEmpty)
    #expect(stops.filter { $0.hasPrefix("error ") } == [])

    // The README's picture is one of the stops.
    let figure = StepLauncher.root.appending(path: "Chapters/00-Introduction/figures/tour-stop.svg")
    let caption = try String(contentsOf: figure, encoding: .utf8)
      .matches(of: /class="caption[^>]*>([^<]+)/).map(\.1).joined(separator: " ")
    #expect(stops.contains(caption))
  }

  @Test(Browser.isAvailable)
  func `keys, parts and links move between stops and views`() async throws {
    let notes = try await Browser.run(
      in: committedTour(), fragment: "#stop=10",
      """
      const report = () => note(`${location.hash} ${document.querySelector("#parts [aria-current=true]").textContent}`);
      report();
      press("t"); await frame(); note(`${byId("tour").hidden} ${textOf("now")}`);
      press("t"); press("ArrowLeft"); report();
      byId("parts").children[3].click(); press("ArrowRight"); report();
      byId("back").click(); report();
      location.hash = "#stop=nonsense"; await frame(); press("ArrowLeft"); report();
      """)
    #expect(
      notes == [
        "#stop=10 Crash", "true S3 crashes", "#stop=9 Write", "#stop=21 Partition",
        "#stop=20 Partition", "#stop=1 Election",
      ])
  }

  @Test(Browser.isAvailable)
  func `a prediction can be read off the picture, and the next stop answers it`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      const arcs = [...document.querySelectorAll("#ring .timer")].map((arc) => parseInt(arc.getAttribute("stroke-dasharray")));
      for (const length of [Math.min(...arcs), Math.max(...arcs)]) {
        press("Home");
        const choice = byId("choices").children[arcs.indexOf(length)];
        choice.focus(); choice.click();
        note(`${textOf("verdict")} ${document.activeElement.id}`);
      }
      """)
    #expect(notes == ["✓ You predicted it. next", "Not this time. You predicted: S2. next"])
  }

  @Test(Browser.isAvailable)
  func `messages stay still if the reader prefers reduced motion`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      for (const matches of [false, true]) {
        window.matchMedia = () => ({ matches });
        press("Home"); press("ArrowRight");
        const before = byId("messages").innerHTML;
        await frame();
        note(before === byId("messages").innerHTML);
      }
      """)
    #expect(notes == ["false", "true"])
  }

  @Test(Browser.isAvailable)
  func `a tour of buggy code ends at the first violation, and names the invariant`() async throws {
    var options = ClusterOptions()
    options.isTraced = true
    options.prepareForTiedElection()
    let faults: [Fault] = [.partition([[1, 2], [2, 3]]), .forceElection(1), .forceElection(3)]
    let outcome = try ClusterRun(
      Array(repeating: VariantNode<VotesTwice>.self, count: 3), seed: 1,
      plan: FaultPlan(faults.map { (.milliseconds(1), $0) }), duration: .seconds(1),
      options: options
    ).outcome()
    let header = Trace.Header(chapter: 3, servers: 3, seed: 1, scenario: "none")
    let stops = try await Browser.run(
      in: Trace(header: header, events: outcome.events),
      #"byId("open-tour").click();"# + walk + "stops.slice(-2).forEach(note);")
    let violation = try #require(outcome.violations.first)
    #expect(stops.first?.contains("That term's vote had already gone to") == true)
    #expect(stops.last == "An invariant is violated: “\(violation.name).” \(violation.summary)")
  }

  @Test(Browser.isAvailable) func `a learner's text stays inert`() async throws {
    let file = try await recordedTraceFile(chapter: 4, faults: "tour")
    let text = String(decoding: file, as: UTF8.self).replacing("put x", with: "</script><img>")
    let notes = try await Browser.run(
      in: Trace(jsonLines: Data(text.utf8)),
      """
      let images = 0;
      byId("next").addEventListener("click", () => { images += document.images.length; });
      \(walk)
      note(`${images} ${stops.some((stop) => stop.includes("<img> 3"))}`);
      """)
    #expect(notes == ["0 true"])
  }

  @Test(Browser.isAvailable, arguments: [3, 4])
  func `every scenario has a caption for every move`(_ number: Int) async throws {
    let files: String = try await everyScenarioAsJavaScript(chapter: number)
    let notes = try await Browser.run(
      in: committedTour(),
      """
      for (const file of \(files)) {
        const run = addHistories(readTrace(file));
        const moves = findMoves(run);
        addPredictions(run, moves);
        for (const move of moves) {
          const text = JSON.stringify([writeCaption(run, move), move.prediction ?? ""]);
          // The solution is correct, so no caption may accuse it of anything.
          if (/undefined|NaN|null|(n't|not) a quorum|should never|But it's|vote had already/.test(text)) note(text);
        }
        if (moves.length < 4 || moves.at(-1).kind !== "end") note(run.header.scenario);
      }
      note("done");
      """)
    #expect(notes == ["done"])
  }

  @Test(Browser.isAvailable) func `later chapters offer no tour`() async throws {
    let notes = try await Browser.run(
      in: recordedTrace(chapter: 5, faults: "power-failure"), fragment: "#stop=2",
      #"press("t"); note(byId("open-tour").hidden && byId("tour").hidden);"#)
    #expect(notes == ["true"])
  }
}
