import Curriculum
import Grading
import Platform
import SwiftSource
import Testing

@testable import CommandSupport

/// How a later step's code goes into a learner's version of a function.
@Suite(.concurrent) struct AdditionTests {
  private static let steps: String = """
    ## 1.1 A
    ### `f`
    Write it.

    As of this step:
    ```swift
    return 1
    ```
    ## 1.2 B
    ### `f`
    Come back.

    Catching up adds:
    ```swift
    defer { g() }
    ```
    """

  @Test(arguments: [
    ("{ 2 }", "{\n  defer { g() }\n  return 2\n}"),
    ("{ print(1); return 2 }", "{\n  defer { g() }\n  print(1); return 2\n}"),
    ("{\n\t// A\n\ta ? 2 : 3 // B\n}", "{\n\tdefer { g() }\n\t// A\n\treturn a ? 2 : 3 // B\n}"),
    ("{\n  if a { 2 } else { 3 }\n}", "{\n  defer { g() }\n  return if a { 2 } else { 3 }\n}"),
    (
      "{ a.count {\n    return $0\n  } }",
      "{\n  defer { g() }\n  return a.count {\n    return $0\n  }\n}"
    ),
    (
      "{\n  // TODO: 1.1 Write it.\n  // TODO: 1.2 Come back.\n  return 2\n}",
      "{\n  // TODO: 1.1 Write it.\n  defer { g() }\n  return 2\n}"
    ),
  ])
  func `a body keeps its code, its comments and its result`(_ old: String, _ new: String) throws {
    let header: String = "func f() -> Int "
    let solution = try ReferenceSolution(header + "{\n  g()\n  return 1\n}", steps: Self.steps)
    let region: ReferenceSolution.Region = try #require(solution.regions.first)
    let file = SourceFile(header + old)
    let lines: [String] = region.body(of: file.declarations[0], in: file, adding: region.additions)
    #expect(file.replacingBodies([(file.functions[0], lines)]) == header + new)
    let extended: SourceFile.Function = SourceFile(header + new).functions[0]
    #expect(region.isExtension(extended, of: file.functions[0]))
    #expect(!region.isExtension(extended, of: SourceFile(header + "{ 9 }").functions[0]))
  }

  @Test func `every required revisit says what catching up adds`() throws {
    for chapter in Curriculum.chapters {
      for region in try SolutionSet.current.reference(for: chapter).regions {
        let revisits: [String] = region.steps.dropFirst().filter {
          region.isNeeded(by: $0, isOptional: false)
        }
        #expect(region.additions.map(\.step) == revisits, "\(region.function)")
      }
    }
  }
}
