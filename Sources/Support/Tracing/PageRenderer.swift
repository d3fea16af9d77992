package import Contracts
package import Foundation

/// Renders runs as HTML. It's a protocol so that chapters without pages needn't build `Dashboard`.
package protocol PageRenderer: Sendable {
  func page(of trace: Trace) -> Data
  /// Returns a sequence diagram of the events in a span of nanoseconds.
  func svg(of trace: Trace, span: ClosedRange<Int64>) -> Data
  func page(of history: [ClientOperation]) throws -> Data
}
