import TestSupport
import Testing

@testable import Platform

@Suite(.concurrent) struct KeyFilterTests {
  /// Each string is what arrives between two pauses.
  @Test(arguments: [
    (["h", "q"], "hq"),
    (["H", "Q"], "hq"),
    (["hq", "q\n", "the quorum", "h"], "h"),
    (["\u{1B}[H", "\u{1B}OQ", "é"], ""),
    (["\u{1B}[200~q\u{1B}[201~", "h"], "h"),
    (["\u{1B}[200~", "q", "h", "\u{1B}[201~", "q"], "q"),
    (["\u{1B}[2", "00~", "q", "\u{1B}[20", "1~", "h"], "h"),
  ])
  func `only a key that arrives by itself, outside a paste, counts`(bursts: [String], keys: String)
  {
    var filter = KeyFilter()
    var pressed: String = ""
    for burst in bursts {
      for byte in burst.utf8 { filter.add([byte]) }
      if let key = filter.pause() { pressed.append(key) }
    }
    #expect(pressed == keys)
  }

  @Test func `a paste whose end is lost ends after three seconds of silence`() {
    var filter = KeyFilter()
    filter.add(Array("\u{1B}[200~let total = 0".utf8))
    #expect(filter.pause() == nil)
    #expect(filter.isInText && filter.pauseInMilliseconds == 3000)
    #expect(filter.pause() == nil)
    #expect(!filter.isInText && filter.pauseInMilliseconds == nil)
    filter.add(Array("q".utf8))
    #expect(filter.pause() == "q")
  }
}
