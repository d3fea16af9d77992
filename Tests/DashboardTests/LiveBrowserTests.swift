import Curriculum
import Foundation
import Grading
import Testing

@testable import ClusterTools
@testable import Dashboard

/// The live page in a real browser, on real processes of the reference.
@Suite(.exclusive, Browser.isAvailable) struct LiveBrowserTests {
  private static let script = """
    const leader = () => drawn("leader").length === 1 ? drawn("leader")[0] : 0;
    const follows = () => document.querySelectorAll("#ring .follows").length;
    await see("a leader", () => leader() && follows() === 4);
    const first = leader();
    press("l");
    await see("the leader down", () => drawn("down").includes(first) && said("Killed: S" + first));
    await see("a new leader", () => leader() && leader() !== first && follows() === 3);
    press("k");
    await see("advice", () => said("Choose servers first"));
    at("key").value = "colour";
    at("value").value = "dark blue";
    at("put").click();
    await see("the write", () => said("Acknowledged"));
    await see("the store", () => at("store").textContent.includes("colourdark blue"));
    await see("committed cells", () => document.querySelectorAll(".cell.committed").length >= 4);
    at("get").click();
    await see("the value", () => said("get colour: dark blue"));
    press(String(first));
    press("r");
    await see("all five", () => drawn("down").length === 0 && follows() === 4);
    press(String(first));
    const cut = leader();
    press(String(cut));
    press(String(cut % 5 + 1));
    press("c");
    await see("a cut", () => document.querySelectorAll("#ring .cut").length === 6);
    await see("a leader of the majority", () => drawn("leader").some((one) => one !== cut));
    await see("messages", () => document.querySelector("#messages .message"));
    press("h");
    await see("a whole network", () => document.querySelectorAll("#ring .cut").length === 0
      && leader() && follows() === 4);
    press("Escape");
    const stands = leader() % 5 + 1;
    press(String(stands));
    press("s");
    await see("it slow", () => said("Slow by 200 ms: S" + stands)
      && seats[stands - 1].group.getAttribute("aria-label").includes("slow by 200 ms"));
    press("h");
    await see("it quick", () => !seats[stands - 1].group.getAttribute("aria-label").includes("slow"));
    const term = seen.servers[stands - 1].view.term;
    press("e");
    await see("an election", () => said("The election timer has run out: S" + stands)
      && seen.servers[stands - 1].view.term > term);
    """

  @Test func `the page breaks a cluster, and shows it come back`() async throws {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-page-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    let plan = LocalCluster.Plan(
      chapter: try #require(Curriculum.chapter(4)), subject: .solution,
      servers: 5, folder: folder, root: StepRunner.root(), startLimit: .seconds(600))
    let fleet = try LocalCluster(plan, runner: Anchor.runner)
    let session = ClusterSession(fleet: fleet, style: .plain)
    let visit = try LivePageDriver(.cluster, Self.script) { await session.handle($0) }
    let watch = ClusterMonitor(fleet, page: visit.page)
    let seen = try await fleet.run {
      watch.start()
      return try await visit.run()
    }
    watch.stop()
    visit.page.stop()
    #expect(
      seen == [
        "saw a leader", "saw the leader down", "saw a new leader", "saw advice", "saw the write",
        "saw the store", "saw committed cells", "saw the value", "saw all five", "saw a cut",
        "saw a leader of the majority", "saw messages", "saw a whole network", "saw it slow",
        "saw it quick", "saw an election",
      ])
  }
}

/// Where the products of the build are.
final class Anchor {
  static let runner = runner(ofChapter: "4")

  static func runner(ofChapter number: Substring) -> URL {
    let chapter = Int(number).flatMap(Curriculum.chapter) ?? Curriculum.chapters[0]
    return StepRunner.forTests(of: chapter, anchor: Anchor.self).runner
  }
}
