import Contracts
import Curriculum06
import Dashboard
import Foundation
import Testing

/// The page on which the ends of operations can be moved, in a real browser.
@Suite(.concurrent, Browser.isAvailable) struct HistoryPageTests {
  @Test func `an answer is possible again when its operation overlaps the put`() async throws {
    let history = [ClientOperation]().then([.put(1, "x", 1), .get(2, "x", 0)])
    let noted = try await Browser.run(
      in: HistoryPage(history).html,
      """
      const verdict = () => note(words("linearizable") + " " + words("sequential"));
      verdict();
      const call = document.querySelectorAll(".end")[2];
      for (let times = 0; times < 2; times += 1) {
        call.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft" }));
      }
      verdict();
      note([...document.querySelectorAll(".bar")].map((bar) => bar.textContent).join());
      """)
    #expect(
      noted == [
        "Linearizable: no. No order explains client 2's get x → no value. "
          + "Sequentially consistent: yes. The numbers show an order.",
        "Linearizable: yes. The numbers show an order that explains the answers. "
          + "Sequentially consistent: yes.", "2,1",
      ])
  }

  @Test func `the page judges every small history rightly`() async throws {
    let histories =
      HistoryEnumerator.overlapping(upTo: 3)
      + HistoryEnumerator.serial(upTo: 3, isSingleWriter: false)
    let pages = try histories.map { String(decoding: try HistoryPage.json($0), as: UTF8.self) }
    let verdicts = histories.map {
      [ConsistencyOracle.isLinearizable($0), ConsistencyOracle.isSequential($0)]
    }
    let noted = try await Browser.run(
      in: HistoryPage(histories[0]).html,
      """
      const histories = [\(pages.joined(separator: ","))];
      const verdicts = \(verdicts);
      const wrong = histories.filter((history, place) =>
        (linearization(history) !== null) !== verdicts[place][0]
          || (sequentialOrder(history) !== null) !== verdicts[place][1]);
      note(histories.length);
      note(JSON.stringify(wrong.slice(0, 1)));
      """)
    #expect(histories.count > 500)
    #expect(noted == ["\(histories.count)", "[]"])
  }
}
