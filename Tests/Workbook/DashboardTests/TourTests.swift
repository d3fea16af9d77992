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
      "One server works, until it fails.", "in different orders",
      "S1 and S2 vote for S3 in term 1.",
      "S3 becomes the leader of term 1.", "but the message to S2 is lost",
      "“put x 1” is stored on 2 of 3 servers, which is a quorum.", "S3, the leader, crashes.",
      "S1 won't vote for S2. S2's log is empty", "any two quorums overlap",
      "S1 becomes the leader of term 3.", "A network partition isolates S1, the leader.",
      "The vote is split", "S1 is still in term 3", "Bob sends “put x 3”", "The network heals.",
      "S1 accepted “put x 2” while a partition kept it from a quorum", "That's Raft", "Figure 8",
      "A quorum stores “put x 4”, but S2 doesn't commit it.",
      "“put x 4” had reached a quorum, but it wasn't committed.", "Every server has the same log.",
    ] {
      let index = try #require(remaining.firstIndex { $0.contains(expected) }, "\(expected)")
      remaining = remaining[(index + 1)...]
    }
    #expect(remaining.isEmpty)
    #expect(stops.filter { $0.hasPrefix("error ") } == [])

    // The introduction's picture is one of the stops.
    let figure = StepLauncher.root.appending(path: "Chapters/00-Introduction/figures/tour-stop.svg")
    let caption = try String(contentsOf: figure, encoding: .utf8)
      .matches(of: /class="caption[^>]*>([^<]+)/).map(\.1).joined(separator: " ")
    #expect(stops.contains(caption))
  }

  @Test func `the tour's command runs the solution, as the tour does`() throws {
    let page = String(decoding: try committedTour(), as: UTF8.self)
    #expect(page.contains(#"--faults tour --solution""#))
  }

  @Test(Browser.isAvailable)
  func `the main part is short, and ends with a summary`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      let words = 0;
      for (; ; press("ArrowRight")) {
        words += byId("story").innerText.split(/\\s+/).length;
        if (!byId("ending").hidden) break;
      }
      [tour.position + 1, words, textOf("position"), textOf("points"), textOf("next")].forEach(note);
      """)
    try #require(notes.count == 5)
    #expect(try #require(Int(notes[0])) <= 35)
    #expect(try #require(Int(notes[1])) <= 1_300)
    #expect(notes[2] == "\(notes[0]) of \(notes[0])")
    #expect(notes[3].contains("Any two quorums overlap"))
    #expect(notes[4] == "Optional →")
  }

  @Test(Browser.isAvailable)
  func `the picture shows the clients, each value, and what's committed`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      const labels = (selector) => [...document.querySelectorAll(selector)].map((each) => each.getAttribute("aria-label"));
      for (const headline of ["S1 stores entry 1", "S3 commits entry 1", "S2 commits entry 2"]) {
        goToStop(tour.stops.findIndex((stop) => writeCaption(trace, stop).headline.startsWith(headline)));
        const values = labels("#ring > g:has(.value)").map((label) => /x = (.)/.exec(label)?.[1] ?? "-");
        note(`${labels(".client:not(.absent)").join("; ")} | ${values} | ${labels("#logs .log:last-child .cell").at(-1)}`);
      }
      """)
    #expect(
      notes == [
        "Ann, put x 1, waiting… | -,-,- | index 1, term 1, not known to be committed: put x 1",
        "Ann, put x 1, done ✓ | -,-,1 | index 1, term 1, committed: put x 1",
        "Ann, put x 2, waiting…; Bob, put x 3, done ✓ | 1,3,1 | "
          + "index 2, term 5, not known to be committed: put x 3",
      ])
  }

  @Test(Browser.isAvailable)
  func `keys, parts and links move between stops and views`() async throws {
    let notes = try await Browser.run(
      in: committedTour(), fragment: "#stop=12",
      """
      const report = () => note(`${location.hash} ${document.querySelector("#parts [aria-current=true]").textContent}`);
      report();
      press("t"); await frame(); note(`${byId("tour").hidden} ${textOf("now")}`);
      press("t"); press("ArrowLeft"); report();
      byId("parts").children[4].click(); press("ArrowRight"); report();
      byId("back").click(); report();
      location.hash = "#stop=nonsense"; await frame(); press("ArrowLeft"); report();
      """)
    #expect(
      notes == [
        "#stop=12 Crash", "true S3 crashes", "#stop=11 Write", "#stop=23 Partition",
        "#stop=22 Partition", "#stop=21 Crash",
      ])
  }

  @Test(Browser.isAvailable)
  func `the predictions have Raft's answers, and the next stop gives the verdict`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      tour.stops.forEach(({ prediction }, position) => {
        if (!prediction) return;
        const verdicts = prediction.choices.map((_, offset) => {
          goToStop(position - 1);
          const choice = byId("choices").children[offset];
          choice.focus(); choice.click();
          if (document.activeElement.id !== "next") note("lost the focus");
          return textOf("verdict");
        });
        note(`${prediction.topic}: ${prediction.choices.filter((_, offset) => verdicts[offset] === "✓ You predicted it.")}`);
      });
      """)
    #expect(
      notes == [
        "commit false: Yes", "upToDate: No", "isolated leader: Keep the client waiting",
        "split vote: No", "two leaders: S1", "conflict false: “put x 3”", "commit true: No",
        "oneVote: No", "lastTerm: Yes", "conflict true: “put x 5”",
      ])
  }

  @Test(Browser.isAvailable)
  func `a prediction needs its rule stated, and a run that agrees with Raft`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      const isAsked = (change) => {
        const stops = tellStory(trace, findMoves(trace));
        const [crash, denial] = ["crash", "denial"].map((name) => stops.find(({ kind }) => kind === name));
        change(crash, denial);
        addPredictions(trace, stops);
        return !!denial.prediction;
      };
      note(isAsked(() => {}));
      note(isAsked((crash) => delete crash.note));
      note(isAsked((_, denial) => { denial.kind = "vote"; }));
      """)
    #expect(notes == ["true", "false", "false"])
  }

  @Test(Browser.isAvailable)
  func `the story isn't told about a run that lacks one of its scenes`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      for (const missing of ["nothing", "append", "commit", "crash", "denial", "partition", "healing"]) {
        const moves = findMoves(trace).filter((move) => !(move.kind === missing && move.isFirst));
        if (tellStory(trace, moves).some(({ kind }) => kind === "overlap")) note(missing);
      }
      """)
    #expect(notes == ["nothing"])
  }

  @Test(Browser.isAvailable)
  func `on a phone, no stop needs scrolling to reach its choices`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      const phone = document.createElement("iframe");
      phone.srcdoc = "<!doctype html>" + document.documentElement.outerHTML.replace(/history\\.replaceState/g, "void ");
      phone.style = "width: 390px; height: 664px; border: 0";
      document.body.replaceChildren(phone);
      await new Promise((done) => { phone.onload = done; });
      const page = phone.contentDocument;
      phone.contentWindow.openTour(0);
      let reachable = 0, count = 0;
      for (const _ of tour.stops) {
        for (const choice of page.querySelectorAll("#choices button")) {
          const { x, top, bottom } = choice.getBoundingClientRect();
          count += 1;
          reachable += [top + 2, bottom - 2].every((y) => page.elementFromPoint(x + 10, y) === choice);
        }
        page.getElementById("next").click();
      }
      note(`${reachable} of ${count}`);
      """)
    #expect(notes == ["20 of 20"])
  }

  @Test(Browser.isAvailable)
  func `messages stay still if the reader prefers reduced motion`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      for (const matches of [false, true]) {
        window.matchMedia = () => ({ matches });
        goToStop(2); press("ArrowRight");
        const before = byId("messages").innerHTML;
        await frame();
        note(before === byId("messages").innerHTML);
      }
      """)
    #expect(notes == ["false", "true"])
  }

  @Test(Browser.isAvailable)
  func `a tour of buggy code opens at the first violation, and asks nothing`() async throws {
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
    let notes = try await Browser.run(
      in: Trace(header: header, events: outcome.events),
      """
      byId("open-tour").click();
      note(`${textOf("headline")} ${textOf("explanation")}`);
      press("ArrowLeft");
      note(textOf("explanation"));
      note(`${byId("bug-warning").hidden} ${tour.stops.some((stop) => stop.prediction)}`);
      """)
    let violation = try #require(outcome.violations.first)
    try #require(notes.count == 3)
    #expect(
      notes[0].hasPrefix("An invariant is violated: “\(violation.name).” \(violation.summary)"))
    #expect(notes[1].contains("That term's vote had already gone to"))
    #expect(notes[2] == "false false")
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

  @Test(Browser.isAvailable)
  func `the rule about higher terms is stated once, with or without the story`() async throws {
    let notes = try await Browser.run(
      in: committedTour(),
      """
      for (const stops of [tellStory(trace, findMoves(trace)), findMoves(trace)]) {
        const statesRule = (stop) => JSON.stringify(writeCaption(trace, stop)).includes(RULES.higherTerm);
        note(stops.filter(statesRule).map(({ kind }) => kind).join());
      }
      """)
    #expect(notes == ["denial", "restart"])
  }

  @Test(Browser.isAvailable) func `later chapters offer no tour`() async throws {
    let notes = try await Browser.run(
      in: recordedTrace(chapter: 5, faults: "power-failure"), fragment: "#stop=2",
      #"press("t"); note(byId("open-tour").hidden && byId("tour").hidden);"#)
    #expect(notes == ["true"])
  }
}
