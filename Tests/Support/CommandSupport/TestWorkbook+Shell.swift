import Foundation
import Platform
import Testing

extension TestWorkbook {
  /// Runs a command in this workbook's folder, as a learner would, and requires it to succeed.
  func shell(_ command: String) async throws {
    let shell = ChildProcess(
      executable: URL(filePath: "/bin/sh"), arguments: ["-ec", command], directory: url)
    let (lines, status) = try await shell.output()
    try #require(status == .exited(0), "\(command): \(lines)")
  }

  /// Makes this workbook a Git repository, with all of its files committed.
  func commitEverything() async throws {
    try await shell("git init; git add .; git -c user.name=a -c user.email=a@localhost commit -m a")
  }

  /// The text of every file in `.workbook/backups`.
  var backedUpTexts: [String] {
    list(".workbook/backups").compactMap { try? read(".workbook/backups/\($0)") }
  }
}
