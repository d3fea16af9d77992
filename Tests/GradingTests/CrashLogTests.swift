import Testing

@testable import Grading

/// What is read from the output of a child that crashed.
@Suite(.concurrent) struct CrashLogTests {
  @Test func `a continuation that is resumed twice is named in plain words`() {
    let text = """
      _Concurrency/CheckedContinuation.swift:169: Fatal error: SWIFT TASK CONTINUATION MISUSE: \
      value() tried to resume its continuation more than once, returning 7!
        0   0x0000 State.fulfill(with:) + 1 in runner at /x/Chapters/01-Tasks/State.swift:32:44
      """
    let log = CrashLog(text, signal: 4)
    #expect(
      log.reason == "the continuation of a task that waited in value() was resumed a second time")
    #expect(log.position?.line == 32)
  }

  @Test func `without a backtrace, the place is the one that an error names`() {
    let paths = ["Chapters/04-Replication/State.swift", "Chapters/04-Replication/Elections.swift"]
    func place(_ text: String) -> SourcePosition? {
      CrashLog(text, signal: 5, paths: paths).position
    }
    let text = """
      Swift/x.swift:1: Fatal error: Index out of range
      Chapter04/Elections.swift:23: Fatal error: no such server
      """
    #expect(place(text) == SourcePosition(file: paths[1], line: 23))
    // Files of the same name in other modules.
    #expect(place("Solution04/State.swift:23: Fatal error") == nil)
    #expect(place("Chapter03/State.swift:23: Fatal error") == nil)
    let traced = "\n  0   0x0 State.f() in runner at /x/Chapters/04-Replication/State.swift:7:1"
    #expect(place(text + traced) == SourcePosition(file: paths[0], line: 7))
  }

  @Test func `what the watchdog said first counts, and not what the stopped code did then`() {
    let memory = "watchdog: this process takes more memory than it may\n"
    let loop = "watchdog: this job computes on and on and never suspends\n"
    let tooMuch = CrashLog(memory + loop, signal: 5)
    #expect(tooMuch.hangReason == nil)
    #expect(tooMuch.reason == "it took more memory than it may have")
    #expect(
      CrashLog(loop + memory, signal: 5).hangReason?.contains("a loop without an end") == true)
  }
}
