import Foundation
import Platform
import SwiftSource
import Testing

/// The conventions that the compiler can't enforce.
@Suite(.concurrent) struct ConventionTests {
  /// Code that only certain files may contain.
  struct Restriction: Sendable, CustomTestStringConvertible {
    let pattern: String
    var folder: String = "Sources"
    /// The names of those files, without their extension.
    let files: Set<String>
    let reason: String

    var testDescription: String { pattern }
  }

  private static let restrictions: [Restriction] = [
    Restriction(
      pattern: #""swiftc""#, files: ["SubmissionCompiler", "Toolchain", "SiteBuilder"],
      reason: "Compile a submission with SubmissionCompiler, so that the flags are the same. Run "
        + "the compiler through Toolchain, because swiftly chooses one by the current folder."),
    Restriction(
      pattern: #"ReferenceServer\.(?:state|type)"#,
      files: ["ClusterGrader+Cost", "ClientsClusterChecks"],
      reason: "No verdict may depend on a solution, which a learner can edit by accident. Only "
        + "notes on cost run one."),
    Restriction(
      pattern: #""(?:[^"\n]*[ `])?(?:cp|tar -x\w*|git (?:checkout|restore|reset)) "#,
      files: ["BackupCommand", "OwnFiles", "CommandContext+Backups"],
      reason: "A suggested command that overwrites a file must start with a BackupCommand."),
    Restriction(
      pattern: #"(?<![.\w])_?exit\("#, folder: "Sources/Commands",
      files: ["CommandDispatcher", "Forwarder"],
      reason: "Return an exit code, or call Interrupts.exit, which restores the terminal."),
    Restriction(
      pattern: "swift run workbook", folder: "Sources/Commands",
      files: ["DoctorCommand", "ComposeProject"],
      reason: "Print a WorkbookCommand through the console's TextStyle, so that it's correct with "
        + "--of, and short if `workbook` is on the PATH."),
  ]

  @Test(arguments: restrictions)
  func `restricted code appears only where it's allowed`(_ restriction: Restriction) throws {
    let pattern = try NSRegularExpression(pattern: restriction.pattern)
    var found: Set<String> = []
    for file in Repository.swiftFiles(in: restriction.folder) {
      let code: String = file.lines.filter { !$0.drop(while: \.isWhitespace).hasPrefix("//") }
        .joined(separator: "\n")
      if pattern.firstMatch(in: code, range: NSRange(code.startIndex..., in: code)) != nil {
        found.insert(URL(filePath: file.path).deletingPathExtension().lastPathComponent)
      }
    }
    #expect(found == restriction.files, "\(restriction.reason)")
  }

  /// `Task.yield()` can count as polling, and the simulator would then park the check.
  @Test func `a check gives other tasks a turn with takeTurns`() {
    for file in Repository.swiftFiles(in: "Sources/Curriculum", "Sources/Simulation") {
      let code: [String] = SourceFile(file.text).code
      #expect(!code.contains(["Task", ".", "yield"]), "\(file.path): Use Simulation.takeTurns().")
    }
  }

  /// An installed copy of `Forwarder` may be from any release, and looks for them there.
  @Test func `the script on the PATH and its link stay where they are`() async throws {
    try await withTemporaryFolder { folder in
      let root: URL = folder.realPath
      try FileManager.default.createDirectory(
        at: root.appending(path: ".build"), withIntermediateDirectories: true)
      try PathScript(root: root).install(starting: root.appending(path: ".build/debug/workbook"))
      let names: [String] = try FileManager.default.contentsOfDirectory(
        atPath: "\(root.path)/.build/bin")
      #expect(names.sorted() == [".forwarder", "workbook"])
    }
  }
}
