package import Foundation

/// The kind of cluster that a live page shows.
public enum LivePageMode: Sendable {
  /// Servers that run as real processes. The page's state lists their status in `servers`.
  case cluster
  /// A finished simulation that the page plays back. The page's state holds the number of the
  /// latest `run` and a flag that's set if the most recent simulation failed.
  case simulation

  /// Renders the live page from a mode's `templateValues`, a `nonce` and a `token`.
  package static func html(with values: [String: Data]) -> Data {
    Data(template: PackageResources.page_html, values: values)
  }

  package var templateValues: [String: Data] {
    let sharedScript = PackageResources.elements_js + PackageResources.configurations_js
    let drawingScript =
      PackageResources.ring_js + PackageResources.logs_js + PackageResources.live_js
    var values = ["style": Data(PackageResources.base_css + PackageResources.live_css)]
    switch self {
    case .cluster:
      values["title"] = Data("Live Raft cluster".utf8)
      values["controls"] = Self.controls(PackageResources.cluster_html)
      values["form"] = Data(PackageResources.store_html)
      values["script"] = Data(sharedScript + drawingScript + PackageResources.cluster_js)
    case .simulation:
      let playbackScript =
        PackageResources.trace_js + PackageResources.descriptions_js
        + PackageResources.membership_js + PackageResources.playback_js
      values["title"] = Data("Simulated Raft cluster".utf8)
      values["controls"] = Self.controls(PackageResources.simulation_html)
      values["form"] = Data(PackageResources.put_html)
      values["more"] = Data(PackageResources.events_html)
      values["script"] = Data(
        sharedScript + playbackScript + drawingScript + PackageResources.frame_js
          + PackageResources.simulation_js)
    }
    return values
  }

  private static func controls(_ template: [UInt8]) -> Data {
    Data(template: template, values: ["actions": Data(PackageResources.actions_html)])
  }
}
