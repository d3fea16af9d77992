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

  @Test func `the dev container has the toolchain that the checks require`() throws {
    let required: [String] = try Page("Tests/Workbook/DashboardTests/RecordingToolchain.swift").text
      .captures(of: #" compiler\(>=([\d.]+)\)"#)
    let installed: [String] = try Page(".devcontainer/Dockerfile").text
      .captures(of: #"(?m)^FROM swift:([\d.]+)-"#)
    #expect(installed.count == 1 && installed == required)
  }

  @Test func `every section of the checks has a job`() throws {
    func sections(in folder: String) throws -> Set<String> {
      let names = try FileManager.default.contentsOfDirectory(
        atPath: "\(Repository.root.path)/.ci/\(folder)")
      return Set(names.filter { !$0.hasPrefix(".") })
    }
    let lists: [String] = try Page(".ci/run").text.captures(of: #"core/\{(.*?)\}"#)
    #expect(try Set(lists.flatMap { $0.components(separatedBy: ",") }) == sections(in: "core"))
    let weekly: String = try Page(".github/workflows/release.yml").text
    #expect(weekly.contains("\n  schedule:\n") && weekly.contains("$(.ci/release --list "))
    // GitHub allows no more jobs in a matrix.
    #expect(try sections(in: "sections").count <= 256)
  }

  @Test func `every pull request gets the checks and the newest Xcode`() throws {
    let workflow = try Page(".github/workflows/ci.yml").text
    for text in ["\n  pull_request:\n", " .ci/run'\n", "fetch-depth: 0", "runner: xcode-27"] {
      #expect(workflow.contains(text), "\(text)")
    }
  }
}
