internal import Feedback
internal import Grading
internal import Platform

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Grade your code every time you save.",
    usage: ["[<chapter>]", "<step>"],
    arguments: [.currentChapterArgument, .stepArgument],
    examples: [
      .init("watch", "Follow your saves from chapter to chapter."),
      .init("watch 1.3", "Watch only step 1.3."),
    ],
    exitCodes: [
      .init("0", "You pressed q."), .init("1", "An error occurred."), .usageError, .interrupted,
    ],
    notes: [
      "Without a number, it moves to whichever chapter you save. With one, it stays there.",
      "Press h for the next hint, which stays on the screen while you're on its step. Press q to "
        + "quit. The keys work only in the foreground of a terminal, without a pipe or a redirect.",
      "After a save, the step that you're on is graded first. If you save a change during "
        + "grading, it starts over with the new code.",
      "Adding, removing, or renaming a Swift file in the chapter's folder also regrades it.",
      "Watching doesn't stop when all steps pass or a build fails.",
    ]
  ) { arguments, context in
    let named: ChapterSelection? =
      arguments.positionals.isEmpty ? nil : try arguments.selection(among: context.chapters)
    let screen = WatchScreen(named, context: context)
    let restarter = Restarter(["watch"] + arguments.positionals, context: context)
    let resizing: Task<Void, any Error> = Task { try await screen.followWindow() }
    defer { resizing.cancel() }
    Keyboard.start(marksPastes: context.console.isInteractive) { key in
      if key == "h" { screen.showNextHint() }
      if key == "q" {
        Keyboard.stop(afterKey: true)
        Interrupts.exit(code: 0, cleanup: context.console.endProgress)
      }
    } onForeground: {
      screen.redraw()
    }
    defer { Keyboard.stop() }
    // A compile error's explanation can suggest a command, and is worded before it's drawn.
    var grading: CommandContext = context
    grading.console = context.console.describing(
      .own, watching: Watching(readsKeys: Keyboard.isReading, followsSaves: named == nil))
    try await WatchLoop(named: named, screen: screen, restarter: restarter, context: grading).run()
    return 1
  }
}
