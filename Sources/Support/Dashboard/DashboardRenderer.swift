package import Contracts
package import Foundation
package import Tracing

/// Renders the self-contained pages for traces and client histories.
package struct DashboardRenderer: PageRenderer {
  package init() {}

  package func page(of trace: Trace) -> Data { TracePage(trace: trace).html }

  package func svg(of trace: Trace, span: ClosedRange<Int64>) -> Data {
    Data(SVGDiagram(trace: trace, span: span).svg.utf8)
  }

  package func page(of history: [ClientOperation]) throws -> Data { try HistoryPage(history).html }
}
