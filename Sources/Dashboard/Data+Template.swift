internal import Foundation

extension Data {
  /// A page in which each name between two marks is replaced by its part, or by nothing.
  init(template: [UInt8], _ parts: [String: Data]) {
    self.init()
    let pieces = String(decoding: template, as: UTF8.self).split(separator: /\{\{|\}\}/)
    for (index, piece) in pieces.enumerated() {
      if index.isMultiple(of: 2) {
        append(contentsOf: piece.utf8)
      } else if let part = parts[String(piece)] {
        append(part)
      }
    }
  }
}
