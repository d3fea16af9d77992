/// The command lines that messages suggest.
package enum Invocation {
  /// The subcommands that accept `--of`.
  package static let learnerFolderCommands: Set<String> = [
    "check", "diff", "simulate", "cluster", "finale", "soak",
  ]

  /// Returns the full command line that runs the workbook with `arguments`.
  package static func of(_ arguments: String) -> String {
    arguments.isEmpty ? "swift run workbook" : "swift run workbook \(arguments)"
  }
}
