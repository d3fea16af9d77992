package import CLI
internal import Dashboard
internal import Foundation
internal import Grading
internal import Platform
internal import Server

/// A run of a simulated cluster on a page: played again whenever its file is saved, or a person
/// asks for another.
package actor LiveSimulation {
  private let context: CommandContext
  private let queue = SerialTaskQueue()
  private var options: SimulationOptions
  private var page: LivePage?
  private var runCount = 0

  package init(_ cast: SimulationOptions, in surroundings: CommandContext) {
    self.options = cast
    self.context = surroundings
  }

  /// Serves the page until the process is stopped.
  ///
  /// - Parameter port: 0 is one that is free.
  package func serve(port: Int, opening: Bool) async throws {
    let page = try LivePage.serving(.simulation, port: port) { await self.execute($0) }
    self.page = page
    let files = options.chapter.paths
    let changes = FileWatcher(files.map(context.url)).changes
    await rerun(
      options.target == .learner
        ? "Your own code. Save your file, and it runs again." : "The reference's code.")
    context.console.write("Watch it in a browser: \(page.address)")
    if opening, let address = URL(string: page.address) { _ = await context.open(address) }
    if options.target == .learner {
      context.console.write(
        "Save \(files.joined(separator: " or ")), and it runs again. Ctrl-C ends it.")
    }
    for await _ in changes where options.target == .learner {
      await rerun("Your code has changed, and ran again.")
    }
  }

  /// Plays the run, and shows it from now on; or else says why it cannot be played.
  @discardableResult
  private func rerun(_ said: String) async -> LivePage.CommandResult {
    let cast = options
    let storyteller = RunnerClient(context)
    do {
      let (story, trace) = try await queue.run {
        try await storyteller.record(cast.runnerArguments, of: cast.chapter, target: cast.target)
      }
      runCount += 1
      page?.publish(trace: trace)
      context.console.write("\(story.first ?? ""). \(story.last ?? "")")
      return show(said, isError: false)
    } catch {
      context.console.writeError("\(error)")
      return show("\(error)", isError: true)
    }
  }

  private func show(_ said: String, isError: Bool) -> LivePage.CommandResult {
    let state = JSON.object([
      ("byHand", .string(options.manualFaults?.description ?? "")), ("isTrouble", .bool(isError)),
      ("run", .number(runCount)), ("said", .string(said)),
    ])
    page?.show(state.description)
    return LivePage.CommandResult(succeeded: !isError, [said])
  }

  /// Carries out a command that a person gives on the page.
  private func execute(_ line: String) async -> LivePage.CommandResult {
    let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
    let rest = parts.count == 2 ? parts[1] : ""
    switch parts.first {
    case "seed":
      guard let seed = UInt64(rest) else {
        return LivePage.CommandResult(
          succeeded: false, ["A seed is a whole number from 0: `seed 7`."])
      }
      (options.seed, options.manualFaults) = (seed, nil)
      return await rerun("The run of seed \(seed).")
    case "hand" where rest.isEmpty:
      options.manualFaults = nil
      return await rerun("Nothing is done by hand any more.")
    case "hand":
      guard let faults = ManualFaults(rest, servers: options.serverCount) else {
        return LivePage.CommandResult(
          succeeded: false, ["\(ManualFaults.usage) '\(rest)' is something else."])
      }
      options.manualFaults = faults
      return await rerun("From there on, the run goes another way.")
    default:
      return LivePage.CommandResult(
        succeeded: false, ["There are `seed 7` and `hand`, and not '\(line)'."])
    }
  }
}
