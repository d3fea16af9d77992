import Curriculum
import Foundation
import Grading
import GradingSupport
import Testing

@testable import ClusterTools
@testable import Dashboard

/// Tests the dashboard in a real browser, against processes that run the reference solution.
@Suite(.exclusive, Browser.isAvailable) struct LiveBrowserTests {
  private static let script = """
    const leader = () => serversWithRole("leader").length === 1 ? serversWithRole("leader")[0] : 0;
    const follows = () => document.querySelectorAll("#ring .follows").length;
    await waitFor("a leader", () => leader() && follows() === 4);
    const first = leader();
    press("l");
    await waitFor("the leader down", () => serversWithRole("down").includes(first) && resultContains("Killed: S" + first));
    await waitFor("a new leader", () => leader() && leader() !== first && follows() === 3);
    press("k");
    await waitFor("a selection hint", () => resultContains("Select servers first"));
    byId("key").value = "color";
    byId("value").value = "dark blue";
    byId("put").click();
    await waitFor("the write", () => resultContains("Acknowledged"));
    await waitFor("the store", () => byId("store").textContent.includes("colordark blue"));
    await waitFor("committed cells", () => document.querySelectorAll(".cell.committed").length >= 4);
    byId("get").click();
    await waitFor("the value", () => resultContains("get color: dark blue"));
    press(String(first));
    press("r");
    await waitFor("all five", () => serversWithRole("down").length === 0 && follows() === 4);
    press(String(first));
    const isolated = leader();
    press(String(isolated));
    press(String(isolated % 5 + 1));
    press("c");
    await waitFor("a partition", () => document.querySelectorAll("#ring .cut").length === 6);
    await waitFor("a leader in the majority", () => serversWithRole("leader").some((server) => server !== isolated));
    await waitFor("messages", () => document.querySelector("#messages .message"));
    press("h");
    await waitFor("a healed network", () => document.querySelectorAll("#ring .cut").length === 0
      && leader() && follows() === 4);
    press("Escape");
    const candidate = leader() % 5 + 1;
    press(String(candidate));
    press("s");
    await waitFor("a delay", () => resultContains("Delayed by 200 ms: S" + candidate)
      && serverElements[candidate - 1].group.getAttribute("aria-label").includes("delayed by 200 ms"));
    press("h");
    await waitFor("no delay", () => !serverElements[candidate - 1].group.getAttribute("aria-label").includes("delayed"));
    const term = cluster.servers[candidate - 1].view.term;
    press("e");
    await waitFor("an election", () => resultContains("Election timer fired: S" + candidate)
      && cluster.servers[candidate - 1].view.term > term);
    """

  @Test func `the dashboard injects faults and shows the cluster recovering`() async throws {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-page-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    var plan = LocalCluster.Plan(
      chapter: try #require(Curriculum.chapter(4)), target: .solution,
      serverCount: 5, folder: folder, root: StepLauncher.root)
    plan.timeoutScale = 20
    let cluster = try LocalCluster(plan, runner: BuildProducts.runner)
    let session = ClusterSession(cluster: cluster, style: .plain)
    let driver = try LivePageDriver(.cluster, Self.script) { await session.handle($0) }
    let monitor = ClusterMonitor(cluster, page: driver.page)
    let notes = try await cluster.run {
      monitor.start()
      return try await driver.run()
    }
    monitor.stop()
    driver.page.stop()
    #expect(
      notes == [
        "saw a leader", "saw the leader down", "saw a new leader", "saw a selection hint",
        "saw the write",
        "saw the store", "saw committed cells", "saw the value", "saw all five", "saw a partition",
        "saw a leader in the majority", "saw messages", "saw a healed network", "saw a delay",
        "saw no delay", "saw an election",
      ])
  }
}

/// Locates the build products.
final class BuildProducts {
  static let runner = runner(ofChapter: "4")

  static func runner(ofChapter number: Substring) -> URL {
    let chapter = Int(number).flatMap(Curriculum.chapter) ?? Curriculum.chapters[0]
    return StepLauncher.forTests(chapter: chapter, anchor: BuildProducts.self).executableURL
  }
}
