import Feedback
import Foundation
import Grading
import Testing

@testable import CLI
@testable import CommandSupport
@testable import MutationTesting

/// `skeletons` after an edit to chapter 2's solution, which no other chapter inherits.
@Suite(.concurrent) struct CatalogRepairTests {
  private func catalog(spelling line: String) -> String {
    """
    ## Mutants

    ### replaces-the-line: 2.1.lower-bound
    ```diff
    - \(line)
    + 0...tasks
    ```

    ### quotes-the-line-in-a-later-hunk: 2.1.lower-bound
    ```diff
      import Contracts
    + import Foundation
    …
    + print(tasks)
      \(line)
    ```

    """
  }

  /// Commits a catalog, replaces its line in the solution, and runs the command.
  private func run(replacingLineWith new: String, in workbook: TestWorkbook) async throws {
    let (old, path) = ("min(tasks, 1)...tasks", "Solutions/02-Counter/State.swift")
    try workbook.write(catalog(spelling: old), to: "Tests/Mutants/02-Counter.md")
    var context: CommandContext = workbook.context
    context.environment = ["PATH": ProcessInfo.processInfo.environment["PATH", default: ""]]
    let identity: [String] = ["-c", "user.name=test", "-c", "user.email=test@localhost"]
    for arguments in [["init"], ["add", "."], identity + ["commit", "-m", "Start"]] {
      try #require(try await GitRepository(context: context).git(arguments) != nil)
    }
    try workbook.write(workbook.read(path).replacing(old, with: new), to: path)
    #expect(await workbook.run("skeletons", in: context) == 0)
  }

  private func makeWorkbook() throws -> TestWorkbook {
    try TestWorkbook(commands: Subcommand.all.implementing(["skeletons": CatalogRepair.skeletons]))
  }

  @Test func `a line that's replaced one for one is replaced in the catalog`() async throws {
    let workbook: TestWorkbook = try makeWorkbook()
    defer { workbook.remove() }
    try await run(replacingLineWith: "min(1, tasks)...tasks", in: workbook)
    #expect(
      try workbook.read("Tests/Mutants/02-Counter.md") == catalog(spelling: "min(1, tasks)...tasks")
    )
    #expect(workbook.output.text.contains("Updated 2 lines of Tests/Mutants/02-Counter.md."))
    #expect(!workbook.output.text.contains("Repair these"))
  }

  @Test func `the diffs that can't be repaired are listed`() async throws {
    let workbook: TestWorkbook = try makeWorkbook()
    defer { workbook.remove() }
    try await run(replacingLineWith: "let low = min(tasks, 1)\nreturn low...tasks", in: workbook)
    let listed = workbook.output.text.matches(of: /02-Counter.md:(\d+): these lines aren't/)
    #expect(listed.map(\.1) == ["5", "14"])
    #expect(
      try workbook.read("Tests/Mutants/02-Counter.md") == catalog(spelling: "min(tasks, 1)...tasks")
    )
  }
}
