import Curriculum
import Foundation
import Grading
import SwiftSource
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

@Suite(.concurrent) struct GeneratedMutantTests {
  private let tasksChapter = Curriculum.chapters[0]

  /// Returns the operator name and replacement lines for each mutant generated from `code`.
  private func mutations(of code: String) throws -> [(name: String, code: String)] {
    let solution = try ReferenceSolution("func f() {\n\(code)\n}\n", steps: "## 1.1 A\n### `f`\nB")
    return GeneratedMutant.all(for: tasksChapter, solution: solution).map { mutant in
      (
        name: String(mutant.id.dropFirst("1.1-".count).dropLast("-0000".count)),
        code: mutant.diff.lines(context: 0).filter { $0.sign == "+" }.map(\.text)
          .joined(separator: "\n")
      )
    }
  }

  @Test(arguments: [
    ("comparison", "a == b", ["a != b"]), ("comparison", "a != b", ["a == b"]),
    ("comparison", "a < b", ["a <= b", "a > b"]), ("comparison", "a >= b", ["a > b", "a <= b"]),
    ("comparison", "a <= b", ["a < b", "a >= b"]), ("comparison", "a > b", ["a >= b", "a < b"]),
    ("comparison", "x.sorted(by: >)", ["x.sorted(by: >=)", "x.sorted(by: <)"]),
    ("comparison", "let x: [Box<Int>] = f { -> Int in 1 }", []),
    ("drop-guard", "guard a else { return }", [""]),
    ("drop-guard", "guard a else {\n  f()\n  return\n}", [""]),
    ("drop-recheck", "await f()\nguard a else { return }", [""]),
    ("drop-recheck", "guard await f(), a < b else { return }", ["guard await f() else { return }"]),
    (
      "drop-conjunct", "if a, f(b, c), let d {\n}",
      ["if f(b, c), let d {", "if a, let d {", "if a, f(b, c) {"]
    ),
    ("always", "if a == b { f() }", ["if true { f() }"]),
    ("always", "if let a { f() }", []), ("always", "if a, b { f() }", []),
    ("negate", "while f(a, b) { g() }", ["while !(f(a, b)) { g() }"]),
    ("negate", "if !a { f() }", ["if a { f() }"]),
    ("negate", "if !a || b { f() }", ["if !(!a || b) { f() }"]),
    ("negate", "if a == b { f() }", []), ("negate", "guard let a else { return }", []),
    (
      "early-check", "guard await f(), a < b else { return }",
      ["guard a < b, await f() else { return }"]
    ),
    ("early-check", "guard a < b, await f() else { return }", []),
    ("drop-assignment", "a = b", [""]), ("drop-assignment", "a[f(b)] += c", [""]),
    ("drop-assignment", "a = Task {\n  await f()\n}", [""]),
    ("drop-assignment", "for a in b { c = a }", ["for a in b {  }"]),
    ("drop-assignment", "let a = b", []),
    ("drop-call", "f(a)", [""]), ("drop-call", "a[b]?.f { c }", [""]),
    ("drop-call", "try await a.f(\n  b,\n  c)", [""]), ("drop-call", "_ = f()", [""]),
    ("drop-call", "return f(a)", []), ("drop-call", "let a = f()", []),
    ("drop-call", "if f() { return }", []),
    ("drop-jump", "for a in b {\n  if c { continue }\n}", ["  if c {  }"]),
    ("swap-arguments", "f(a, b(c))", ["f(b(c), a)"]),
    ("swap-arguments", "f(a: 1.0, b: c)", ["f(a: c, b: 1.0)"]),
    ("swap-arguments", "f(a, b: c)", []), ("swap-arguments", "max(a, b)", []),
    ("swap-arguments", "f(a, b, c)", ["f(b, a, c)", "f(c, b, a)", "f(a, c, b)"]),
    ("swap-arguments", "f(\n  a: b,\n  c: d)", ["  a: d, c: b)"]),
    (
      "off-by-one", "f(2, $0, a.1, 0)",
      ["f(3, $0, a.1, 0)", "f(1, $0, a.1, 0)", "f(2, $0, a.1, 1)"]
    ),
    ("off-by-one", "a = b.next", ["a = b", "a = b.next.next"]),
    ("off-by-one", "f(b.previous)", ["f(b)", "f(b.previous.previous)"]),
    ("logic", "a && b", ["a || b"]), ("logic", "a || b", ["a && b"]),
    ("drop-operand", "let a = b && c(d)", ["let a = c(d)", "let a = b"]),
    (
      "drop-operand", "return a || b && c",
      ["return b && c", "return a", "return a || c", "return a || b"]
    ),
    ("boolean", "f(true)", ["f(false)"]), ("boolean", "return false", ["return true"]),
    ("min-max", "min(a, b)", ["max(a, b)"]),
    ("min-max", "a.values.max() ?? b", ["a.values.min() ?? b"]),
    ("min-max", "f(min: a)", []),
    ("arithmetic", "a + b", ["a - b"]), ("arithmetic", "a -= b", ["a += b"]),
    ("arithmetic", "f(-b)", []),
  ])
  func `each operator makes exactly its intended changes`(
    _ name: String, _ code: String, _ expected: [String]
  ) throws {
    #expect(try mutations(of: code).filter { $0.name == name }.map(\.code) == expected)
  }

  @Test func `comments and strings are never changed`() throws {
    let code = """
      // guard a == 1 else { return true }
      /* f(a, b); a = b */ let x = "if 1 < 2 && true { min(a, b) }"
      let y = #"a == b, c \\"# // a + b
      """
    #expect(try mutations(of: code).isEmpty)
    // An interpolation is code, so it's mutated.
    #expect(
      try mutations(of: "let x = \"1 == \\(a == b)\"").map(\.code) == [
        "let x = \"1 == \\(a != b)\""
      ])
  }

  @Test func `only the steps' bodies are changed, and all mutants are distinct`() throws {
    for chapter in Curriculum.chapters {
      let solution = try TestWorkbook.reference(for: chapter)
      let mutants = GeneratedMutant.all(for: chapter, solution: solution)
      #expect(mutants.count > 5 * chapter.steps.count)
      #expect(Set(mutants.map(\.id)).count == mutants.count)
      #expect(Set(mutants.map(\.source)).count == mutants.count)
      let skeleton = solution.replacingBodies { _ in [] }.split(separator: "\n")
      for mutant in mutants {
        // Every line of the skeleton must still be there, in order.
        var remainingLines = mutant.source.split(separator: "\n")[...]
        for line in skeleton {
          guard let index = remainingLines.firstIndex(of: line) else {
            Issue.record("\(mutant.id) is missing: \(line)")
            break
          }
          remainingLines = remainingLines[(index + 1)...]
        }
      }
    }
  }

  private func mutantIDs(in text: String) throws -> [String] {
    let file = TestWorkbook.repositoryRoot.appendingPathComponent(tasksChapter.stepsPath)
    let solution = try ReferenceSolution(text, steps: String(contentsOf: file, encoding: .utf8))
    return GeneratedMutant.all(for: tasksChapter, solution: solution).map(\.id)
  }

  @Test func `an ID depends on the code, not on its position`() throws {
    let solution = try TestWorkbook.solution(of: tasksChapter)
    let ids = try mutantIDs(in: solution)
    #expect(ids == (try mutantIDs(in: solution)))
    let moved =
      "// An extra line.\n" + solution.replacing("    total += chunk", with: "      total += chunk")
    #expect(ids == (try mutantIDs(in: moved)))
    #expect(ids.contains("1.6-boolean-89d1"))
    let changed = solution.replacing("fulfilledValue == nil", with: "nil == fulfilledValue")
    let changedIDs = try mutantIDs(in: changed)
    #expect(Set(ids).subtracting(changedIDs).allSatisfy { $0.hasPrefix("1.6-") })
    #expect(Set(ids) != Set(changedIDs))
  }

  @Test func `a sample depends on its seed and preserves the original order`() throws {
    let mutants = try GeneratedMutant.all(
      for: tasksChapter, solution: TestWorkbook.reference(for: tasksChapter))
    let sampledIDs = EntrySample(count: 10, seed: 7).draw(from: mutants).map(\.id)
    #expect(sampledIDs.count == 10)
    #expect(sampledIDs == EntrySample(count: 10, seed: 7).draw(from: mutants).map(\.id))
    #expect(sampledIDs != EntrySample(count: 10, seed: 8).draw(from: mutants).map(\.id))
    #expect(sampledIDs == mutants.map(\.id).filter(sampledIDs.contains))
    #expect(EntrySample(count: 1_000, seed: 1).draw(from: mutants).count == mutants.count)
  }

  @Test func `every mutant listed as equivalent is still generated`() throws {
    let text = try String(
      contentsOf: TestWorkbook.repositoryRoot.appendingPathComponent(EquivalentMutants.path),
      encoding: .utf8)
    let equivalents = EquivalentMutants(text)
    #expect(equivalents.errors == [])
    let mutants = try Curriculum.chapters.flatMap { chapter in
      try GeneratedMutant.all(for: chapter, solution: SolutionSet.current.reference(for: chapter))
    }
    #expect(equivalents.staleIDs(mutants: mutants, chapters: Curriculum.chapters) == [])
  }

  @Test func `an invalid list of equivalent mutants is rejected before anything is built`()
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write(
      "# Equivalent\n\n- `1.1-negate-0000`: Stale.\n- no id\n- `1.2-x-1`: a\n- `1.2-x-1`: b\n"
        + "- `2.1-negate-0000`: From another chapter.\n", to: EquivalentMutants.path)
    #expect(await workbook.run("certify 1 --generate") == 1)
    #expect(
      workbook.errors.text == """
        Tests/Mutants/equivalent.md:4: expected '- `ID`: reason' on one line
        Tests/Mutants/equivalent.md:6: 1.2-x-1 is listed twice
        Tests/Mutants/equivalent.md: 1.1-negate-0000 is no longer generated. Remove it.
        Tests/Mutants/equivalent.md: 1.2-x-1 is no longer generated. Remove it.

        """)
    #expect(!workbook.exists(".build"))
  }

  @Test(arguments: [
    ("certify 1 --list", "--list requires --generate."),
    ("certify 1 --seed 3", "--seed requires --sample."),
    ("certify 1 --generate --seed 3", "--seed requires --sample."),
    ("certify 1 --generate --only x --sample 1", "--only can't be used with --sample."),
    (
      "certify 1 --generate --only 1.6-boolean-89dx",
      "Unknown generated mutant '1.6-boolean-89dx'. Did you mean '1.6-boolean-89d1'?"
    ),
  ])
  func `invalid options are rejected`(_ line: String, _ message: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("# Equivalent\n", to: EquivalentMutants.path)
    #expect(await workbook.run(line) == 2)
    #expect(
      workbook.errors.text == message
        + "\n  See 'swift run workbook help certify' for more information.\n")
  }
}
