internal import Commands
internal import Contracts
internal import Curriculum
internal import Foundation
internal import Lab
internal import Simulator

extension Tools {
  static func soak(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let start = try FleetStart(
      arguments, chapters: Curriculum.withStores, leastServers: 3, for: "soak")
    let seconds = try arguments.number("--seconds", in: 1...3600) ?? 30
    let seed = try arguments.seed() ?? UInt64.random(in: 1...9_999)
    let screen = surroundings.screen
    let record = try FleetRecord(arguments, in: surroundings)
    let fleet = try await start.fleet(
      "soak", in: surroundings, isTraced: record.isWanted, losesPower: true)
    let plan = SoakPlan(seed: seed, servers: start.servers, time: .seconds(seconds))
    let clients = SoakClients(ports: fleet.clientPorts, seed: seed)
    let soak = Soak(
      fleet: fleet, plan: plan, clients: clients,
      counter: Curriculum.withSessions.contains(start.chapter)
        ? SoakCounter(ports: fleet.clientPorts) : nil, screen: screen)
    screen.tell(
      "Seed \(seed): \(SoakClients.count) clients, \(start.servers) servers, "
        + "\(plan.rounds.count) rounds of trouble.", indent: 0)
    do {
      try await record.run(fleet, seed: seed) {
        let run = await Result(catching: soak.run)
        if let file = arguments.values["--history"] { try clients.history.write(to: file) }
        try run.get()
        try soak.judge()
      }
      let (ok, failed, unknown) = clients.history.counts
      screen.tell(
        "\(ok) operations were answered, \(failed) refused, and \(unknown) have an unknown "
          + "outcome.", indent: 0)
      screen.say("The answers are linearizable, and no acknowledged write is lost.")
      return 0
    } catch  where !(error is CancellationError) {
      if !soak.story.lines.isEmpty {
        screen.say(["What happened:"] + soak.story.lines)
      }
      screen.say(fleet.ending(error, style: screen.style))
      return 1
    }
  }
}
