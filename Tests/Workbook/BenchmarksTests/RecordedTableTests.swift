import Platform
import Testing

@testable import Benchmarks
@testable import CommandSupport

@Suite(.concurrent) struct RecordedTableTests {
  @Test func `only the lines between the markers are replaced`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let prefix: String = "Before.\n<!-- bench --record -->\n"
    let suffix: String = "<!-- end of bench --record -->\nAfter.\n"
    try workbook.write(prefix + "old\n" + suffix, to: "Tests/Measurements.md")
    try RecordedTable.write(["new", "lines"], in: workbook.context)
    #expect(try workbook.read("Tests/Measurements.md") == prefix + "\nnew\nlines\n\n" + suffix)
    #expect(try RecordedTable.lines(in: workbook.context) == ["", "new", "lines", ""])
    try RecordedTable.write(["new", "lines"], in: workbook.context)
    #expect(
      workbook.errors.text
        == "Updated Tests/Measurements.md.\nTests/Measurements.md is already up to date.\n")
  }

  @Test func `missing markers are an error`() throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    try workbook.write("Only prose.\n", to: "Tests/Measurements.md")
    let error = #expect(throws: WorkbookError.self) {
      try RecordedTable.write([], in: workbook.context)
    }
    #expect(
      error?.description
        == "Tests/Measurements.md needs the line '<!-- bench --record -->', "
        + "followed later by '<!-- end of bench --record -->'.")
  }
}
