package import Feedback
internal import Platform

/// The workbook's Git repository.
package struct GitRepository {
  package let context: CommandContext

  package init(context: CommandContext) { self.context = context }

  /// Returns the abbreviated hash of `HEAD`, or nil outside a repository.
  package func head() async throws -> String? {
    try await git(["rev-parse", "--short", "HEAD"])?.first
  }

  /// Returns the sources, solutions and mutants that differ from a commit, committed or not.
  /// Returns nil if the repository doesn't have that commit.
  package func changedPaths(since commit: String) async throws -> [String]? {
    let scope: [String] = [
      "--", "Package.swift", "Sources", "Solutions/*.swift", "Solutions/*/Steps.md",
      "Tests/Mutants",
    ]
    guard let tracked = try await git(["diff", "--name-only", "--no-renames", commit] + scope),
      let untracked = try await git(["ls-files", "--others", "--exclude-standard"] + scope)
    else { return nil }
    return tracked + untracked
  }

  /// Runs Git and returns its output, or nil if it fails.
  package func git(_ arguments: [String]) async throws -> [String]? {
    let (lines, status) = try await context.program("git", arguments).output()
    return status == .exited(0) ? lines : nil
  }
}
