internal import Foundation

extension Data {
  /// Renders a resource, replacing each `{{name}}` with its value. Unknown names are removed.
  init(template: String, values: [String: Data]) {
    self.init()
    let text = String(decoding: Resource.contents(of: template), as: UTF8.self)
    let pieces = text.split(separator: /\{\{|\}\}/)
    for (index, piece) in pieces.enumerated() {
      if index.isMultiple(of: 2) {
        append(contentsOf: piece.utf8)
      } else if let value = values[String(piece)] {
        append(value)
      }
    }
  }
}
