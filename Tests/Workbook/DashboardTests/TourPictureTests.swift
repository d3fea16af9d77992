import Foundation
import Grading
import GradingSupport
import Testing

/// Checks that the tour's pictures show what its captions say, and that it can be presented.
@Suite(.concurrent, Browser.isAvailable) struct TourPictureTests {
  private func notes(_ script: String) async throws -> [String] {
    let page: URL = StepLauncher.root.appending(path: "Chapters/00-Introduction/tour.html")
    let stillness: String = "window.matchMedia = () => ({ matches: true });"
    return try await Browser.run(in: Data(contentsOf: page), stillness + script)
  }

  @Test func `every change that a message causes has that message in its picture`() async throws {
    let notes: [String] = try await notes(
      """
      let count = 0;
      tour.stops.forEach(({ kind, caption, servers }, position) => {
        if (caption || ["candidacy", "append", "crash", "restart", "partition", "healing", "end"].includes(kind)) return;
        goToStop(position);
        const titles = [...document.querySelectorAll("#messages title")].map((title) => title.textContent);
        if (servers.every((number) => titles.some((title) => title.includes(`→ S${number}:`)))) count += 1;
        else note(textOf("headline"));
      });
      note(count > 20);
      """)
    #expect(notes == ["true"])
  }

  @Test func `the second stop draws both clients and their writes`() async throws {
    let notes: [String] = try await notes(
      """
      goToStop(1);
      for (const client of document.querySelectorAll(".client:not(.absent)")) {
        note(`${client.getAttribute("aria-label")}: ${client.querySelectorAll(".arrow").length}`);
      }
      """)
    #expect(notes == ["Ann, put x 1: 2", "Bob, put x 2: 1"])
  }

  @Test func `a symbol is explained when it's first drawn, and no sooner`() async throws {
    let notes: [String] = try await notes(
      """
      const drawn = new Set();
      tour.stops.forEach((_, position) => {
        goToStop(position);
        for (const letter of document.querySelectorAll("#messages .letter")) drawn.add(letter.textContent || "✕");
        const legend = ` ${textOf("new-symbols")} ${textOf("known-symbols")}`.replace(/ A (message|dashed|solid)/g, "");
        for (const symbol of "V✓–♥A✕") {
          if (legend.includes(` ${symbol} `) !== drawn.has(symbol)) note(`${symbol} at ${position + 1}`);
        }
      });
      note(drawn.size);
      """)
    #expect(notes == ["6"])
  }

  @Test func `a clicker steps through the tour, which ends without a link to raw Markdown`()
    async throws
  {
    let notes: [String] = try await notes(
      """
      for (const key of ["PageDown", "PageDown", "PageUp"]) { press(key); note(location.hash); }
      press("End");
      note(byId("ending").querySelector("a").hidden);
      note(byId("ending").innerText.includes("swift run workbook book"));
      """)
    #expect(notes == ["#stop=2", "#stop=3", "#stop=2", "true", "true"])
  }
}
