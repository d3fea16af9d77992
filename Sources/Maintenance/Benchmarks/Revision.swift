internal import CLI
internal import Feedback

/// The state of the repository that a recorded result was measured at.
struct Revision: Hashable, Sendable, CustomStringConvertible {
  let commit: String
  let hasUncommittedChanges: Bool

  init(commit: String, hasUncommittedChanges: Bool = false) {
    self.commit = commit
    self.hasUncommittedChanges = hasUncommittedChanges
  }

  /// Describes the working tree. Returns nil outside a git repository.
  init?(context: CommandContext) async throws {
    let repository: GitRepository = GitRepository(context: context)
    guard let commit = try await repository.head() else { return nil }
    let paths: [String]? = try await repository.changedPaths(since: commit)
    self.init(commit: commit, hasUncommittedChanges: paths?.isEmpty == false)
  }

  var description: String {
    "commit `\(commit)`\(hasUncommittedChanges ? ", with uncommitted changes" : "")"
  }
}
