/// Tells a key that someone has pressed from text that they've pasted.
///
/// A terminal in bracketed paste mode marks where a paste starts and ends. Not every terminal does,
/// so a key must also arrive by itself, with a pause on either side.
struct KeyFilter {
  private static let pasteStart: [UInt8] = Array("\u{1B}[200~".utf8)
  private static let pasteEnd: [UInt8] = Array("\u{1B}[201~".utf8)

  /// The latest bytes, as many as a marker has.
  private var recent: [UInt8] = []
  /// The number of bytes since the last pause.
  private var count: Int = 0
  private var isInPaste: Bool = false

  /// How long the input must be quiet before `pause()`, or nil if nothing is waiting for that.
  var pauseInMilliseconds: Int32? {
    switch count {
    // A terminal can lose the marker that ends a paste.
    case 0: isInPaste ? 3000 : nil
    case 1: 40
    // A slow connection delivers a paste in pieces, and one of them can be a single letter.
    default: 250
    }
  }

  /// Whether a paste or a word is arriving, so that more of it may follow.
  var isInText: Bool { isInPaste || count > 1 }

  mutating func add(_ bytes: [UInt8]) {
    count += bytes.count
    for byte in bytes {
      recent.append(byte)
      if recent.count > Self.pasteStart.count { recent.removeFirst() }
      if recent == Self.pasteStart { isInPaste = true }
      if recent == Self.pasteEnd { isInPaste = false }
    }
  }

  /// Returns the key that was pressed since the last pause, in lowercase, if there was one.
  mutating func pause() -> Character? {
    defer { count = 0 }
    if count == 0 { isInPaste = false }
    guard count == 1, !isInPaste, let byte = recent.last else { return nil }
    return Character(Unicode.Scalar(byte)).lowercased().first
  }
}
