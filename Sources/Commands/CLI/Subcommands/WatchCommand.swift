internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Regrade a chapter or a step every time you save.",
    usage: ["<chapter>", "<step>"],
    arguments: [.chapterArgument, .stepArgument],
    examples: [.init("watch 1", "Watch chapter 1 until you press Ctrl-C.")],
    exitCodes: [.init("1", "An error occurred."), .usageError, .interrupted],
    notes: [
      "Adding, removing, or renaming a Swift file in the chapter's folder also regrades it.",
      "Watching stops only when you press Ctrl-C, not when all steps pass or a build fails.",
    ]
  ) { arguments, context in
    let selection = try arguments.selection(among: context.chapters)
    let screen = WatchScreen(selection, console: context.console)
    func grade() async {
      do {
        async let carried = context.carriedFiles(of: selection.chapter, skipsUntouched: true)
        let result = try await GradingPipeline(context).grade(
          selection.chapter, step: selection.step)
        let names = LegacyNames(selection.chapter, context: context)
        screen.show(.result(result, carriedFiles: await carried, legacyNames: names))
      } catch {
        screen.show(.error("\(error)"))
      }
    }
    let resizing: Task<Void, any Error> = Task { try await screen.followWindow() }
    defer { resizing.cancel() }
    // Start watching first, so that an edit made during the first run isn't missed.
    let changes = context.watcher(for: selection.chapter).changes
    let sources: [String] = WorkbookFolder.sourceStamps(in: context.root)
    await grade()
    for await _ in changes {
      // After `git pull`, start again, so that old commands never drive new graders.
      if WorkbookFolder.sourceStamps(in: context.root) != sources {
        try CurrentProcess.exec(context.products.appending(path: "workbook"), arguments.words)
      }
      await grade()
    }
    return 1
  }
}
