internal import Benchmarks
internal import Book
internal import CLI
internal import ClusterTools
internal import MutationTesting

/// Every command, including those that build the website or test the workbook itself.
///
/// Like `clusters`, this executable is built on first use. No chapter needs it.
@main struct Tools {
  static func main() async { await CommandDispatcher.main(commands) }

  /// All commands, including those that `workbook` implements.
  static let commands = ClusterCommands.all.implementing([
    "bench": BenchCommand.run, "book": BookCommand.run, "certify": CertifyCommand.run,
    "skeletons": CatalogRepair.skeletons,
  ])
}
