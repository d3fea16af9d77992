import Foundation
import Grading
import Testing

@testable import CommandSupport

/// How `carry` and `diff` treat the files and extensions that a learner adds.
@Suite(.concurrent) struct AddedCodeTests {
  private let helpers: String = "Chapters/03-Elections/Helpers.swift"
  private let quorum: String = "votes.count > (peers.count + 1) / 2"

  @Test func `a helper is carried from an added file`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "hasWon()")])
    defer { workbook.remove() }
    let helper = "  func hasWon() -> Bool { \(quorum) }\n"
    try workbook.write("import Raft\n\nextension State {\n\(helper)}\n", to: helpers)
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(CarryFixture.path).contains(helper))
    #expect(await workbook.run("diff 4") == 0)
    #expect(workbook.output.text.contains("\nElections.swift: carried 3.5\n"))
  }

  @Test(arguments: [
    ("private func half(_ n: Int) -> Int {\n  n / 2\n}\n", "half(peers.count + 1)"),
    ("extension Int {\n  var half: Int { self / 2 }\n}\n", "(peers.count + 1).half"),
    (
      "struct Half {\n  let of: Int\n}\n\nextension Half {\n  var value: Int { of / 2 }\n}\n",
      "Half(of: peers.count + 1).value"
    ),
  ])
  func `a function brings the types that it needs, and later edits to them`(
    _ declaration: String, _ call: String
  ) async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "votes.count > \(call)")])
    defer { workbook.remove() }
    for text in [declaration, declaration.replacing("/ 2", with: ">> 1")] {
      try workbook.write(text, to: helpers)
      #expect(await workbook.run("carry 4") == 0)
      #expect(try workbook.read(CarryFixture.path).contains(call))
      let types = try workbook.read("Chapters/04-Replication/CarriedTypes.swift")
      #expect(types.hasSuffix("there.\n\n" + text.replacing("private ", with: "")))
    }
  }

  @Test func `nothing is added to a chapter that can't be verified`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "votes.count > half(peers.count + 1)")])
    defer { workbook.remove() }
    try workbook.write("func half(_ n: Int) -> Int { n / 2 }\n", to: helpers)
    let evaluator = FakeEvaluator(errors: { $0.contains("todo(") ? ["broken"] : [] })
    #expect(await workbook.run("carry 4", with: evaluator) == 0)
    #expect(workbook.output.text.contains("(\(helpers):1)"))
    #expect(!workbook.exists("Chapters/04-Replication/CarriedTypes.swift"))
  }

  @Test func `an added file with unbalanced braces is named`() async throws {
    let workbook = try CarryFixture.makeWorkbook()
    defer { workbook.remove() }
    try workbook.write("extension State {\n", to: helpers)
    #expect(await workbook.run("carry 4") == 1)
    #expect(workbook.errors.text.hasPrefix("The braces in \(helpers) are unbalanced"))
  }

  @Test func `diff shows an added file, with its control characters escaped`() async throws {
    let workbook = try CarryFixture.makeWorkbook()
    defer { workbook.remove() }
    try workbook.write("// Mine\u{1B}[2J\nlet limit = 3\n", to: helpers)
    #expect(await workbook.run("diff 3") == 0)
    #expect(
      workbook.output.text.contains(
        "\nHelpers.swift: added\n    - // Mine\\u{1B}[2J\n    - let limit = 3\n"))
    #expect(await workbook.run("diff 3 --json") == 0)
    #expect(workbook.output.text.contains(#""added":["Helpers.swift"]"#))
  }

  @Test func `diff finds a step that has moved to an added file`() async throws {
    let workbook = try CarryFixture.makeWorkbook([("func observe(", "func unused(")])
    defer { workbook.remove() }
    try workbook.write("extension State {\n  func observe(_ term: Term) { mine() }\n}", to: helpers)
    #expect(await workbook.run("diff 3.1") == 0)
    #expect(workbook.output.text.contains("\n  observe(_:)\n    - mine()\n"))
  }

  @Test func `diff shows a fix that was made in a carried function`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "votes.count > 1")])
    defer { workbook.remove() }
    #expect(await workbook.run("carry 4") == 0)
    let carried = try workbook.read(CarryFixture.path)
    try workbook.write(
      carried.replacing("votes.count > 1", with: "votes.count > 2"), to: CarryFixture.path)
    #expect(await workbook.run("diff 4") == 0)
    #expect(workbook.output.text.contains("\nElections.swift: edited here\n"))
    #expect(workbook.output.text.collapsingWhitespace.contains("- if votes.count > 2 {"))
  }
  @Test func `a step's diff shows the helpers that it uses, and no others`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "hasWon()")])
    defer { workbook.remove() }
    try workbook.write(
      "extension State {\n  func hasWon() -> Bool { votes.count > half }\n  var half: Int { 1 }\n"
        + "  func unused() {}\n}\n", to: helpers)
    #expect(await workbook.run("diff 3.5") == 0)
    #expect(
      workbook.output.text.contains(
        "half, your helper (Helpers.swift:3)\n    - var half: Int { 1 }"))
    #expect(!workbook.output.text.contains("unused"))
  }

  @Test func `a chapter's diff shows a helper once, under the step that uses it`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "hasWon()")])
    defer { workbook.remove() }
    let path: String = CarryFixture.elections.statePath
    try workbook.write(
      workbook.read(path) + "\nextension State {\n  func hasWon() -> Bool { isMost }\n}\n", to: path
    )
    try workbook.write(
      "extension State {\n  var isMost: Bool { true }\n  func unused() {}\n}\n", to: helpers)
    #expect(await workbook.run("diff 3") == 0)
    let text: String = workbook.output.text
    let section: Substring = try #require(text.firstMatch(of: /(?s)\n3\.5 .*\n3\.6\s/)?.0)
    for code in ["func hasWon() -> Bool { isMost }", "var isMost: Bool { true }"] {
      #expect(section.contains(code) && text.ranges(of: code).count == 1)
    }
    #expect(text.contains("func unused() {}\n    - }\nElsewhere: same\n"))
  }

  @Test func `an edit to a carried type is reported when it's overwritten`() async throws {
    let workbook = try CarryFixture.makeWorkbook([(quorum, "\(quorum), Event.vote == .vote")])
    defer { workbook.remove() }
    try workbook.write("enum Event {\n  case vote\n}\n", to: helpers)
    #expect(await workbook.run("carry 4") == 0)
    let types: String = "Chapters/04-Replication/CarriedTypes.swift"
    try workbook.write(workbook.read(types).replacing("vote", with: "vote, commit"), to: types)
    #expect(await workbook.run("carry 4") == 0)
    #expect(workbook.output.text.contains("Replaced `vote`."))
    #expect(await workbook.run("reset 4") == 0)
    #expect(!workbook.exists(types))
  }
  @Test func `a helper that shares a property's name isn't mistaken for it`() async throws {
    let workbook = try CarryFixture.makeWorkbook([("votes = [id]", "votes = [id]; log(1)")])
    defer { workbook.remove() }
    try workbook.write("extension State {\n  func log(_ number: Int) {}\n}\n", to: helpers)
    #expect(await workbook.run("carry 4") == 0)
    #expect(try workbook.read(CarryFixture.path).contains("func log("))
    #expect(await workbook.run("carry 4 --undo") == 0)
    #expect(!workbook.exists("Chapters/04-Replication/CarriedTypes.swift"))
  }
}
