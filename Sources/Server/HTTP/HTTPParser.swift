/// An incremental parser for the subset of HTTP/1.1 that `curl` uses.
///
/// The result doesn't depend on how the input is split into chunks. Size limits on the head and
/// body bound the parser's memory use. Pipelined requests are returned one at a time.
struct HTTPParser {
  /// The maximum combined size of the request line and headers.
  static let maxHeadSize = 16 << 10
  static let maxHeaderCount = 64
  /// The default body limit, which matches the maximum size of a stored value.
  static let maxBodySize = 1 << 20

  private let bodyLimit: Int
  private var bytes: [UInt8] = []
  private var readOffset = 0
  /// Where the search for the end of the head resumes.
  private var scanOffset = 0
  /// A request whose body is still arriving.
  private var partialRequest: HTTPRequest?
  /// Whether the client is waiting for "100 Continue" before sending the body (RFC 9110, 10.1.1).
  private var expectsContinue = false

  init(bodyLimit: Int = maxBodySize) { self.bodyLimit = bodyLimit }

  /// The number of buffered bytes that haven't been parsed yet.
  var bufferedByteCount: Int { bytes.count - readOffset }
  var hasPartialRequest: Bool { bufferedByteCount > 0 || partialRequest != nil }

  mutating func add(_ newBytes: some Collection<UInt8>) {
    if readOffset > 0 {
      bytes.removeFirst(readOffset)
      scanOffset -= min(readOffset, scanOffset)
      readOffset = 0
    }
    bytes.append(contentsOf: newBytes)
  }

  /// Returns whether to send "100 Continue" now. The result is true at most once per request.
  mutating func takeContinueExpectation() -> Bool { exchange(&expectsContinue, with: false) }

  /// Returns the next request, or nil if it's incomplete.
  ///
  /// - Throws: An error response if the request is malformed. The parser can't recover, so the
  ///   caller must close the connection.
  mutating func next() throws(HTTPResponse) -> HTTPRequest? {
    if partialRequest == nil {
      skipEmptyLines()
      guard let end = try endOfHead() else { return nil }
      partialRequest = try HTTPRequest(head: bytes[readOffset..<end], bodyLimit: bodyLimit)
      readOffset = end
      let hasExpectHeader = partialRequest?.headers["expect"]?.lowercased() == "100-continue"
      expectsContinue = hasExpectHeader && bufferedByteCount < partialRequest?.contentLength ?? 0
    }
    guard var request = partialRequest, bufferedByteCount >= request.contentLength else {
      return nil
    }
    partialRequest = nil
    expectsContinue = false
    request.body = Array(bytes[readOffset..<readOffset + request.contentLength])
    readOffset += request.contentLength
    return request
  }

  /// Skips empty lines before a request (RFC 9112, 2.2).
  private mutating func skipEmptyLines() {
    while readOffset < bytes.count, bytes[readOffset] == 10 || bytes[readOffset] == 13 {
      readOffset += 1
    }
    scanOffset = max(scanOffset, readOffset)
  }

  /// Returns the offset just past the empty line that ends the head.
  ///
  /// A bare LF also ends a line, since that's what a terminal sends.
  private mutating func endOfHead() throws(HTTPResponse) -> Int? {
    while scanOffset < bytes.count {
      if bytes[scanOffset] == 10 {
        var next = scanOffset + 1
        if next < bytes.count, bytes[next] == 13 { next += 1 }
        guard next < bytes.count else { break }
        if bytes[next] == 10 {
          try checkSize(ofHead: next + 1 - readOffset)
          return next + 1
        }
      }
      scanOffset += 1
    }
    try checkSize(ofHead: bufferedByteCount)
    return nil
  }

  private func checkSize(ofHead size: Int) throws(HTTPResponse) {
    guard size > Self.maxHeadSize else { return }
    let isLongLine = !bytes[readOffset..<readOffset + Self.maxHeadSize].contains(10)
    throw isLongLine
      ? .error(.targetTooLong, "The request line is longer than \(Self.maxHeadSize) bytes.")
      : .error(.headersTooLarge, "The headers are longer than \(Self.maxHeadSize) bytes.")
  }
}
