package import Contracts
internal import Dashboard
package import Foundation
package import RunnerCore
package import Tracing

/// The runner of a chapter whose servers form clusters: it hosts them, too, and draws what they do.
package protocol ClusterRunner: ChapterRunner {
  /// The type of the server that runs a learner's code; where the learner has written the server,
  /// that code itself.
  static func server(of state: Any) -> Any
}

extension ClusterRunner {
  package static func server(of state: Any) -> Any { state }

  package static func page(of trace: Trace) -> Data? { TracePage(of: trace).html }
  package static func page(of history: [ClientOperation]) throws -> Data? {
    try HistoryPage(history).html
  }

  package static func runServerCommand(_ words: [String]) {
    switch words.first {
    case "node": hostNode(Array(words.dropFirst()))
    case "records": listRecords(Array(words.dropFirst()))
    default: break
    }
  }
}
