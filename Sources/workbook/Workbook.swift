internal import CLI

/// The `workbook` executable. It links no chapters, so it works even when they don't compile.
@main struct Workbook {
  static func main() async { await CommandDispatcher.main(Subcommand.all) }
}
