internal import Benchmarks
internal import Book
internal import CLI
internal import ClusterTools
internal import MutationTesting

/// The commands that need real servers, build the website, or test the workbook itself.
///
/// These commands are in a separate executable to keep a learner's first build short. `workbook`
/// builds this executable on first use, and then runs it with `exec`.
@main struct Tools {
  static func main() async { await CommandDispatcher.main(commands) }

  /// All commands, including those that `workbook` implements.
  static let commands = ClusterCommands.all.implementing([
    "bench": BenchCommand.run, "book": BookCommand.run, "certify": CertifyCommand.run,
  ])
}
