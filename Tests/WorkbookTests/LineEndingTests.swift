import Curriculum
import Foundation
import Grading
import Testing
import Tracing

@testable import CLI
@testable import ClusterTools
@testable import MutationTesting

/// Windows ends lines with two characters, and some editors there begin a file with a mark. All
/// that the workbook reads may be saved like that, and means the same.
@Suite(.concurrent) struct LineEndTests {
  /// A workbook with all its texts.
  private func folder() throws -> TestWorkbook {
    let folder = try TestWorkbook()
    for place in ["Chapters", "Solutions", "Tests/Mutants"] {
      let from = TestWorkbook.repositoryRoot.appendingPathComponent(place)
      let names = FileManager.default.enumerator(atPath: from.path)?.compactMap { $0 as? String }
      for name in names ?? []
      where name.hasSuffix(".md") || place == "Tests/Mutants" && name.hasSuffix(".swift") {
        let text = try String(contentsOf: from.appendingPathComponent(name), encoding: .utf8)
        try folder.write(text, to: "\(place)/\(name)")
      }
    }
    try folder.write("put colour blue\n\n  get colour\n", to: "play")
    return folder
  }

  private func windows(_ text: String) -> Data {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    return Data([0xEF, 0xBB, 0xBF] + lines.joined(separator: "\r\n").utf8)
  }

  /// The same workbook twice, the second time as Windows saves it.
  private func both() throws -> (TestWorkbook, TestWorkbook) {
    let (here, there) = (try folder(), try folder())
    for path in there.list("") {
      let file = there.url.appendingPathComponent(path)
      guard !file.hasDirectoryPath, let text = try? there.read(path) else { continue }
      try windows(text).write(to: file)
    }
    return (here, there)
  }

  @Test func `every command says the same, and leaves the same text`() async throws {
    let (here, there) = try both()
    defer { here.remove() }
    defer { there.remove() }
    let steps = Curriculum.chapters.flatMap(\.steps).map(\.number)
    let chapters = Curriculum.chapters.map { "\($0.number)" }
    let lines =
      steps.flatMap { ["hint \($0)", "hint \($0)", "hint \($0)"] }
      + chapters.flatMap { ["hint \($0)", "diff \($0)", "reset \($0)", "reset \($0).1"] }
      + ["carry 4", "carry 5", "reset 4", "certify 3 --generate --list", "certify 7 --only nobody"]
    for line in lines {
      let code = await here.run(line)
      #expect(await there.run(line) == code, "\(line)")
    }
    #expect(there.output.text == here.output.text)
    #expect(there.errors.text == here.errors.text)
    #expect(there.output.text.contains("1.3 Many: hint 3 of 3, nearly the code"))
    #expect(here.list("") == there.list(""))
    for path in here.list("Chapters") where path.hasSuffix(".swift") {
      let path = "Chapters/\(path)"
      #expect(try there.context.read(path) == here.read(path), "\(path)")
    }
  }

  @Test func `lists of mistakes, figures and scripts are read the same`() throws {
    let (here, there) = try both()
    defer { here.remove() }
    defer { there.remove() }
    let chapters = [Curriculum.chapters[1]]
    #expect(try Catalog.entries(of: chapters, in: there.context).count > 100)
    let equivalents = EquivalentMutants(try there.context.read(EquivalentMutants.path))
    #expect(equivalents.errors.isEmpty)
    #expect(equivalents.reasons == EquivalentMutants(try here.read(EquivalentMutants.path)).reasons)
    #expect(
      try RecordedTable.certificates.lines(in: there.context)
        == RecordedTable.certificates.lines(in: here.context))
    for chapter in Curriculum.chapters {
      let path = "Tests/Mutants/\(chapter.folder).md"
      let mutants = Catalog(try here.read(path), file: path).mutants
      #expect(Catalog(try there.context.read(path), file: path).mutants == mutants)
      let digest = try chapter.solvedSources(in: here.context).codeDigest
      #expect(try chapter.solvedSources(in: there.context).codeDigest == digest)
    }
    let script = try ClusterScript(file: there.url.appendingPathComponent("play").path)
    #expect(script.lines == ["put colour blue", "", "  get colour", ""])
  }

  @Test func `a trace is read the same`() throws {
    let header = Trace.Header(chapter: 3, servers: 3, seed: 7, scenario: "none")
    let trace = Trace(header: header, events: [])
    let text = String(decoding: trace.jsonLines, as: UTF8.self)
    #expect(try Trace(jsonLines: windows(text)).header == header)
  }

  @Test func `a backup has every byte of the file`() async throws {
    let folder = try TestWorkbook()
    defer { folder.remove() }
    let old = windows(try folder.read("Chapters/01-Tasks/State.swift") + "// mine\n")
    try old.write(to: folder.url.appendingPathComponent("Chapters/01-Tasks/State.swift"))
    #expect(await folder.run("reset 1") == 0)
    let backup = "\(folder.url.path)/.workbook/backups/01-Tasks/State.2026-11-20T21-15-07.swift"
    #expect(FileManager.default.contents(atPath: backup) == old)
  }
}
