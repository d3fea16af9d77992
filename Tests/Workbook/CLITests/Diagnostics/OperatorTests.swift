import Foundation
import Testing

@testable import CommandSupport

/// How the operators on terms and log indexes coexist with a learner's own.
///
/// Tests/Mutants/not-compiling.md has the expressions that the compiler must reject.
@Suite(.concurrent) struct OperatorTests {
  /// Compiles `statements` and returns whether they call an operator from `Ordinal`.
  private func callsProvidedOperator(_ statements: String, declarations: String = "") async throws
    -> Bool
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let source = """
      import Raft
      \(declarations)
      func use(index: inout LogIndex, other: LogIndex, term: inout Term, count: Int) {
        \(statements)
      }
      """
    try workbook.write(source, to: "Operators.swift")
    let lines = try await TestCompiler().output(
      of: ["-emit-silgen"], files: [workbook.url.appending(path: "Operators.swift")],
      module: "Chapter")
    try #require(lines.filter { $0.contains("error:") } == [])
    return lines.contains { $0.contains("function_ref @$s4Raft") && $0.contains("Ordinal") }
  }

  @Test func `the provided operators are called by default`() async throws {
    #expect(try await callsProvidedOperator("index = index + 1"))
  }

  @Test(arguments: Self.definitions)
  func `a learner's own operators take precedence`(_ definition: Definition) async throws {
    #expect(try await !callsProvidedOperator(definition.uses, declarations: definition.code))
  }

  @Test func `the provided operators fill the gaps in a learner's own`() async throws {
    let plus = "func + (a: LogIndex, b: Int) -> LogIndex { LogIndex(a.number + b) }"
    #expect(try await callsProvidedOperator("index = index + 2 - 1", declarations: plus))
  }

  /// Operators that a learner might define, and statements that use only those.
  struct Definition: CustomTestStringConvertible {
    let testDescription: String
    let code: String
    let uses: String
  }

  private static let offsets: String = """
    func + (a: LogIndex, b: Int) -> LogIndex { LogIndex(a.number + b) }
    func + (a: Int, b: LogIndex) -> LogIndex { LogIndex(a + b.number) }
    func - (a: LogIndex, b: Int) -> LogIndex { LogIndex(a.number - b) }
    func -= (a: inout LogIndex, b: Int) { a = LogIndex(a.number - b) }
    """
  private static let offsetUses: String = """
    index = index + 1; index = count + index; index = max(1, index - 1); index -= count
    _ = index - 1 > 0
    """

  private static let definitions: [Definition] = [
    Definition(testDescription: "global functions", code: offsets, uses: offsetUses),
    Definition(
      testDescription: "members",
      code: """
        extension LogIndex {
          \(offsets.replacing("func", with: "static func"))
        }
        extension Term {
          static func += (a: inout Term, b: Int) { a = Term(a.number + b) }
          static func - (a: Term, b: Term) -> Int { a.number - b.number }
        }
        """, uses: offsetUses + "; term += 1; _ = term - term > count"),
    Definition(
      testDescription: "other result types",
      code: """
        func + (a: LogIndex, b: Int) -> Int { a.number + b }
        func - (a: LogIndex, b: LogIndex) -> LogIndex { LogIndex(a.number - b.number) }
        """,
      uses: """
        let sum = index + 1, difference = index - other
        let _: (Int, LogIndex) = (sum, difference)
        """),
    Definition(
      testDescription: "Strideable",
      code: """
        extension LogIndex: @retroactive Strideable {
          public func distance(to other: LogIndex) -> Int { other.number - number }
          public func advanced(by count: Int) -> LogIndex { LogIndex(number + count) }
        }
        extension Strideable where Stride == Int {
          static func + (a: Self, b: Int) -> Self { a.advanced(by: b) }
        }
        """, uses: "for each in (index + 1)...other { index = each + count }"),
    Definition(
      testDescription: "AdditiveArithmetic",
      code: """
        extension LogIndex: @retroactive AdditiveArithmetic {
          public static func + (a: Self, b: Self) -> Self { Self(a.number + b.number) }
          public static func - (a: Self, b: Self) -> Self { Self(a.number - b.number) }
        }
        """, uses: "index = index + 1; index += 1; index -= other; index = index - other - 1"),
  ]
}
