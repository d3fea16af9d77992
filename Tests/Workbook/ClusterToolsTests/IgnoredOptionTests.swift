import Testing

@testable import CommandSupport

@Suite(.concurrent) struct IgnoredOptionTests {
  @Test(arguments: [
    ("check 1 --of . --solution", "--solution"), ("simulate 3 --of . --solution", "--solution"),
    ("check 1 --of . --of ..", "--of"), ("diff 1 --of . --of ..", "--of"),
    ("simulate 3 --seed 1 --seed 2", "--seed"), ("simulate 4 --live --checker mine", "--checker"),
    ("cluster --page 8000 --no-page", "--no-page"), ("explore 2 --threads --seed 1", "--seed"),
    ("explore 2 --solution", "--solution"), ("explore 2.2 --threads", "--threads"),
    ("explore 6 --tasks 3", "--tasks"), ("explore 7 --seed 1", "--seed"),
    ("finale --servers 3 --of a --of b --of c --solution", "with the solution"),
  ])
  func `an option that would have no effect is a usage error`(_ line: String, _ name: String)
    async throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run(line) == 2)
    #expect(workbook.errors.text.contains(name))
  }
}
