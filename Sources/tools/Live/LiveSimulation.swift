internal import Commands
internal import Foundation
internal import Lab
internal import Live
internal import Platform
internal import RaftLab

/// A run of a simulated cluster on a page: played again whenever its file is saved, or a person
/// asks for another.
actor LiveSimulation {
  private let surroundings: Surroundings
  private let turns = Turns()
  private var cast: Cast
  private var page: LivePage?
  private var runs = 0

  init(_ cast: Cast, in surroundings: Surroundings) {
    self.cast = cast
    self.surroundings = surroundings
  }

  /// Serves the page until the process is stopped.
  ///
  /// - Parameter port: 0 is one that is free.
  func serve(port: Int, opening: Bool) async throws {
    let page = try LivePage.serving(.simulation, port: port) { await self.carryOut($0) }
    self.page = page
    let files = cast.chapter.paths
    let changes = FileWatcher(files.map(surroundings.url)).changes
    await play(
      cast.subject == .learner
        ? "Your own code. Save your file, and it runs again." : "The reference's code.")
    surroundings.screen.say("Watch it in a browser: \(page.address)")
    if opening, let address = URL(string: page.address) { _ = await surroundings.open(address) }
    if cast.subject == .learner {
      surroundings.screen.say(
        "Save \(files.joined(separator: " or ")), and it runs again. Ctrl-C ends it.")
    }
    for await _ in changes where cast.subject == .learner {
      await play("Your code has changed, and ran again.")
    }
  }

  /// Plays the run, and shows it from now on; or else says why it cannot be played.
  @discardableResult
  private func play(_ said: String) async -> LivePage.Answer {
    let cast = cast
    let storyteller = Storyteller(surroundings)
    do {
      let (story, trace) = try await turns.take {
        try await storyteller.record(cast.words, of: cast.chapter, subject: cast.subject)
      }
      runs += 1
      page?.offer(trace)
      surroundings.screen.say("\(story.first ?? ""). \(story.last ?? "")")
      return show(said, isTrouble: false)
    } catch {
      surroundings.screen.complain("\(error)")
      return show("\(error)", isTrouble: true)
    }
  }

  private func show(_ said: String, isTrouble: Bool) -> LivePage.Answer {
    let state = JSON.object([
      ("byHand", .text(cast.byHand?.description ?? "")), ("isTrouble", .bool(isTrouble)),
      ("run", .number(runs)), ("said", .text(said)),
    ])
    page?.show(state.description)
    return LivePage.Answer(isDone: !isTrouble, [said])
  }

  /// Carries out a command that a person gives on the page.
  private func carryOut(_ line: String) async -> LivePage.Answer {
    let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
    let rest = parts.count == 2 ? parts[1] : ""
    switch parts.first {
    case "seed":
      guard let seed = UInt64(rest) else {
        return LivePage.Answer(isDone: false, ["A seed is a whole number from 0: `seed 7`."])
      }
      (cast.seed, cast.byHand) = (seed, nil)
      return await play("The run of seed \(seed).")
    case "hand" where rest.isEmpty:
      cast.byHand = nil
      return await play("Nothing is done by hand any more.")
    case "hand":
      guard let faults = HandMadeFaults(rest, servers: cast.servers) else {
        return LivePage.Answer(
          isDone: false, ["\(HandMadeFaults.usage) '\(rest)' is something else."])
      }
      cast.byHand = faults
      return await play("From there on, the run goes another way.")
    default:
      return LivePage.Answer(isDone: false, ["There are `seed 7` and `hand`, and not '\(line)'."])
    }
  }
}
