import Contracts
import Curriculum06
import Foundation
import Live
import Testing

/// The page on which the ends of operations can be moved, in a real browser.
@Suite(.concurrent, Browser.isThere) struct JudgePageTests {
  @Test func `an answer is possible again when its operation overlaps the put`() async throws {
    let history = [ClientOperation]().then([.put(1, "x", 1), .get(2, "x", 0)])
    let noted = try await Browser.walk(
      through: JudgePage(history).html,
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
    let histories = EveryHistory.overlapping(upTo: 3) + EveryHistory.inTurn(upTo: 3, isOwned: false)
    let pages = try histories.map { String(decoding: try JudgePage.json($0), as: UTF8.self) }
    let verdicts = histories.map { [Truth.isLinearizable($0), Truth.isSequential($0)] }
    let noted = try await Browser.walk(
      through: JudgePage(histories[0]).html,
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
