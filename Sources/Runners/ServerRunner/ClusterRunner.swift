internal import Dashboard
package import RunnerCore
package import Tracing

/// The runner for a chapter with a cluster. It can also host real servers and render trace pages.
package protocol ClusterRunner: RunnerMain {
  /// Returns the server type that wraps `state`, or `state` itself if it's already a server type.
  static func serverType(for state: Any) -> Any
}

extension ClusterRunner {
  package static func serverType(for state: Any) -> Any { state }

  package static var renderer: (any PageRenderer)? { DashboardRenderer() }

  package static func runServerCommand(_ arguments: [String]) {
    switch arguments.first {
    case "node": hostNode(Array(arguments.dropFirst()))
    case "records": listRecords(arguments)
    default: break
    }
  }
}
