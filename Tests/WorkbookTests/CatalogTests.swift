import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import MutationTesting

@Suite(.concurrent) struct CatalogTests {
  private static let text = """
    # Chapter 1, Tasks: mistakes and variants

    ## Mutants

    ### reads-nothing: 1.1.contents
    Why people make this mistake.
    ```diff readInTurn
    + return []
    ```

    ### two-functions: 1.6.wakes
    ```diff fulfill
    - for waiter in waiters { waiter.resume(returning: value) }
    …
    - return true
    + return waiters.isEmpty
    ```
    Then:
    ```diff value()
    - if let fulfilled { return fulfilled }
    ```

    ### swapped: 1.3.order
    ```diff
      for try await (place, text) in group {
    -   contents[place] = text
    +   contents.append(text)
      }
    ```

    ### real-time: 1.7 handed-in.time
    ```diff
    - self.clock = clock
    + self.clock = ContinuousClock()
    ```

    ## Variants

    ### in-one-line: 1.10
    ```diff speedup
    + 1 / (1 - fraction + fraction / Double(workers))
    ```
    """

  private let tasks = Curriculum.chapters[0]

  @Test func `an entry has a step, a rule and changes`() {
    let catalogue = Catalog(Self.text, file: "M.md")
    let mutants = catalogue.mutants
    #expect(catalogue.errors == [])
    #expect(
      mutants.map(\.name) == [
        "reads-nothing", "two-functions", "swapped", "real-time", "in-one-line",
      ])
    #expect(mutants.map(\.step.number) == ["1.1", "1.6", "1.3", "1.7", "1.10"])
    #expect(
      mutants.map(\.brokenRule) == [
        "1.1.contents", "1.6.wakes", "1.3.order", "handed-in.time", nil,
      ])
    #expect(mutants.map(\.position.line) == [5, 11, 23, 31, 39])
    #expect(mutants[1].patches.map(\.function) == ["fulfill", "value()"])
    #expect(mutants[1].patches[0].hunks.map(\.position.line) == [13, 15])
  }

  @Test func `an entry is applied to the solution without its markers`() throws {
    let solution = SourceFile(try MarkedSource(TestWorkbook.solution(of: tasks)).stripped)
    let mutants = Catalog(Self.text, file: "M.md").mutants
    let texts = try mutants.map { try $0.applied(to: solution) }
    #expect(!texts.contains { $0.contains("// BEGIN") || $0.contains("todo(") })
    #expect(texts[0].contains("async throws -> [String] {\n    return []\n  }\n"))
    #expect(
      texts[1].contains("    fulfilled = value\n    waiters = []\n    return waiters.isEmpty\n  }"))
    #expect(texts[1].contains("func value() async -> Int {\n    return await"))
    #expect(
      texts[2]
        == solution.text.replacingOccurrences(
          of: "contents[place] = text", with: "contents.append(text)"))
  }

  /// A catalogue's text after `## Mutants`, and what is wrong with it.
  @Test(arguments: [
    ("### a\n```diff x\n+ y\n```", "M.md:2: a mutant is '### NAME: RULE'"),
    ("### a: 1.1\n```diff x\n+ y\n```", "M.md:2: a mutant is '### NAME: RULE'"),
    ("### a: 1.99.r\n```diff x\n+ y\n```", "M.md:2: there is no step 1.99"),
    ("### a: 1.1.r", "M.md:2: a: it changes nothing: no ```diff follows"),
    (
      "### a: 1.1.r\n```swift\ny\n```",
      "M.md:2: a: it changes nothing: no ```diff follows\nM.md:3: a change is a ```diff"
    ),
    (
      "### a: 1.1.r\n```diff x\n+ y",
      "M.md:2: a: it changes nothing: no ```diff follows\nM.md:3: this fence is not closed"
    ),
    (
      "### a: 1.1.r\n```diff x\n- y\n```\n```diff x\n- y\n…\nz\n```",
      "M.md:9: a line of a diff begins with '-', '+' or a space"
    ),
    (
      "### a: 1.1.r\n```diff x\n- y\n```\n```diff\n+ y\n```",
      "M.md:7: show a line beside the new ones, or, for a whole body, name its function"
    ),
    (
      "### a: 1.1.r\n```diff x\n- y\n```\n```diff x\n  y\n```",
      "M.md:7: this diff changes nothing"
    ),
    ("## Others", "M.md:2: there is no section 'Others': only Mutants, Variants and Experiments"),
    (
      "### a: 1.1.r\n```diff x\n+ y\n```\n## Variants\n### a: 1.1\n```diff x\n+ z\n```",
      "M.md:7: there are two entries called 'a'"
    ),
    (
      "## Variants\n### a: 1.1.r\n```diff x\n+ z\n```",
      "M.md:3: a variant is '### NAME: STEP'"
    ),
  ])
  func `a mistake is named with its file and line`(_ text: String, _ problems: String) {
    let errors = Catalog("## Mutants\n" + text, file: "M.md").errors.map(\.description)
    #expect(errors == problems.components(separatedBy: "\n"))
  }

  @Test(arguments: [
    ("```diff nowhere\n+ x\n```", "the solution has no function nowhere"),
    ("```diff\n- not there\n```", "these lines are not in the solution"),
    (
      "```diff\n- let twice = 1\n```",
      "these lines are in the solution 2 times: name the function after ```diff, or show a line more"
    ),
  ])
  func `a change that does not fit is named with its file and line`(
    _ change: String, _ problem: String
  ) throws {
    let text = "## Mutants\n### a: 1.1.r\n" + change
    let mutant = try #require(Catalog(text, file: "M.md").mutants.first)
    let solution = SourceFile(
      "func a() {\n  let twice = 1\n}\nfunc b() {\n    let twice = 1\n}\n")
    let error = #expect(throws: CatalogError.self) { try mutant.applied(to: solution) }
    #expect(error?.description == "M.md:4: \(problem)")
  }

  /// A change to `f`, and what is between its braces then.
  @Test(arguments: [
    ("-   b()", "a()\n    // Why.\n    c {\n      d()\n    }"),
    ("+ a()\n…\n- a()", nil),
    ("  a()\n- b()\n  c {\n+   e()", "a()\n    c {\n      e()\n      d()\n    }"),
    ("  a()\n+ b()\n…\n- b()", "a()\n    b()\n    // Why.\n    c {\n      d()\n    }"),
    ("+ e {\n+   f()\n+ }", "e {\n      f()\n    }"),
  ])
  func `code is found without its comments, and a line may move`(
    _ diff: String, _ body: String?
  ) throws {
    let text = "## Mutants\n### a: 1.1.r\n```diff f\n\(diff)\n```"
    let catalogue = Catalog(text, file: "M.md")
    #expect(catalogue.errors.isEmpty == (body != nil))
    guard let body else { return }
    let head = "actor A {\n  func f() {\n    "
    let solution = head + "a()\n    // Why.\n    b()\n    c {\n      d()\n    }\n  }\n}"
    let changed = try catalogue.mutants[0].applied(to: SourceFile(solution))
    #expect(changed == head + body + "\n  }\n}")
  }

  @Test func `a base name that several functions have needs labels`() throws {
    let counter = Curriculum.chapters[1]
    let text = "## Mutants\n### a: 2.2.r\n```diff increment\n+ x\n```"
    let mutant = try #require(Catalog(text, file: "M.md").mutants.first)
    let error = #expect(throws: CatalogError.self) {
      try mutant.applied(to: SourceFile(TestWorkbook.solution(of: counter)))
    }
    #expect(
      error?.description
        == "M.md:4: there are several functions increment: say which, with its labels")
  }

  @Test func `twins and copies of the solution are found before anything is built`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write(
      """
      ## Mutants
      ### one: 1.1.r
      ```diff readInTurn
      + return []
      ```
      ### other: 1.1.r
      ```diff readInTurn
      +
      +   return []
      ```
      ### none: 1.4.r
      ```diff load
      + let disk = disk
      + return try await threads.run { try disk.readBlocking(name) }
      ```
      """, to: "Tests/Mutants/01-Tasks.md")
    #expect(await folder.run("certify 1") == 1)
    #expect(
      folder.errors.text
        == "Tests/Mutants/01-Tasks.md:6: other is the same code as one\n"
        + "Tests/Mutants/01-Tasks.md:11: none is the same code as the solution\n")
    #expect(!folder.exists(".build"))
  }

  @Test func `a name that is not there gets a suggestion`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    try folder.write(Self.text, to: "Tests/Mutants/01-Tasks.md")
    #expect(await folder.run("certify 1 --only two-function") == 2)
    #expect(
      folder.errors.text
        == "There is no mutant or variant 'two-function'. Did you mean 'two-functions'?\n"
        + "  swift run workbook help certify\n")
  }
}

@Suite(.concurrent) struct CertificateTests {
  private let tasks = Curriculum.chapters[0]

  private func mutant(_ name: String, breaks: String?) -> Mutant {
    Mutant(
      name: name, place: SourcePosition(file: "M.md", line: 7), step: tasks.steps[1],
      kind: breaks.map { .mutant(rule: $0) } ?? .variant)
  }

  private func grade(_ rules: [String?]) -> Certifier.Grade {
    let verdicts = zip(tasks.steps, rules).map { step, rule in
      StepResult(
        step: step, status: rule == nil ? .passed : .failed,
        violation: rule.map { RuleViolation(Rule($0, "The rule.", section: "§1"), "It happened.") })
    }
    return .results(verdicts)
  }

  @Test func `a mutant is killed at its step by its rule and in no other way`() {
    func status(_ breaks: String?, _ rules: [String?]) -> Certificate.Status {
      Certificate(of: mutant("m", breaks: breaks), graded: grade(rules)).status
    }
    #expect(status("1.2.a", [nil, "1.2.a"]) == .killed)
    #expect(status("1.2.a", [nil, nil]) == .survived)
    #expect(status("1.2.a", [nil, "1.2.b"]) == .misattributed(step: "1.2", rule: "1.2.b"))
    #expect(status("1.2.a", ["1.1.a", "1.2.a"]) == .misattributed(step: "1.1", rule: "1.1.a"))
    #expect(status(nil, [nil, nil, nil]) == .accepted)
    #expect(
      status(nil, [nil, nil, "1.3.a"])
        == .rejected(step: "1.3", rule: "1.3.a", message: "It happened."))
    let extra = Curriculum.chapters[3].steps[10]
    let open = StepResult(step: extra, status: .todo, unimplementedStep: extra.heading)
    #expect(
      Certificate(of: mutant("m", breaks: nil), graded: .results([open])).status == .accepted)
  }

  @Test func `the matrix shows each step of each mutant and what went wrong`() {
    let certificates = [
      Certificate(of: mutant("killed", breaks: "1.2.a"), graded: grade([nil, "1.2.a"])),
      Certificate(of: mutant("survivor", breaks: "1.2.a"), graded: grade([nil, nil])),
      Certificate(
        of: mutant("typo", breaks: "1.2.a"), graded: .doesNotCompile("cannot find 'x' in scope")),
      Certificate(
        of: mutant("right", breaks: nil), graded: grade(Array(repeating: nil, count: 10))),
    ]
    #expect(
      certificates.matrix(of: tasks, style: .plain) == [
        "01 Tasks",
        "  mutants   1.1  1.2  1.3  1.4  1.5  1.6  1.7  1.8  1.9  1.10",
        "  killed      ✓    ✗    ·    ·    ·    ·    ·    ·    ·     ·",
        "  survivor    ✓    ✓    ·    ·    ·    ·    ·    ·    ·     ·",
        "  typo        ·    ·    ·    ·    ·    ·    ·    ·    ·     ·",
        "",
        "  variants  1.1  1.2  1.3  1.4  1.5  1.6  1.7  1.8  1.9  1.10",
        "  right       ✓    ✓    ✓    ✓    ✓    ✓    ✓    ✓    ✓     ✓",
        "",
        "  M.md:7: survivor survived: nothing found that it breaks 1.2.a.",
        "  M.md:7: typo does not compile: cannot find 'x' in scope",
      ])
    #expect(
      certificates.summary
        == "1 of 3 mutants killed at their step by their rule, 1 of 1 variants accepted; 1 survived; "
        + "1 do not compile.")
    let narrow = certificates.matrix(of: tasks, style: TextStyle(width: 60, usesColor: false))
    #expect(
      narrow[3...4] == ["  killed", "    ✓    ✗    ·    ·    ·    ·    ·    ·    ·     ·"])
  }
}
