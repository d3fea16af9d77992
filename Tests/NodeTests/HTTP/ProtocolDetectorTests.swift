import Testing

@testable import Server

/// The first line of a connection tells what it speaks.
@Suite(.concurrent) struct ProtocolDetectorTests {
  private static let lines: [(String, ProtocolDetector.ClientProtocol?)] = [
    ("GET /status HTTP/1.1\r\n", .http), ("\r\n\nGET / HTTP/1.0\n", .http),
    // Pages may choose the method, and name what they ask for as they like.
    ("SET /x HTTP/1.1\r\n", .http), ("PRI * HTTP/2.0\r\n", .http), ("GET / HTTP/1.1 \r\n", .http),
    // The beginnings of an encrypted connection, and of other protocols in bytes.
    ("\u{16}\u{3}\u{1}", .http), ("\0", .http), ("\u{80}", .http),
    ("*1\r\n", .redis), ("\r\n\r\n*", .redis), ("PING\r\n", .redis), ("  ping \n", .redis),
    ("GET /status\r\n", .redis), ("SET x HTTP/1.1 NX\n", .redis), ("GET / HTTP/1.1", nil),
    ("\r\n\r\n", nil), ("", nil),
    (String(repeating: "x", count: ProtocolDetector.maxLineLength), nil),
    (String(repeating: "x", count: ProtocolDetector.maxLineLength + 1), .redis),
  ]

  @Test(arguments: lines.indices)
  func `requests of HTTP and commands of Redis are told apart, however they come`(_ number: Int) {
    let (text, language) = Self.lines[number]
    let bytes = Array(text.utf8)
    for size in [1, 3, 100_000] {
      var line = ProtocolDetector()
      var found: ProtocolDetector.ClientProtocol?
      for start in stride(from: 0, to: bytes.count, by: size) where found == nil {
        found = line.add(bytes[start..<min(start + size, bytes.count)])
      }
      #expect(found == language, "\(text.prefix(40))")
    }
  }

  @Test func `empty lines are not kept`() {
    var line = ProtocolDetector()
    for _ in 0..<1_000 { #expect(line.add([13, 10]) == nil) }
    #expect(line.bytes.isEmpty)
  }
}
