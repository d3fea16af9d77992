import Testing

@testable import CLI

@Suite(.concurrent) struct FileMergeTests {
  private static let base = """
    import Contracts

    /// Old overview.
    public actor State {
      // Old section.
      let timer: Timer
      var votes = 0

      public init(_ setup: Setup) {
        timer = setup.timer
      }

      // MARK: - Old heading

      /// Old summary.
      public func vote() -> Bool {
        todo("3.1 Voting")
      }

      func provided() -> Int { retired() }

      func retired() -> Int { 1 }
    }

    """

  private static let upstream = """
    import Contracts

    /// New overview.
    public actor State {
      // New section.
      let timer: Timer
      let clock: Clock
      var votes = 0

      public init(_ setup: Setup) {
        clock = setup.clock
        timer = Stopwatch(setup.timer)
      }

      // MARK: - New heading

      /// New summary.
      public func vote() -> Bool {
        todo("3.1 Voting")
      }

      func provided() -> Int { 2 }
    }

    extension State {
      func added() {}
    }

    """

  private func merge(
    _ learner: String, granularity: FileMerge.Granularity = .line
  ) throws(MergeConflict) -> FileMerge {
    try FileMerge(
      "State.swift", base: Self.base, learner: learner, upstream: Self.upstream,
      granularity: granularity)
  }

  @Test(arguments: [
    ("todo(\"3.1 Voting\")", "votes > 0"),
    ("todo(\"3.1 Voting\")", "let half = (votes +\n    todo(\"3.1 Voting\")"),
    ("import Contracts\n", "import Contracts\nimport Foundation\n"),
    ("var votes = 0\n", "var votes = 0\n  /// Mine.\n  var seen: [Int] = [\n    1,\n  ]\n"),
    ("var votes = 0\n", "var votes = 0\n  enum Phase {\n    case idle\n  }\n"),
    ("var votes = 0\n", "var votes = 0\n  let art = \"\"\"\n    func {\n    \"\"\"\n"),
    ("var votes = 0\n", "var votes = 0\n  #if DEBUG\n  var log = \"\"\n  #endif\n"),
    ("var votes = 0\n", "var votes = 0\n  func vote(for id: Int) {}\n"),
    ("  public func vote", "  @discardableResult\n  public func vote"),
    ("  public func vote", "  /// My explanation.\n  public func vote"),
    ("heading\n\n", "heading\n\n  // My note.\n  /* let old = 1\n  */\n"),
    ("Voting\")\n  }", "Voting\")\n  }\n\n  // My note.\n  private func helper() {}"),
    ("import Contracts\n", "// My name.\nimport Contracts\n\nstruct Mine {\n  var a = 1\n}\n"),
  ])
  func `the result is the learner's edit applied to the new file`(_ old: String, _ new: String)
    throws
  {
    let learner = Self.base.replacing(old, with: new)
    try #require(learner != Self.base)
    let merge = try merge(learner)
    #expect(merge.text == Self.upstream.replacing(old, with: new))
    #expect(merge.edited == [])
  }

  @Test func `a comment is updated even if the learner added code below it`() throws {
    let text = try merge(Self.base.replacing("  let timer", with: "  var mine = 1\n  let timer"))
      .text
    #expect(text.contains("{\n  var mine = 1\n  // New section.\n  let timer"))
    #expect(!text.contains("Old"))
  }

  @Test(arguments: ["{ retired() }  // Mine.", "{\n    // Mine.\n    retired(\n    )\n  }"])
  func `comments and wrapping don't hold back a change to provided code`(_ body: String) throws {
    let merge = try merge(
      Self.base.replacing("{ retired() }", with: body), granularity: .declaration)
    #expect(
      merge.text == Self.upstream.replacing("  func provided", with: "  // Mine.\n  func provided"))
    #expect(merge.edited == [])
  }

  @Test(arguments: ["    ", "\t"])
  func `new lines get the learner's indentation`(_ unit: String) throws {
    #expect(
      try merge(Self.base.replacing("  ", with: unit)).text
        == Self.upstream.replacing("  ", with: unit))
  }

  @Test func `a comment that the learner removed stays removed`() throws {
    let text = try merge(Self.base.replacing("/// Old overview.", with: "/// My design.")).text
    #expect(text == Self.upstream.replacing("/// New overview.", with: "/// My design."))
  }

  @Test func `changes to different lines of an initializer are combined`() throws {
    let merge = try merge(
      Self.base.replacing("setup.timer\n", with: "setup.timer\n    votes = 1\n"))
    #expect(merge.text == Self.upstream.replacing("timer)\n", with: "timer)\n    votes = 1\n"))
    #expect(merge.edited == ["init"])
    #expect(merge.outdated == [])
  }

  @Test func `provided code that both sides changed is kept, along with what it calls`() throws {
    let merge = try merge(Self.base.replacing("{ retired() }", with: "{ retired() + 1 }"))
    #expect(merge.text.contains("{ retired() + 1 }\n\n  func retired() -> Int { 1 }\n}"))
    #expect(merge.edited == ["provided"])
    #expect(merge.outdated == ["provided"])
  }

  @Test func `an edited file of earlier functions keeps all of its code`() throws {
    let text = try merge(Self.base.replacing("votes = 0", with: "votes = 1"), granularity: .file)
      .text
    #expect(text.contains("{ retired() }") && text.contains("timer = setup.timer"))
    #expect(text.contains("/// New summary."))
  }

  @Test(arguments: [
    (
      "var votes = 0", "var votes = 0\n  var clock = 0",
      "the new State.swift declares its own `clock`"
    ),
    ("todo(\"3.1 Voting\")", "if votes > 0 {", "the braces in State.swift are unbalanced"),
  ])
  func `an ambiguous merge is refused`(_ old: String, _ new: String, _ reason: String) {
    #expect(throws: MergeConflict(reason: reason)) {
      try merge(Self.base.replacing(old, with: new))
    }
  }
}
