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
    let own: [String] = ["Solutions/01-Tasks/State.swift", "Sources/Raft/Log.swift"]
    let learners: [String] = ["Chapters/01-Tasks/State.swift", "Tests/Experiments/Mine.swift"]
    for path in own + learners + [".build/product"] { try workbook.write("old", to: path) }
    if hasGit { try await workbook.commitEverything() }
    let files = OwnFiles(root: workbook.url, environment: ProcessInfo.processInfo.environment)
    await files.keepOriginals()
    for path in learners { try workbook.write("new", to: path) }
    #expect(await files.restoringAdvice() == nil)

    for path in own { try workbook.write("edited", to: path) }
    // One product can still build although another doesn't.
    await files.keepOriginals()
    let advice: String = try #require(await files.restoringAdvice())
    let quoted: [String] = advice.components(separatedBy: "\n").filter { $0.hasPrefix("  ") }
    #expect(quoted.dropLast().map(\.trimmed) == own)
    #expect(advice.contains("can't tell whether its archive has earlier edits") == !hasGit)
    for path in own { try workbook.write("my work in \(path)", to: path) }
    // The second run mustn't overwrite the first one's copies.
    for _ in 1...2 { try await workbook.shell(try #require(quoted.last)) }
    #expect(try (own + learners).map(workbook.read) == ["old", "old", "new", "new"])
    #expect(own.allSatisfy { workbook.backedUpTexts.contains("my work in \($0)") })
  }
}
