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
      "script": Data(scripts.joined()), "trace": Self.escapedForScript(trace.jsonLines),
    ]
    html = Data(template: PackageResources.trace_html, values: values)
  }

  /// Escapes every "<" so that the JSON can't close its `<script>` element.
  ///
  /// In JSON, "<" occurs only inside strings, where a Unicode escape means the same thing.
  static func escapedForScript(_ json: Data) -> Data {
    let pieces = json.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false)
    return Data(pieces.joined(separator: "\\u003c".utf8))
  }
}
