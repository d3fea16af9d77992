internal import CLI

/// The `workbook` executable. It links no chapter code, so a compile error there can't break it.
@main struct Workbook {
  static func main() async { await CommandDispatcher.main(Subcommand.all) }
}
