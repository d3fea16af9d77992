import Curriculum
import Foundation
import Testing

@testable import Grading

/// Checks the documentation against the code, the CI scripts and the mutant catalog.
@Suite(.concurrent) struct DocumentationTests {
  @Test func `every command in the docs is run by a test or a CI script`() throws {
    let ciCommands = try contents(under: ".ci")
      .captures(of: #"(?m)^ *(?:expect \d+|interrupt '[^']*'|start|open_cluster) '([^']+)'"#)
    // `certify` runs these commands on the mutants.
    let mutantCommands = try contents(under: "Tests/Mutants")
      .captures(of: "(?m)^- run: (.+)$")
      .map { "swift run workbook \($0)" }
    let swiftCommands: [String] = try commandsInSwiftTests()
    #expect(ciCommands.count > 10 && swiftCommands.count > 10)
    let testedCommands = Set((ciCommands + mutantCommands + swiftCommands).map(normalized))
    for document in try Page.all() {
      for command in try commands(in: document.text) {
        #expect(testedCommands.contains(normalized(command)), "\(document.path): \(command)")
      }
    }
  }

  @Test func `every rule ID in the docs exists`() throws {
    // `RuleCoverageTests` shows that the mutants name every rule, and only rules that exist.
    let rules = try Curriculum.chapters.flatMap { chapter in
      try Page("Tests/Mutants/\(chapter.folder).md").text.captures(of: #"(?m)^### .* (\S+)$"#)
    }
    for document in try Page.all() {
      let ids = try document.text.captures(of: #"(?:`|check )(\d+\.\d+\.[a-z][a-z0-9-]*)"#)
      #expect(Set(ids).subtracting(rules) == [], "\(document.path)")
    }
  }

  @Test func `every link points to a file, and every anchor to a heading`() throws {
    var anchors: [String: Set<String>] = [:]
    for page in try Page.all() {
      for link in page.links {
        let parts = link.split(separator: "#", omittingEmptySubsequences: false)
        let target = parts[0].isEmpty ? page.path : page.resolve(parts[0])
        let exists = FileManager.default.fileExists(atPath: "\(Repository.root.path)/\(target)")
        #expect(exists, "\(page.path): \(link)")
        guard exists, parts.count > 1 else { continue }
        if anchors[target] == nil { anchors[target] = try Page(target).anchors }
        #expect(anchors[target, default: []].contains(String(parts[1])), "\(page.path): \(link)")
      }
    }
  }

  @Test func `the README leads to every page`() throws {
    var reached: Set<String> = []
    var queue: [String] = ["README.md"]
    while let path = queue.popLast() {
      guard path.hasSuffix(".md"), reached.insert(path).inserted else { continue }
      let page = try Page(path)
      queue += page.links.map { page.resolve($0.prefix { $0 != "#" }) }
    }
    // Learners open the hints with the `hint` command.
    let pages = try Page.all().map(\.path).filter { !$0.hasSuffix("/Hints.md") }
    #expect(Set(pages).subtracting(reached) == [])
  }

  @Test func `a weekend chapter has at most 500 words before its first step`() throws {
    for chapter in Curriculum.chapters {
      let document = try Page("Chapters/\(chapter.folder)/README.md").text
      let steps = document.components(separatedBy: "\n### ")
      #expect(steps.dropFirst().first?.hasPrefix(chapter.steps[0].heading) == true)
      guard chapter.number <= 4 else { continue }
      #expect(steps[0].split(whereSeparator: \.isWhitespace).count <= 500, "\(chapter.folder)")
    }
  }

  @Test func `the chapters mark exactly the steps that are on the short track`() throws {
    let marker = "\n\n*On the [short track](../00-Introduction/README.md#the-short-track).*\n\n"
    for (chapter, shortChapter) in zip(Curriculum.chapters, Curriculum.shortTrack) {
      let document = try Page("Chapters/\(chapter.folder)/README.md").text
      let markedSteps = document.components(separatedBy: "\n### ")
        .filter { $0.contains(marker) }
        .map { $0.prefix { $0 != " " } }
      let isShorter = shortChapter != chapter
      #expect(markedSteps == (isShorter ? shortChapter.requiredSteps.map { $0.number[...] } : []))
    }
  }

  @Test func `every step has three hints, and every hint belongs to a step`() throws {
    for chapter in Curriculum.chapters {
      let document = try Page(chapter.hintsPath).text
      let headings = document.split(separator: "\n").filter { $0.hasPrefix("## ") }
      let expected: [String] = chapter.steps.flatMap { step in
        let laterPuzzles: [Int] = step.isPuzzle ? Array(2...step.functions.count) : []
        return [step.heading] + laterPuzzles.map { "\(step.heading), puzzle \($0)" }
      }
      #expect(headings.map { String($0.dropFirst(3)) } == expected)
      for section in document.components(separatedBy: "\n## ").dropFirst() {
        #expect(
          section.split(separator: "\n").filter { $0.hasPrefix("### ") }
            == ["### Where to look", "### The idea", "### Almost the code"])
      }
    }
  }

  /// Returns the commands that a Swift test spells out, runs, and expects to succeed.
  ///
  /// Any other exit code may mean that the command was rejected before it did anything.
  private func commandsInSwiftTests() throws -> [String] {
    // A slash or a quote earlier in the line could start a comment or a string.
    let call: String = #"(?m)^[^/"\n]*#expect\(await [\w.]+\.run\("([^"\\]+)""#
    let success: String = #"(?:, (?:in|with): [^=\n]+)?\) == 0[,)]"#
    return try Page.files(in: "Tests/Workbook", withExtension: "swift")
      .flatMap { try Page($0).text.captures(of: call + success) }
      .map { "swift run workbook \($0)" }
  }

  /// Returns the text of every file in a directory and its subdirectories, except hidden files.
  private func contents(under directory: String) throws -> String {
    let base = Repository.root.appendingPathComponent(directory)
    return try FileManager.default.subpathsOfDirectory(atPath: base.path)
      .map { base.appendingPathComponent($0) }
      .filter { !$0.lastPathComponent.hasPrefix(".") }
      .filter { try $0.resourceValues(forKeys: [.isRegularFileKey]).isRegularFile == true }
      .map { try String(contentsOf: $0, encoding: .utf8) }
      .joined(separator: "\n")
  }

  /// Returns the code spans and lines that look like shell commands.
  private func commands(in document: String) throws -> [String] {
    let spans = try document.captures(
      of: #"`((?:swift (?:run|test|build)|[A-Z_]+=\S+ swift )[^`]*)`"#
    )
    .map { $0.replacing("\n", with: " ") }
    let lines = try document.captures(
      of: #"(?m)^ *((?:(?:[A-Z_]+=\S+ )?swift (?:run|test)|redis-cli\b).*)"#)
    return spans + lines
  }

  /// Returns the command with placeholders for its numbers and for the name of a mutant.
  private func normalized(_ command: String) -> String {
    command.replacing(/--only \S+/, with: "--only NAME")
      .replacing(/\d+\.\d+/, with: "N.k")
      .replacing(/\d+|\b(?:PORT|SEED)\b/, with: "N")
  }
}
