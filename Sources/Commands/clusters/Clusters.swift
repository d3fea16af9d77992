internal import CLI
internal import ClusterTools

/// The commands that start real servers or serve a live page.
///
/// These commands are in a separate executable to keep a learner's first build short. `workbook`
/// builds this executable on first use, and then runs it with `exec`.
@main struct Clusters {
  static func main() async { await CommandDispatcher.main(ClusterCommands.all) }
}
