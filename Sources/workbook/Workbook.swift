internal import CLI

/// The `workbook` executable. It links no chapters, so it works even when none of them compiles.
@main struct Workbook {
  static func main() async { await CommandDispatcher.main(Subcommand.all) }
}
