public import Contracts
public import Foundation
internal import Tracing

/// A history of clients as a page for a browser, in which the ends of operations can be moved: one
/// file, which fetches nothing.
public struct HistoryPage: Sendable {
  public let html: Data

  public init(_ history: [ClientOperation]) throws {
    let script = [
      PackageResources.elements_js, PackageResources.orders_js, PackageResources.judge_js,
    ]
    let parts = [
      "style": Data(PackageResources.base_css + PackageResources.judge_css),
      "script": Data(script.joined()),
      "history": TracePage.escapedForScript(try Self.json(history)),
    ]
    html = Data(template: PackageResources.judge_html, parts)
  }

  /// The operations, each with a text for people.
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
