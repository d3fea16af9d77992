package import CLI
internal import Dashboard
package import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import Server

/// A simulation on a live page. It reruns when the learner saves a file or changes a setting.
package actor LiveSimulation {
  private let context: CommandContext
  private let queue = SerialTaskQueue()
  private var options: SimulationOptions
  private var page: LivePage?
  private var runCount = 0

  package init(_ options: SimulationOptions, context: CommandContext) {
    self.options = options
    self.context = context
  }

  /// Serves the page until the process is stopped.
  ///
  /// - Parameter port: The port to listen on, or 0 for any free port.
  package func serve(port: Int, opensBrowser: Bool) async throws {
    let page = try LivePage.serving(.simulation, port: port) { await self.execute($0) }
    self.page = page
    let changes = context.watcher(for: [options.chapter]).changes
    await rerun(
      options.target == .learner
        ? "Running your code. Save your file to run it again." : "Running the reference solution.")
    context.console.write("Watch it in a browser: \(page.address)")
    if opensBrowser, let address = URL(string: page.address) { _ = await context.open(address) }
    if options.target == .learner {
      context.console.write(
        "Save a file in Chapters/\(options.chapter.folder) to run it again. Press Ctrl-C to stop.")
    }
    for await _ in changes where options.target == .learner {
      await rerun("Your code changed, so the simulation ran again.")
    }
  }

  /// Runs the simulation, and shows either its trace or the error.
  @discardableResult
  private func rerun(_ message: String) async -> LivePage.CommandResult {
    let options = options
    let runner = RunnerClient(context)
    do {
      let (narration, trace) = try await queue.run {
        try await runner.record(options.request, target: options.target)
      }
      runCount += 1
      page?.publish(trace: trace)
      context.console.write("\(narration.first ?? ""). \(narration.last ?? "")")
      return show(message, isError: false)
    } catch {
      context.console.writeError("\(error)")
      return show("\(error)", isError: true)
    }
  }

  private func show(_ message: String, isError: Bool) -> LivePage.CommandResult {
    let state = JSON.object([
      ("byHand", .string(options.manualFaults?.description ?? "")), ("isTrouble", .bool(isError)),
      ("run", .number(runCount)), ("said", .string(message)),
    ])
    page?.show(state.description)
    return LivePage.CommandResult(succeeded: !isError, lines: [message])
  }

  private func execute(_ line: String) async -> LivePage.CommandResult {
    let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
    let argument = parts.count == 2 ? parts[1] : ""
    func reject(_ reason: String) -> LivePage.CommandResult {
      .init(succeeded: false, lines: [reason])
    }
    switch parts.first {
    case "seed":
      guard let seed = UInt64(argument) else {
        return reject("A seed must be a nonnegative integer, as in `seed 7`.")
      }
      (options.seed, options.manualFaults) = (seed, nil)
      return await rerun("Running with seed \(seed).")
    case "hand" where argument.isEmpty:
      options.manualFaults = nil
      return await rerun("Cleared the manual faults.")
    case "hand":
      do {
        options.manualFaults = try ManualFaults(argument, serverCount: options.serverCount)
      } catch {
        return reject("\(error)")
      }
      return await rerun("The simulation ran again with your faults.")
    default: return reject("Unknown command '\(line)'. Use `seed 7` or `hand`.")
    }
  }
}
