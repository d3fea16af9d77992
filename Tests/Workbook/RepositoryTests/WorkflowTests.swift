import Foundation
import Testing

/// Checks the GitHub workflows against the README.
@Suite(.concurrent) struct WorkflowTests {
  @Test func `the workflows run every command in the README`() throws {
    let readme = try Page("README.md")
    let blocks = readme.text.matches(of: /(?s)```sh\n(.*?)```/)
    let spans = readme.prose.matches(of: /`((?:[A-Z_]+=\S+\s)?swift\s[^`]+)`/)
    let commands =
      blocks.flatMap { $0.1.split(separator: "\n").map(String.init) }
      + spans.map { String($0.1).replacing("\n", with: " ") }
    let workflow = try String(
      contentsOf: Repository.root.appendingPathComponent(".github/workflows/test.yml"),
      encoding: .utf8)
    // A command ends at its first redirection or pipe.
    let tested = workflow.matches(of: /(?m)^ +(?:run: )?(\w.*?)(?: 2?[>|].*)?$/)
      .map { String($0.1) }
    #expect(!blocks.isEmpty)
    #expect(Set(commands).subtracting(tested) == [])
  }

  @Test func `every pull request gets the checks and the newest Xcode`() throws {
    let workflow = try Page(".github/workflows/ci.yml").text
    for text in ["\n  pull_request:\n", " .ci/run'\n", "fetch-depth: 0", "runner: xcode-27"] {
      #expect(workflow.contains(text), "\(text)")
    }
  }
}
