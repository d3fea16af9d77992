import Foundation
import Raft
import Simulator
import Synchronization
import Testing

@testable import ClusterTools
@testable import Dashboard
@testable import Grading
@testable import RaftChecks
@testable import RaftTesting
@testable import Tracing

/// Tests simulation playback and message animation in a real browser.
@Suite(.concurrent, Browser.isAvailable) struct SimulationBrowserTests {
  private static let script = """
    const clock = () => byId("clock").textContent;
    const messages = () => document.querySelectorAll("#messages .message");
    const waitFrames = async (count) => { for (let i = 0; i < count; i += 1) await new Promise(requestAnimationFrame); };
    await waitFor("the beginning", () => clock() === "0.000 s" && serverElements.length === 3);
    let steps = 0;
    while (!messages().length && steps < 50) { press("ArrowRight"); steps += 1; await waitFrames(2); }
    await waitFor("a message at its sender", () => messages().length === 1
      && byId("now").textContent.includes("sends") && messages()[0].textContent.includes("RequestVote"));
    const [time, event] = [clock(), byId("now").textContent];
    press("ArrowRight");
    await waitFor("another step", () => byId("now").textContent !== event);
    press("ArrowLeft");
    await waitFor("the previous step", () => byId("now").textContent === event && clock() === time);
    press("-");
    await waitFor("a lower speed", () => byId("speed").value === "0.02");
    press("+");
    press("+");
    await waitFor("a higher speed", () => byId("speed").value === "0.1");
    press(" ");
    await waitFor("the clock running", () => view.playing && clock() > time);
    press(" ");
    await waitFrames(5);
    const pausedTime = clock();
    await waitFrames(10);
    await waitFor("the clock stopped", () => !view.playing && clock() === pausedTime);
    byId("slider").value = trace.end / 2;
    byId("slider").dispatchEvent(new Event("input"));
    await waitFor("the midpoint", () => clock() === formatSeconds(trace.end / 2) && serversWithRole("leader").length === 1);
    await waitFor("a timer", () => document.querySelectorAll("#ring .timer:not(.over)").length === 2);
    await waitFor("a log", () => document.querySelectorAll(".cell.committed").length > 1
      && byId("store").textContent === "colorblue1");
    const lost = trace.arrows.find((arrow) => arrow.isLost && arrow.start > 0);
    goTo(lost.index);
    await waitFor("a cross", () => document.querySelectorAll(".message.lost").length > 0);
    press("Home");
    await waitFor("no message", () => messages().length === 0 && clock() === "0.000 s");
    byId("speed").value = "10";
    press(" ");
    await waitFor("the end", () => !view.playing && clock() === formatSeconds(trace.end));
    byId("slider").value = trace.end / 2;
    byId("slider").dispatchEvent(new Event("input"));
    await waitFrames(5);
    const midpointTime = clock();
    byId("seed").value = "7";
    byId("seeds").requestSubmit();
    await waitFor("a new run at the same position", () => byId("title").textContent.endsWith("seed 7")
      && clock() === midpointTime);
    press("1");
    press("k");
    await waitFor("a manual fault", () => byId("manual-faults").textContent.endsWith(" kill 1")
      && serversWithRole("down").join() === "1");
    press("h");
    await waitFor("two faults", () => manualFaults.length === 2 && manualFaults[1].endsWith(" heal"));
    goToTime(view.now - 1);
    press("p");
    await waitFor("a replaced fault", () => manualFaults.length === 2 && manualFaults[1].endsWith(" pause 1"));
    press("z");
    await waitFor("one remaining fault", () => manualFaults.length === 1 && manualFaults[0].endsWith(" kill 1"));
    press("z");
    await waitFor("no faults", () => byId("manual-faults").hidden && serversWithRole("down").length === 0);
    press("s");
    await waitFor("a delay", () => manualFaults.length === 1 && manualFaults[0].endsWith(" slow 1 200")
      && serverElements[0].group.getAttribute("aria-label").includes("delayed by 200 ms"));
    press("z");
    await waitFor("no delay", () => manualFaults.length === 0
      && !serverElements[0].group.getAttribute("aria-label").includes("delayed by"));
    press("1");
    const leader = serversWithRole("leader")[0], candidate = leader % 3 + 1;
    press(String(leader));
    press("e");
    await waitFor("a leader that has no election timer", () => resultContains("election timer isn't running"));
    press(String(leader));
    press(String(candidate));
    press("e");
    await waitFor("an election", () => manualFaults[0]?.endsWith(` elect ${candidate}`)
      && serversWithRole("candidate").join() === String(candidate));
    send("break");
    await waitFor("a crash report", () => resultContains("✗ Your code crashed in this run."));
    """

  @Test func `a run can be stepped through, played, and modified`() async throws {
    let simulation = FakeSimulation()
    let driver = try LivePageDriver(.simulation, Self.script) { simulation.execute($0) }
    try simulation.start(page: driver.page)
    let notes = try await driver.run()
    driver.page.stop()
    #expect(
      notes == [
        "saw the beginning", "saw a message at its sender", "saw another step",
        "saw the previous step", "saw a lower speed", "saw a higher speed", "saw the clock running",
        "saw the clock stopped", "saw the midpoint", "saw a timer", "saw a log", "saw a cross",
        "saw no message", "saw the end", "saw a new run at the same position",
        "saw a manual fault", "saw two faults", "saw a replaced fault", "saw one remaining fault",
        "saw no faults", "saw a delay", "saw no delay",
        "saw a leader that has no election timer", "saw an election", "saw a crash report",
      ])
  }

  private func state(_ messages: String) -> String {
    let servers = (1...3).map {
      """
      {"view":{"server":\($0),"state":"\($0 == 1 ? "leader" : "follower")","term":2,"commit":0,\
      "applied":0,"last":0},"votedFor":1,"leader":1,"cut":[],"log":[],\
      "timer":\($0 == 1 ? "null" : #"{"left":1500,"full":2000}"#)}
      """
    }.joined(separator: ",")
    return #"{"servers":[\#(servers)],"store":[]\#(messages)}"#
  }

  @Test func `each message is animated once, and a lost message ends in a cross`() async throws {
    let page = Mutex<LivePage?>(nil)
    @Sendable func stateWithMessages(upTo number: Int) -> String {
      state(
        """
        ,"messages":[{"id":\(number - 1),"from":1,"to":2,"kind":"AppendEntries","reply":false,\
        "term":2,"lost":false,"progress":null},{"id":\(number),"from":3,"to":1,\
        "kind":"RequestVote","reply":true,"term":2,"lost":true,"progress":null}]
        """)
    }
    let driver = try LivePageDriver(
      .cluster,
      """
      const classes = new Set(), positions = new Set();
      new MutationObserver(() => {
        for (const group of document.querySelectorAll("#messages .message")) {
          classes.add(group.getAttribute("class"));
          positions.add(group.querySelector(".shape").getAttribute("transform"));
        }
      }).observe(byId("ring"), { subtree: true, childList: true, attributes: true });
      const timers = () => [...document.querySelectorAll("#ring .timer")]
        .map((timer) => parseInt(timer.getAttribute("stroke-dasharray")));
      // A busy browser may draw no frames while the messages are in flight. If so, send two more.
      let number = 2;
      const haveLanded = () => seenIDs.has(number) && inFlight.length === 0;
      const retrying = (isSeen) => () => {
        if (haveLanded()) send("tell " + (number += 2));
        return isSeen();
      };
      await waitFor("no reported messages", () => byId("legend").textContent.includes("aren't drawn"));
      send("tell 2");
      await waitFor("both kinds", retrying(() => classes.has("message AppendEntries")
        && classes.has("message RequestVote reply")));
      await waitFor("running timers", retrying(() => timers()[0] === 0 && timers()[1] > 0));
      await waitFor("a cross", retrying(() => classes.has("message RequestVote reply lost")));
      await waitFor("moving messages", retrying(() => positions.size > 4));
      await waitFor("an empty network", () => haveLanded()
        && !document.querySelector("#messages .message"));
      classes.clear();
      sendCommand("late " + number);
      await waitFor("no repeated animation", () => resultContains("done") && classes.size === 0);
      await waitFor("expired timers", () => timers().join() === "0,0,0");
      """
    ) { line in
      let words = line.split(separator: " ")
      let messages = stateWithMessages(upTo: words.last.flatMap { Int($0) } ?? 0)
      let updatedState = messages.replacingOccurrences(of: #""left":1500"#, with: #""left":999"#)
      page.withLock { $0?.show(words.first == "late" ? updatedState : messages) }
      return LivePage.CommandResult(succeeded: true, lines: ["done"])
    }
    page.withLock { $0 = driver.page }
    driver.page.show(state(""))
    let notes = try await driver.run()
    driver.page.stop()
    #expect(
      notes == [
        "saw no reported messages", "saw both kinds", "saw running timers", "saw a cross",
        "saw moving messages", "saw an empty network", "saw no repeated animation",
        "saw expired timers",
      ])
  }
}

/// Handles a page's commands as `simulate` does, but with the built-in model servers.
private final class FakeSimulation: Sendable {
  private let state = Mutex<(page: LivePage?, seed: UInt64, runs: Int)>((nil, 1, 0))

  func start(page: LivePage) throws {
    state.withLock { $0.page = page }
    show(try trace(), "Your own code.")
  }

  func execute(_ line: String) -> LivePage.CommandResult {
    if line.hasPrefix("seed "), let seed = UInt64(line.dropFirst(5)) {
      state.withLock { $0.seed = seed }
      show(try? trace(seed: seed), "Seed \(seed).")
    } else if line.hasPrefix("hand") {
      let text = String(line.dropFirst(5))
      let entries = (try? ManualFaults(text, serverCount: 3))?.entries ?? []
      let plan = FaultPlan(
        entries.flatMap { entry in
          (entry.command.faults([1, 2, 3], leader: 1) ?? []).map { (entry.time, $0) }
        })
      show(try? trace(seed: state.withLock { $0.seed }, plan: plan), "", manualFaults: text)
    } else {
      show(nil, "Your code crashed in this run.")
    }
    return LivePage.CommandResult(succeeded: true, lines: ["done"])
  }

  private func show(_ trace: Trace?, _ message: String, manualFaults: String = "") {
    state.withLock { state in
      if let trace {
        state.runs += 1
        state.page?.publish(trace: trace.jsonLines)
      }
      state.page?.show(
        """
        {"run":\(state.runs),"isTrouble":\(trace == nil),"said":"\(message)","byHand":"\(manualFaults)"}
        """)
    }
  }
}
