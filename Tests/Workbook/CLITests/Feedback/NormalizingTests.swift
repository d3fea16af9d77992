import Feedback
import Foundation
import Testing

@Suite(.concurrent) struct NormalizingTests {
  @Test(arguments: ["a\nb\n\n", "a\r\nb\r\n\r\n", "a\rb\r\r", "a\rb\r\n\n"])
  func `every line ending becomes LF`(text: String) {
    #expect(String(normalizing: Data(text.utf8)) == "a\nb\n\n")
  }
}
