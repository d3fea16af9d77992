package import Foundation

/// What a live page shows.
public enum LivePageMode: Sendable {
  /// Servers that run as real processes. The page's state lists their status in `servers`.
  case cluster
  /// A finished simulation that the page plays back. The page's state holds the number of the
  /// latest `run` and a flag that's set if the most recent simulation failed.
  case simulation
  /// Step 4.12's puzzles. The page keeps the moves, and each command returns what to draw.
  case puzzles

  /// Renders the live page from a mode's `templateValues`, a `nonce` and a `token`.
  package static func html(with values: [String: Data]) -> Data {
    Data(template: "page.html", values: values)
  }

  package var templateValues: [String: Data] {
    let sharedScript = Resource.contents(of: "elements.js", "configurations.js", "commands.js")
    let drawingScript = Resource.contents(of: "ring.js", "logs.js", "live.js")
    var values = ["style": Resource.contents(of: "base.css", "live.css", "ring.css")]
    switch self {
    case .cluster:
      values["title"] = Data("Live Raft cluster".utf8)
      values["controls"] = Self.controls("cluster.html")
      values["form"] = Resource.contents(of: "store.html")
      values["body"] = Data(template: "dashboard.html", values: values)
      values["script"] = sharedScript + drawingScript + Resource.contents(of: "cluster.js")
    case .simulation:
      let playbackScript = Resource.contents(
        of: "trace.js", "descriptions.js", "membership.js", "playback.js")
      let simulationScript = Resource.contents(of: "frame.js", "simulation.js")
      values["title"] = Data("Simulated Raft cluster".utf8)
      values["controls"] = Self.controls("simulation.html")
      values["form"] = Resource.contents(of: "put.html")
      values["more"] = Resource.contents(of: "events.html")
      values["body"] = Data(template: "dashboard.html", values: values)
      values["script"] = sharedScript + playbackScript + drawingScript + simulationScript
    case .puzzles:
      let puzzleScript = Resource.contents(
        of: "ring.js", "puzzle-picture.js", "puzzle-comparison.js", "puzzles.js")
      values["title"] = Data("Break Raft".utf8)
      values["style"] = Resource.contents(of: "base.css", "ring.css", "puzzles.css")
      values["body"] = Resource.contents(of: "puzzles.html")
      values["script"] = sharedScript + puzzleScript
    }
    return values
  }

  private static func controls(_ template: String) -> Data {
    Data(template: template, values: ["actions": Resource.contents(of: "actions.html")])
  }
}
