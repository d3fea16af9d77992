internal import Foundation
internal import Platform

/// The `workbook` executable while a variable selects some of the tests. It starts the real one.
///
/// `swift test` builds every executable in the package, and a chapter's tests don't need the CLI.
/// This keeps `swift run workbook` working in a shell that has exported one of those variables.
@main struct Forwarder {
  static func main() throws {
    let root: URL = URL(fileURLWithPath: #filePath)
      .deletingLastPathComponent().deletingLastPathComponent()
      .deletingLastPathComponent().deletingLastPathComponent()
    let command: [String] = ["swift", "run", "--package-path", root.path, "workbook"]
    try CurrentProcess.exec(
      URL(fileURLWithPath: "/usr/bin/env"),
      ["-u", "CHAPTER", "-u", "SOLUTION", "-u", "OWN_TESTS"] + command
        + CommandLine.arguments.dropFirst())
  }
}
