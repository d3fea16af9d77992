import Raft
import Testing
import Tracing

@testable import Dashboard

/// How pages show logs whose first entries are in a snapshot.
@Suite(.concurrent, Browser.isAvailable) struct SnapshotPageTests {
  /// S1 leads with three entries, puts two of them into a snapshot, and S2 installs that.
  private var trace: Trace {
    func state(_ role: Role, last: LogIndex, commit: LogIndex, base: LogIndex? = nil) -> Trace.State
    {
      Trace.State(
        term: 1, votedFor: 1, role: role, commitIndex: commit, lastApplied: commit,
        lastIndex: last, lastTerm: last > 0 ? 1 : 0, baseIndex: base)
    }
    func event(
      _ milliseconds: Int64, _ kind: Trace.Kind, _ id: ServerID, peer: ServerID? = nil,
      _ before: Trace.State? = nil, _ after: Trace.State? = nil
    ) -> Trace.Event {
      var event = Trace.Event(
        at: milliseconds * 1_000_000, kind, id, peer: peer, number: peer == nil ? nil : 1)
      (event.before, event.after) = (before, after)
      return event
    }
    let whole = state(.leader, last: 3, commit: 2)
    let short = state(.leader, last: 3, commit: 2, base: 2)
    let empty = state(.follower, last: 0, commit: 0)
    var events = [
      event(0, .started, 1, nil, whole), event(0, .started, 2, nil, empty),
      event(10, .changed, 1, whole, short), event(20, .sent, 1, peer: 2),
      event(30, .delivered, 2, peer: 1),
      event(30, .called, 2, peer: 1, empty, state(.follower, last: 2, commit: 2, base: 2)),
    ]
    let entries = (1...3).map { LogEntry(term: 1, command: Command("put key\($0) \($0)")) }
    events[0].log = Log.Change(kept: 0, appended: entries)
    let snapshot = Snapshot(
      lastIncludedIndex: 2, lastIncludedTerm: 1, servers: [1, 2], contents: [])
    events[3].message = .init(InstallSnapshot(term: 1, leaderID: 1, snapshot: snapshot))
    events[5].message = .init(InstallSnapshot.Reply(term: 1))
    (events[5].word, events[5].installed) = ("InstallSnapshot", 2)
    return Trace(
      header: Trace.Header(chapter: 9, servers: 2, seed: 1, scenario: "none"), events: events)
  }

  @Test func `a picture shows a snapshot in front of a log, from its moment on`() async throws {
    let noted = try await Browser.run(
      in: trace,
      """
      const say = async () => {
        await frame();
        note([...document.querySelectorAll(".server")].map((row) =>
          [...row.querySelectorAll(".snapshot, .cell")].map((part) => part.textContent).join("|")).join(" / "));
      };
      press("End"); await say();
      note(words("now"));
      press("Home"); await say();
      press("ArrowRight"); await say();
      note(words("now"));
      note(messageLabel(trace.messages.get(1)));
      """)
    #expect(
      noted == [
        "snapshot up to 2|3: 1 put key3 3 / snapshot up to 2",
        "S2: InstallSnapshot → InstallSnapshot.Reply(term 1); installs the leader's snapshot up to "
          + "2, commitIndex 0 → 2, lastApplied → 2",
        "1: 1 put key1 1|2: 1 put key2 2|3: 1 put key3 3 / ",
        "snapshot up to 2|3: 1 put key3 3 / ",
        "S1: puts everything up to 2 into a snapshot", "snapshot up to 2",
      ])
  }

  @Test func `so does the page of a run, whose store has what the snapshot has`() async throws {
    let visit = try LivePageDriver(
      .simulation,
      """
      const blocks = () => [...document.querySelectorAll(".snapshot")].map((block) => block.textContent);
      await see("the beginning", () => seats.length === 2 && blocks().length === 0);
      press("End");
      await see("two snapshots", () => blocks().join() === "snapshot up to 2,snapshot up to 2");
      await see("the store", () => at("store").textContent === "key222key111");
      goToTime(25 * MILLISECOND);
      await see("the message", () => document.querySelector(".InstallSnapshot .letter")?.textContent === "≤2");
      press("Home");
      await see("no snapshot", () => blocks().length === 0);
      """)
    visit.page.publish(trace: trace.jsonLines)
    visit.page.show(#"{"run":1}"#)
    let seen = try await visit.run()
    visit.page.stop()
    #expect(
      seen == [
        "saw the beginning", "saw two snapshots", "saw the store", "saw the message",
        "saw no snapshot",
      ])
  }
}
