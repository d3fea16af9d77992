internal import Feedback

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Regrade a chapter or a step every time you save.",
    usage: ["<chapter>", "<step>"],
    arguments: [.chapterArgument, .stepArgument],
    examples: [.init("watch 1", "Watch chapter 1 until you press Ctrl-C.")],
    exitCodes: [.init("1", "An error occurred."), .usageError, .interrupted],
    notes: [
      "Adding, removing, or renaming a Swift file in the chapter's folder also regrades it.",
      "If you save a change during grading, it starts over with the new code.",
      "Watching stops only when you press Ctrl-C, not when all steps pass or a build fails.",
    ]
  ) { arguments, context in
    let selection = try arguments.selection(among: context.chapters)
    let screen = WatchScreen(selection, console: context.console)
    let restarter = Restarter(arguments.words, context: context)
    let resizing: Task<Void, any Error> = Task { try await screen.followWindow() }
    defer { resizing.cancel() }
    await WatchLoop(selection: selection, screen: screen, restarter: restarter, context: context)
      .run()
    return 1
  }
}
