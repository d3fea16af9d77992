import Foundation
import Testing

@testable import CLI
@testable import ClusterTools
@testable import CommandSupport
@testable import Feedback

/// An option that has no effect gets a warning instead of an error.
@Suite(.concurrent) struct IgnoredOptionTests {
  /// Each row has a command line, and the part of it that has no effect.
  @Test(arguments: [
    ("check 1.1 --of . --solution", "--of ."), ("simulate 1 --of . --solution", "--of ."),
    ("check 1.1 --of nowhere --of .", "--of nowhere"),
    ("diff 1 --of nowhere --of .", "--of nowhere"),
    ("explore 2 --seed 1 --seed 2", "--seed 1"), ("explore 2 --solution", "--solution"),
    ("explore 2 --model causal", "--model causal"), ("explore 2 --open", "--open"),
    ("explore 7 --page 0", "--page 0"),
    ("explore 2.2 --solution --threads", "--threads"),
    ("explore 2.2 --solution --model causal", "--model causal"),
    ("explore 6 --tasks 3", "--tasks 3"), ("explore 6 --threads", "--threads"),
    ("explore 7 --seed 1", "--seed 1"), ("explore 7 --model causal", "--model causal"),
  ])
  func `an option without an effect adds only a warning`(_ line: String, _ ignored: String)
    async throws
  {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let code: Int32 = await workbook.run(line.replacing(ignored, with: ""), in: context)
    let output: String = workbook.output.text
    try #require(!output.isEmpty && !workbook.errors.text.contains("Warning"))
    #expect(await workbook.run(line, in: context) == code)
    #expect(workbook.output.text == output + output)
    #expect(workbook.errors.text.ranges(of: "Warning: \(ignored.prefix { $0 != " " }) ").count == 1)
  }

  /// These runs can't be repeated exactly, so the last two stop at a path that doesn't exist.
  @Test(
    arguments: [
      ("explore 2 --threads --seed 1", "--seed", 0),
      ("cluster --page 0 --no-page --of a --of b", "--no-page", 1),
      ("finale --servers 3 --of a --of b --of c --solution", "--solution", 1),
    ] as [(String, String, Int32)])
  func `a real run gets a warning too`(_ line: String, _ name: String, _ code: Int32) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run(line) == code)
    #expect(workbook.errors.text.hasPrefix("Warning: \(name) has no effect"))
  }

  @Test func `a live simulation starts despite --checker`() async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    let context: CommandContext = try workbook.withProducts()
    let run = Task {
      await workbook.run("simulate 4 --solution --live --checker mine", in: context)
    }
    defer { run.cancel() }
    try await waitUntil { workbook.output.text.contains("Watch it in a browser") }
    #expect(workbook.errors.text.hasPrefix("Warning: --checker has no effect with --live."))
  }

  @Test func `a forwarded command line keeps everything but the replaced values`() throws {
    let words: [String] = ["--of", "a", "--servers", "3", "--of=--json", "--servers=5", "--keep"]
    let original: Arguments = try Arguments(words, command: .cluster)
    #expect(original.words == ["cluster", "--keep", "--of", "a", "--of=--json", "--servers", "5"])
  }

  @Test(arguments: ["--diagram", "--json", "--seed=1"])
  func `an option isn't taken for a forgotten value`(_ next: String) async throws {
    let workbook: TestWorkbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("simulate 3 --solution --html \(next)") == 2)
    #expect(workbook.errors.text.hasPrefix("Missing value for '--html <file>'."))
  }
}
