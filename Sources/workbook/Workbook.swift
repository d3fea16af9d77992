internal import CLI

/// The learner's command line. It links no chapter, so that it works when none compiles.
@main struct Workbook {
  static func main() async { await CommandDispatcher.main(Subcommand.all) }
}
