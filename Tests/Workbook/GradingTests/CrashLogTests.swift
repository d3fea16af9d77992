import Testing

@testable import Grading

/// Tests parsing the output of a child process that crashed.
@Suite(.concurrent) struct CrashLogTests {
  @Test func `resuming a continuation twice is explained in plain language`() {
    let text = """
      _Concurrency/CheckedContinuation.swift:169: Fatal error: SWIFT TASK CONTINUATION MISUSE: \
      value() tried to resume its continuation more than once, returning 7!
        0   0x0000 State.fulfill(with:) + 1 in runner at /x/Chapters/01-Tasks/State.swift:32:44
      """
    let log = CrashLog(text, signal: 4)
    #expect(
      log.reason == "the continuation created in value() was resumed twice")
    #expect(log.position?.line == 32)
  }

  @Test func `without a backtrace, the source location comes from the error message`() {
    let paths = ["Chapters/04-Replication/State.swift", "Chapters/04-Replication/Elections.swift"]
    func position(_ text: String) -> SourcePosition? {
      CrashLog(text, signal: 5, paths: paths).position
    }
    let text = """
      Swift/x.swift:1: Fatal error: Index out of range
      Chapter04/Elections.swift:23: Fatal error: no such server
      """
    #expect(position(text) == SourcePosition(file: paths[1], line: 23))
    // Files with the same name in other modules don't count.
    #expect(position("Solution04/State.swift:23: Fatal error") == nil)
    #expect(position("Chapter03/State.swift:23: Fatal error") == nil)
    let backtrace = "\n  0   0x0 State.f() in runner at /x/Chapters/04-Replication/State.swift:7:1"
    #expect(position(text + backtrace) == SourcePosition(file: paths[0], line: 7))
  }

  @Test func `only the watchdog's first message counts`() {
    let memoryMessage = "watchdog: this process exceeded its memory limit\n"
    let loopMessage = "\(ExceededLimit.loop.marker)\n"
    let log = CrashLog(memoryMessage + loopMessage, signal: 5)
    #expect(log.exceededLimit == .memory)
    #expect(log.reason == "it exceeded the memory limit")
    #expect(
      CrashLog(loopMessage + memoryMessage, signal: 5).exceededLimit == .loop)
  }

  @Test(arguments: [
    "  3 [ra] 0x00007f helper(_:) + 152 in chapter.so",
    "  3 [ra] 0x00007f <unknown> in chapter.so",
    "  3 [ra] 0x000055 State.first() + 152 in Runner01",
    "  3 [ra] 0x000055 closure #1 in State.first() + 9 in Runner01 at /<compiler-generated>",
    "LoadedChapter/Helpers.swift:3: Fatal error: no", "...",
  ])
  func `the grader isn't blamed for a learner's frame that has no line number`(_ line: String) {
    let trap = "  0 0x00007f _assertionFailure(_:) + 623 in libswiftCore.so"
    let grader =
      "  9 [async] 0x000055 run() in Runner01 at /w/Sources/Simulation/Grading/Check.swift:11"
    func blamedLine(_ lines: String...) -> Int? {
      let paths = ["Chapters/01-Tasks/Mine/Helpers.swift"]
      return CrashLog(lines.joined(separator: "\n"), signal: 4, paths: paths).graderPosition?.line
    }
    #expect(blamedLine(trap, grader) == 11)
    #expect(blamedLine(trap, line, grader) == nil)
  }

  @Test(arguments: ["/Zoë's Raft", "/me/Sources/raft", "/Solutions/raft", "/Chapters", "/at 9:30"])
  func `the clone's location doesn't affect who is blamed`(_ root: String) {
    func log(_ paths: String...) -> CrashLog {
      let frames = paths.map { "  0 0x0 f() + 1 in Runner01 at \(root)/\($0):7:1" }
      return CrashLog(frames.joined(separator: "\n"), signal: 4)
    }
    let (helper, grader) = (
      "Chapters/01-Tasks/Sources/Mine.swift", "Sources/Simulation/Grading/Check.swift"
    )
    #expect(log("Sources/Raft/Log.swift", helper, grader).position?.file == helper)
    #expect(log("Sources/Raft/Log.swift", helper, grader).graderPosition == nil)
    #expect(log("Sources/Raft/Log.swift", grader).graderPosition?.file == grader)
  }
}
