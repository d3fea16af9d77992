internal import Feedback
internal import Platform

extension Subcommand {
  static let watch = Subcommand(
    name: "watch", summary: "Regrade a chapter or a step every time you save.",
    usage: ["[<chapter>]", "<step>"],
    arguments: [.currentChapterArgument, .stepArgument],
    examples: [
      .init("watch", "Watch the chapter that you're working on."),
      .init("watch 1.3", "Watch only step 1.3."),
    ],
    exitCodes: [
      .init("0", "You pressed q."), .init("1", "An error occurred."), .usageError, .interrupted,
    ],
    notes: [
      "Press h for the next hint, which stays on the screen until its step passes. Press q to "
        + "quit. The keys work only in the foreground of a terminal, without a pipe or a redirect.",
      "After a save, the step that you're on is graded first. If you save a change during "
        + "grading, it starts over with the new code.",
      "Adding, removing, or renaming a Swift file in the chapter's folder also regrades it.",
      "Watching doesn't stop when all steps pass or a build fails.",
    ]
  ) { arguments, context in
    let (selection, work) = try await arguments.selectionOrCurrent(in: context)
    let screen = WatchScreen(selection, context: context)
    let restarter = Restarter(["watch", selection.number], context: context)
    let resizing: Task<Void, any Error> = Task { try await screen.followWindow() }
    defer { resizing.cancel() }
    Keyboard.start { key in
      if key == "h" { screen.showNextHint() }
      if key == "q" { Interrupts.exit(code: 0, cleanup: context.console.endProgress) }
    } onForeground: {
      screen.redraw()
    }
    defer { Keyboard.stop() }
    await WatchLoop(selection: selection, screen: screen, restarter: restarter, context: context)
      .run(startingWith: work)
    return 1
  }
}
