internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab

extension Tools {
  static func cluster(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let start = try FleetStart(arguments, chapters: Curriculum.withClusters, for: "cluster")
    let screen = surroundings.screen
    let script = try arguments.values["--script"].map { try ClusterScript(file: $0) }
    try script?.check(servers: 1...start.mostOfServers)
    let isJSON = arguments.has("--json")
    let record = try FleetRecord(arguments, in: surroundings)
    let wantsPage = script == nil && !isJSON && !arguments.has("--no-page")
    let port = try arguments.number("--page", in: 0...65_535) ?? (wantsPage ? 0 : nil)
    let fleet = try await start.fleet(
      "cluster", in: surroundings, keeps: arguments.has("--keep"), isTraced: record.isWanted
    ) { ended in
      if !isJSON { screen.complain(ended.sentence) }
    }
    let console = ClusterConsole(fleet: fleet, screen: screen, isJSON: isJSON)
    return try await record.run(fleet, isQuiet: isJSON) {
      try await console.showing(port, inPanel: script == nil) {
        if let script { return try await console.run(script) }
        return try await console.converse()
      }
    }
  }
}
