extension HTTPRequest {
  /// Parses the request line and headers. Throws if Content-Length exceeds `bodyLimit`.
  init(head: ArraySlice<UInt8>, bodyLimit: Int) throws(HTTPResponse) {
    let lines = head.split(separator: 10).map { $0.last == 13 ? $0.dropLast() : $0 }
      .filter { !$0.isEmpty }
    guard let requestLine = lines.first else { throw .error(.badRequest, "The request is empty.") }
    let tokens = requestLine.split(separator: 32, omittingEmptySubsequences: false)
    guard tokens.count == 3, let method = Self.parseToken(tokens[0]) else {
      throw .error(.badRequest, "Expected a request line like GET /status HTTP/1.1.")
    }
    self.method = method
    let isHTTP10 = try Self.isHTTP10(version: tokens[2])
    (path, query) = try Self.parseTarget(tokens[1])
    headers = try Self.parseHeaders(lines.dropFirst())
    guard isHTTP10 || headers["host"] != nil else {
      throw .error(.badRequest, "HTTP/1.1 requires a Host header.")
    }
    contentLength = try Self.parseContentLength(headers, limit: bodyLimit)
    let options = (headers["connection"] ?? "").lowercased().split { $0 == "," || $0 == " " }
    isKeepAlive = isHTTP10 ? options.contains("keep-alive") : !options.contains("close")
  }

  private static func isHTTP10(version: ArraySlice<UInt8>) throws(HTTPResponse) -> Bool {
    switch String(decoding: version, as: UTF8.self) {
    case "HTTP/1.1": return false
    case "HTTP/1.0": return true
    case let other where other.hasPrefix("HTTP/"):
      throw .error(.versionNotSupported, "This server supports only HTTP/1.1.")
    default: throw .error(.badRequest, "The request line must end with HTTP/1.1.")
    }
  }

  /// Returns the percent-decoded path and query.
  private static func parseTarget(
    _ bytes: ArraySlice<UInt8>
  ) throws(HTTPResponse) -> (String, [String: String]) {
    guard bytes.first == UInt8(ascii: "/"), bytes.allSatisfy({ $0 > 32 && $0 != 127 }) else {
      throw .error(.badRequest, "The path must begin with a slash.")
    }
    let parts = bytes.split(separator: 63, maxSplits: 1, omittingEmptySubsequences: false)
    var query: [String: String] = [:]
    if parts.count == 2 {
      for field in parts[1].split(separator: 38) {
        let pair = field.split(separator: 61, maxSplits: 1, omittingEmptySubsequences: false)
        query[try percentDecoded(pair[0])] = pair.count == 2 ? try percentDecoded(pair[1]) : ""
      }
    }
    return (try percentDecoded(parts[0]), query)
  }

  private static func percentDecoded(_ bytes: ArraySlice<UInt8>) throws(HTTPResponse) -> String {
    var decoded: [UInt8] = []
    decoded.reserveCapacity(bytes.count)
    var rest = bytes
    while let byte = rest.popFirst() {
      guard byte == 37 else {
        decoded.append(byte)
        continue
      }
      guard let high = rest.popFirst().flatMap(hexDigit),
        let low = rest.popFirst().flatMap(hexDigit)
      else { throw .error(.badRequest, "A percent sign must be followed by two hex digits.") }
      decoded.append(high << 4 | low)
    }
    guard let text = String(validating: decoded, as: UTF8.self) else {
      throw .error(.badRequest, "The path is not valid UTF-8.")
    }
    return text
  }

  private static func hexDigit(_ byte: UInt8) -> UInt8? {
    Character(Unicode.Scalar(byte)).hexDigitValue.map(UInt8.init)
  }

  private static func parseHeaders(
    _ lines: ArraySlice<ArraySlice<UInt8>>
  ) throws(HTTPResponse) -> [String: String] {
    guard lines.count <= HTTPParser.maxHeaderCount else {
      throw .error(
        .headersTooLarge, "The request has more than \(HTTPParser.maxHeaderCount) headers.")
    }
    var headers: [String: String] = [:]
    for line in lines {
      let parts = line.split(separator: 58, maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, let name = Self.parseToken(parts[0])?.lowercased(),
        parts[1].allSatisfy({ $0 >= 32 && $0 != 127 || $0 == 9 })
      else { throw .error(.badRequest, "Each header must have the form Name: value.") }
      let isWhitespace: (UInt8) -> Bool = { $0 == 32 || $0 == 9 }
      let trimmed = parts[1].drop(while: isWhitespace).reversed().drop(while: isWhitespace)
      let value = String(decoding: trimmed.reversed(), as: UTF8.self)
      if let existingValue = headers[name], existingValue != value {
        guard name != "content-length", name != "host" else {
          throw .error(.badRequest, "The request has conflicting \(name) headers.")
        }
        headers[name] = existingValue + ", " + value
      } else {
        headers[name] = value
      }
    }
    return headers
  }

  private static func parseContentLength(
    _ headers: [String: String], limit: Int
  ) throws(HTTPResponse) -> Int {
    guard headers["transfer-encoding"] == nil else {
      throw .error(.lengthRequired, "Transfer-Encoding isn't supported. Use Content-Length.")
    }
    guard let text = headers["content-length"] else { return 0 }
    guard !text.isEmpty, text.utf8.allSatisfy({ (48...57).contains($0) }) else {
      throw .error(.badRequest, "Content-Length is not a number.")
    }
    guard let length = Int(text), length <= limit else {
      throw .error(.contentTooLarge, "The body is longer than \(limit) bytes.")
    }
    return length
  }

  /// Returns the bytes as a string if they form a valid token (RFC 9110, 5.6.2).
  private static func parseToken(_ bytes: ArraySlice<UInt8>) -> String? {
    let symbols = "!#$%&'*+-.^_`|~".utf8
    let alphanumerics: [ClosedRange<UInt8>] = [48...57, 65...90, 97...122]
    let isValid = bytes.allSatisfy { byte in
      alphanumerics.contains { $0.contains(byte) } || symbols.contains(byte)
    }
    return isValid && (1...64).contains(bytes.count) ? String(decoding: bytes, as: UTF8.self) : nil
  }
}
