internal import Foundation

extension String {
  /// The number of bytes to normalize at a time.
  ///
  /// Foundation's time is quadratic in the number of combining marks, so a megabyte takes minutes.
  private static let chunkSize = 1 << 10

  /// Whether this is the one spelling that represents all strings equal to it.
  ///
  /// Swift considers two strings equal if they have the same Normalization Form C (NFC), in which
  /// "é" is one scalar and not two. Foundation's NFC sometimes differs from Swift's. Stored keys
  /// were chosen by Foundation, so Swift only decides among the spellings that Foundation accepts.
  var isCanonicalSpelling: Bool {
    if unicodeScalars.allSatisfy(Self.isStable) { return true }
    guard isNFCForFoundation else { return false }
    // The standard library has no other API for the form that `==` compares.
    let normalized = String(decoding: _nfcCodeUnits, as: UTF8.self)
    if normalized.utf8.elementsEqual(utf8) { return true }
    return utf8.count <= 4 * Self.chunkSize && !normalized.isNFCForFoundation
      && normalized.precomposedStringWithCanonicalMapping.utf8.elementsEqual(utf8)
  }

  var isNFCForFoundation: Bool {
    let scalars = unicodeScalars
    guard let first = scalars.firstIndex(where: { !Self.isStable($0) }) else { return true }
    // Chunks are split at starters, which are the scalars that aren't combining marks.
    var start = first == scalars.startIndex ? first : scalars.index(before: first)
    var lastStarter = start
    var mayChange = false
    var previousClass: Unicode.CanonicalCombiningClass = .notReordered
    for index in scalars[first...].indices {
      let isStable = Self.isStable(scalars[index])
      let combiningClass =
        isStable ? .notReordered : scalars[index].properties.canonicalCombiningClass
      if combiningClass == .notReordered {
        if mayChange, utf8.distance(from: start, to: index) >= Self.chunkSize {
          guard Self.isUnchangedByNFC(self[start..<index]) else { return false }
          mayChange = false
        }
        // A starter can also compose with the previous starter.
        if !mayChange { start = lastStarter }
        lastStarter = index
      } else if previousClass > combiningClass {
        return false
      }
      previousClass = combiningClass
      if !isStable { mayChange = true }
    }
    return !mayChange || Self.isUnchangedByNFC(self[start...])
  }

  private static func isUnchangedByNFC(_ text: Substring) -> Bool {
    text.precomposedStringWithCanonicalMapping.utf8.elementsEqual(text.utf8)
  }

  /// Returns whether normalization is known to leave `scalar` unchanged. Most letters are stable.
  private static func isStable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    // Latin, Greek, Cyrillic, and Latin Extended Additional (used for Vietnamese).
    case 0..<0x300, 0x388...0x3CE, 0x400...0x482, 0x48A...0x52F, 0x1E00...0x1EFF: true
    // Punctuation, symbols, Japanese, Chinese, Korean, and emoji.
    case 0x200B...0x2027, 0x2500...0x27BF, 0x3001...0x3029, 0x3041...0x3096, 0x30A1...0x30FF,
      0x3400...0x4DBF, 0x4E00...0x9FFF, 0xAC00...0xD7A3, 0xFE00...0xFE0F, 0x1F300...0x1F6FF,
      0x1F900...0x1F9FF:
      true
    default: false
    }
  }
}
