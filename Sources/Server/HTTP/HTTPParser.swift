/// Cuts what comes from a client's connection into requests: as much of HTTP/1.1 as `curl` speaks.
///
/// Whatever arrives, in whatever pieces, it returns requests or throws one error, and it holds no
/// more bytes than a head and a body may have. Requests that follow each other without waiting for
/// an answer are returned one by one.
struct HTTPParser {
  /// The request line and the headers together.
  static let maxHeadSize = 16 << 10
  static let maxHeaderCount = 64
  /// What a value of the store may have.
  static let maxBodySize = 1 << 20

  private let bodyLimit: Int
  private var bytes: [UInt8] = []
  private var start = 0
  /// How far the end of the head has been looked for.
  private var scanOffset = 0
  /// A request whose body is not all there yet.
  private var partialRequest: HTTPRequest?
  /// Whether the client waits for "100 Continue" before it sends the body (RFC 9110, 10.1.1).
  private var expectsContinue = false

  /// - Parameter bodyLimit: how long a body may be, in bytes.
  init(bodyLimit: Int = maxBodySize) { self.bodyLimit = bodyLimit }

  /// How many bytes have come and belong to no request yet.
  var count: Int { bytes.count - start }
  /// Whether a request has begun and not ended.
  var hasPartialRequest: Bool { count > 0 || partialRequest != nil }

  mutating func add(_ more: some Collection<UInt8>) {
    if start > 0 {
      bytes.removeFirst(start)
      scanOffset -= min(start, scanOffset)
      start = 0
    }
    bytes.append(contentsOf: more)
  }

  /// True once for each request whose client waits for "100 Continue".
  mutating func takeContinue() -> Bool {
    defer { expectsContinue = false }
    return expectsContinue
  }

  /// The next request, or nil where its end has not come yet.
  ///
  /// - Throws: where it is none. Close the connection then: the next request cannot be found.
  mutating func next() throws(HTTPResponse) -> HTTPRequest? {
    if partialRequest == nil {
      skipEmptyLines()
      guard let end = try endOfHead() else { return nil }
      partialRequest = try HTTPRequest(head: bytes[start..<end], bodyLimit: bodyLimit)
      start = end
      scanOffset = end
      let expects = partialRequest?.headers["expect"]?.lowercased() == "100-continue"
      expectsContinue = expects && count < partialRequest?.contentLength ?? 0
    }
    guard var request = partialRequest, count >= request.contentLength else { return nil }
    partialRequest = nil
    expectsContinue = false
    request.body = Array(bytes[start..<start + request.contentLength])
    start += request.contentLength
    scanOffset = start
    return request
  }

  /// Empty lines before a request mean nothing (RFC 9112, 2.2).
  private mutating func skipEmptyLines() {
    while start < bytes.count, bytes[start] == 10 || bytes[start] == 13 { start += 1 }
    scanOffset = max(scanOffset, start)
  }

  /// Where the empty line ends that ends the head. A line may end with LF alone: a person with a
  /// terminal types it so.
  private mutating func endOfHead() throws(HTTPResponse) -> Int? {
    while scanOffset < bytes.count {
      if bytes[scanOffset] == 10 {
        var next = scanOffset + 1
        if next < bytes.count, bytes[next] == 13 { next += 1 }
        guard next < bytes.count else { break }
        if bytes[next] == 10 {
          try checkSize(ofHead: next + 1 - start)
          return next + 1
        }
      }
      scanOffset += 1
    }
    try checkSize(ofHead: count)
    return nil
  }

  private func checkSize(ofHead size: Int) throws(HTTPResponse) {
    guard size > Self.maxHeadSize else { return }
    let isLongLine = !bytes[start..<start + Self.maxHeadSize].contains(10)
    throw isLongLine
      ? .error(.targetTooLong, "The first line is longer than \(Self.maxHeadSize) bytes.")
      : .error(.headersTooLarge, "The headers are longer than \(Self.maxHeadSize) bytes.")
  }
}
