internal import Benchmarks
internal import CLI
internal import ClusterTools
internal import MutationTesting

/// The commands that need real servers, or that test the workbook itself.
///
/// They're a separate executable so that a learner's first build stays short. `workbook` builds it
/// on first use and replaces its own process with it.
@main struct Tools {
  static func main() async { await CommandDispatcher.main(commands) }

  /// Every command, including those that `workbook` implements.
  static let commands = ClusterCommands.all.implementing([
    "bench": BenchCommand.run, "certify": CertifyCommand.run,
  ])
}
