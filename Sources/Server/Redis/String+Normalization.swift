internal import Foundation

extension String {
  /// How many bytes are composed at a time. What Foundation needs for a text with many marks grows
  /// with the square of its length: minutes for a megabyte.
  private static let chunkSize = 1 << 10

  /// Whether it is composed: "é" is one sign, and not "e" with a mark behind it (Unicode calls this
  /// form C). Swift takes two texts for equal if they are the same once composed.
  var isNFC: Bool {
    let signs = unicodeScalars
    guard let first = signs.firstIndex(where: { !Self.isStable($0) }) else { return true }
    // Where the piece begins that is looked at next, and the last letter: what is no mark.
    var start = first == signs.startIndex ? first : signs.index(before: first)
    var letter = start
    var mayChange = false
    var before: Unicode.CanonicalCombiningClass = .notReordered
    for position in signs[first...].indices {
      let isSteady = Self.isStable(signs[position])
      let order = isSteady ? .notReordered : signs[position].properties.canonicalCombiningClass
      if order == .notReordered {
        if mayChange, utf8.distance(from: start, to: position) >= Self.chunkSize {
          guard Self.isUnchangedByNFC(self[start..<position]) else { return false }
          mayChange = false
        }
        // A letter may also be put together with the one before it.
        if !mayChange { start = letter }
        letter = position
      } else if before > order {
        return false
      }
      before = order
      if !isSteady { mayChange = true }
    }
    return !mayChange || Self.isUnchangedByNFC(self[start...])
  }

  private static func isUnchangedByNFC(_ text: Substring) -> Bool {
    text.precomposedStringWithCanonicalMapping.utf8.elementsEqual(text.utf8)
  }

  /// Whether a sign stays as it is, whatever stands before it: most letters of most texts.
  private static func isStable(_ sign: Unicode.Scalar) -> Bool {
    switch sign.value {
    // Latin, Greek, Cyrillic, and Latin with two marks, as in Vietnamese.
    case 0..<0x300, 0x388...0x3CE, 0x400...0x482, 0x48A...0x52F, 0x1E00...0x1EFF: true
    // Punctuation and symbols; Japanese, Chinese, Korean; pictures.
    case 0x200B...0x2027, 0x2500...0x27BF, 0x3001...0x3029, 0x3041...0x3096, 0x30A1...0x30FF,
      0x3400...0x4DBF, 0x4E00...0x9FFF, 0xAC00...0xD7A3, 0xFE00...0xFE0F, 0x1F300...0x1F6FF,
      0x1F900...0x1F9FF:
      true
    default: false
    }
  }
}
