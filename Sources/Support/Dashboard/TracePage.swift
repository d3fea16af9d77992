public import Foundation
public import Tracing

/// A self-contained HTML page that shows a trace as a sequence diagram or as a guided tour.
///
/// The page embeds the trace in the same format as a trace file, so tools can extract it again.
public struct TracePage: Sendable {
  public let html: Data

  public init(trace: Trace) {
    let script = Resource.contents(
      of: "elements.js", "configurations.js", "trace.js", "descriptions.js", "membership.js",
      "landmarks.js", "scenarios.js", "playback.js", "view.js", "diagram.js", "arrows.js",
      "overview.js", "panels.js", "ring.js", "logs.js", "frame.js", "moves.js", "captions.js",
      "predictions.js", "story.js", "clients.js", "picture.js", "symbols.js", "tour.js", "input.js")
    let values: [String: Data] = [
      "style": Resource.contents(of: "base.css", "trace.css", "ring.css", "tour.css"),
      "tour": Resource.contents(of: "tour.html"), "script": script,
      "trace": Self.escapedForScript(trace.jsonLines),
    ]
    html = Data(template: "trace.html", values: values)
  }

  /// Escapes every "<" so that the JSON can't close its `<script>` element.
  ///
  /// In JSON, "<" occurs only inside strings, where a Unicode escape means the same thing.
  static func escapedForScript(_ json: Data) -> Data {
    let pieces = json.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false)
    return Data(pieces.joined(separator: "\\u003c".utf8))
  }
}
