internal import Foundation

extension Data {
  /// Renders a template, replacing each `{{name}}` with its value. Unknown names are removed.
  init(template: [UInt8], values: [String: Data]) {
    self.init()
    let pieces = String(decoding: template, as: UTF8.self).split(separator: /\{\{|\}\}/)
    for (index, piece) in pieces.enumerated() {
      if index.isMultiple(of: 2) {
        append(contentsOf: piece.utf8)
      } else if let value = values[String(piece)] {
        append(value)
      }
    }
  }
}
