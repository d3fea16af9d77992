public import Contracts
public import Foundation
internal import Tracing

/// A self-contained HTML page that shows each operation in a client history as a draggable bar.
public struct HistoryPage: Sendable {
  public let html: Data

  public init(_ history: [ClientOperation]) throws {
    let values = [
      "style": Resource.contents(of: "base.css", "history.css"),
      "script": Resource.contents(of: "elements.js", "consistency.js", "history.js"),
      "history": TracePage.escapedForScript(try Self.json(history)),
    ]
    html = Data(template: "history.html", values: values)
  }

  /// Encodes the operations as JSON, adding a human-readable description to each.
  package static func json(_ history: [ClientOperation]) throws -> Data {
    try JSONEncoder().encode(history.map(LabeledOperation.init))
  }

  private struct LabeledOperation: Encodable {
    let operation: ClientOperation

    private enum CodingKeys: CodingKey { case text }

    func encode(to encoder: any Encoder) throws {
      try operation.encode(to: encoder)
      var container = encoder.container(keyedBy: CodingKeys.self)
      try container.encode(operation.summary, forKey: .text)
    }
  }
}
