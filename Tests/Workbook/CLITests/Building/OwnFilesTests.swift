import BuildAdvice
import Foundation
import Platform
import Testing

@testable import CommandSupport

@Suite(.concurrent) struct OwnFilesTests {
  @Test(arguments: [true, false])
  func `following the advice restores the workbook's files, and no others`(hasGit: Bool)
    async throws
  {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    func run(_ command: String) async throws {
      let shell = ChildProcess(
        executable: URL(filePath: "/bin/sh"), arguments: ["-ec", command], directory: workbook.url)
      try #require(await shell.output().status == .exited(0))
    }
    let own: [String] = ["Solutions/01-Tasks/State.swift", "Sources/Raft/Log.swift"]
    let learners: [String] = ["Chapters/01-Tasks/State.swift", "Tests/Experiments/Mine.swift"]
    for path in own + learners + [".build/product"] { try workbook.write("old", to: path) }
    if hasGit {
      try await run("git init; git add .; git -c user.name=a -c user.email=a@localhost commit -m a")
    }
    let files = OwnFiles(root: workbook.url, environment: ProcessInfo.processInfo.environment)
    await files.keepOriginals()
    for path in learners { try workbook.write("new", to: path) }
    #expect(await files.restoringAdvice() == nil)

    for path in own { try workbook.write("new", to: path) }
    // One product can still build although another doesn't.
    await files.keepOriginals()
    let advice: String = try #require(await files.restoringAdvice())
    let quoted: [String] = advice.components(separatedBy: "\n").filter { $0.hasPrefix("  ") }
    #expect(quoted.dropLast().map(\.trimmed) == own)
    #expect(advice.contains("It discards all of your changes to these files"))
    #expect(try own.map(workbook.read) == ["new", "new"])
    try await run(try #require(quoted.last))
    #expect(try (own + learners).map(workbook.read) == ["old", "old", "new", "new"])
  }
}
