import Curriculum
import Foundation
import Grading
import Testing
import Tracing

@testable import Benchmarks
@testable import CLI
@testable import ClusterTools
@testable import CommandSupport
@testable import Feedback
@testable import MutationTesting

/// The workbook accepts CRLF line endings and a byte order mark in every file that it reads.
@Suite(.concurrent) struct LineEndingTests {
  /// Returns a workbook that also has the Markdown files and the mutant catalogs.
  private func makeWorkbook() throws -> TestWorkbook {
    let workbook = try TestWorkbook()
    for directory in ["Chapters", "Solutions", "Tests"] {
      let source = TestWorkbook.repositoryRoot.appendingPathComponent(directory)
      let names = FileManager.default.enumerator(atPath: source.path)?.compactMap { $0 as? String }
      for name in names ?? []
      where name.hasSuffix(".md") || name.hasPrefix("Mutants/") && name.hasSuffix(".swift") {
        let text = try String(contentsOf: source.appendingPathComponent(name), encoding: .utf8)
        try workbook.write(text, to: "\(directory)/\(name)")
      }
    }
    try workbook.write("put color blue\n\n  get color\n", to: "play")
    return workbook
  }

  private func windowsData(_ text: String) -> Data {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    return Data([0xEF, 0xBB, 0xBF] + lines.joined(separator: "\r\n").utf8)
  }

  /// Returns two copies of a workbook. The second has CRLF line endings and byte order marks.
  private func makeUnixAndWindowsCopies() throws -> (TestWorkbook, TestWorkbook) {
    let (unix, windows) = (try makeWorkbook(), try makeWorkbook())
    for path in windows.list("") {
      let file = windows.url.appendingPathComponent(path)
      guard !file.hasDirectoryPath, let text = try? windows.read(path) else { continue }
      try windowsData(text).write(to: file)
    }
    return (unix, windows)
  }

  @Test func `every command produces the same output and the same files`() async throws {
    let (unix, windows) = try makeUnixAndWindowsCopies()
    defer { unix.remove() }
    defer { windows.remove() }
    let steps = Curriculum.chapters.flatMap { Sweep.cases($0.steps) }.map(\.number)
    let chapters = Curriculum.chapters.map { "\($0.number)" }
    let lines =
      steps.flatMap { ["hint \($0)", "hint \($0)", "hint \($0)"] }
      + chapters.flatMap { ["hint \($0)", "diff \($0)", "reset \($0)", "reset \($0).1"] }
      + ["carry 4", "carry 5", "reset 4", "certify 3 --generate --list", "certify 7 --only nobody"]
    for line in lines {
      let code = await unix.run(line)
      #expect(await windows.run(line) == code, "\(line)")
    }
    #expect(windows.output.text == unix.output.text)
    #expect(windows.errors.text == unix.errors.text)
    #expect(windows.output.text.contains("1.1 Sequential awaits: hint 3 of 3, almost the code"))
    #expect(unix.list("") == windows.list(""))
    for path in unix.list("Chapters") where path.hasSuffix(".swift") {
      let path = "Chapters/\(path)"
      #expect(try windows.context.read(path) == unix.read(path), "\(path)")
    }
  }

  @Test func `catalogs, measurements, and scripts are parsed identically`() throws {
    let (unix, windows) = try makeUnixAndWindowsCopies()
    defer { unix.remove() }
    defer { windows.remove() }
    let chapters = [Curriculum.chapters[1]]
    #expect(try Catalog.entries(of: chapters, in: windows.context).count > 100)
    let equivalents = EquivalentMutants(try windows.context.read(EquivalentMutants.path))
    #expect(equivalents.errors.isEmpty)
    #expect(equivalents.reasons == EquivalentMutants(try unix.read(EquivalentMutants.path)).reasons)
    #expect(try RecordedTable.lines(in: windows.context) == RecordedTable.lines(in: unix.context))
    for chapter in Curriculum.chapters {
      let path = "Tests/Mutants/\(chapter.folder).md"
      let mutants = Catalog(try unix.read(path), file: path).mutants
      #expect(Catalog(try windows.context.read(path), file: path).mutants == mutants)
      let digest = try chapter.solvedSources(in: unix.context).codeDigest
      #expect(try chapter.solvedSources(in: windows.context).codeDigest == digest)
    }
    let script = try ClusterScript(file: windows.url.appendingPathComponent("play").path)
    #expect(script.lines == ["put color blue", "", "  get color", ""])
  }

  @Test func `a trace is parsed identically`() throws {
    let header = Trace.Header(chapter: 3, servers: 3, seed: 7, scenario: "none")
    let trace = Trace(header: header, events: [])
    let text = String(decoding: trace.jsonLines, as: UTF8.self)
    #expect(try Trace(jsonLines: windowsData(text)).header == header)
  }

  @Test func `a backup preserves every byte of the file`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let old = windowsData(try workbook.read("Chapters/01-Tasks/State.swift") + "// mine\n")
    try old.write(to: workbook.url.appendingPathComponent("Chapters/01-Tasks/State.swift"))
    #expect(await workbook.run("reset 1") == 0)
    let backup = "\(workbook.url.path)/.workbook/backups/01-Tasks/State.2026-11-20T21-15-07.swift"
    #expect(FileManager.default.contents(atPath: backup) == old)
  }
}
