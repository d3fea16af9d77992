public import Foundation
public import Tracing

/// A self-contained HTML page that shows a trace as an interactive sequence diagram.
///
/// The page embeds the trace in the same format as a trace file, so tools can extract it again.
public struct TracePage: Sendable {
  public let html: Data

  public init(trace: Trace) {
    let scripts = [
      PackageResources.elements_js, PackageResources.configurations_js, PackageResources.trace_js,
      PackageResources.descriptions_js, PackageResources.membership_js,
      PackageResources.landmarks_js, PackageResources.scenarios_js,
      PackageResources.playback_js, PackageResources.view_js, PackageResources.diagram_js,
      PackageResources.arrows_js, PackageResources.overview_js, PackageResources.panels_js,
      PackageResources.input_js,
    ]
    let values: [String: Data] = [
      "style": Data(PackageResources.base_css + PackageResources.trace_css),
      "script": Data(scripts.flatMap { $0 }), "trace": Self.escapedForScript(trace.jsonLines),
    ]
    html = Data(template: PackageResources.trace_html, values: values)
  }

  /// Escapes every "<" so that the JSON can't close its `<script>` element.
  ///
  /// In JSON, "<" occurs only inside strings, where a Unicode escape means the same thing.
  static func escapedForScript(_ json: Data) -> Data {
    var escaped = Data(capacity: json.count)
    var rest = json
    // In a debug build, searching is much faster than visiting each byte of a large trace.
    while let bracket = rest.range(of: Data("<".utf8)) {
      escaped.append(rest[..<bracket.lowerBound])
      escaped.append(Data("\\u003c".utf8))
      rest = rest[bracket.upperBound...]
    }
    escaped.append(rest)
    return escaped
  }
}
