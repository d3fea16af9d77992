extension HTTPRequest {
  /// Reads the lines above a request's body.
  ///
  /// - Parameter most: how long the body may be, in bytes.
  init(head: ArraySlice<UInt8>, bodyLimit most: Int) throws(HTTPResponse) {
    let lines = head.split(separator: 10).map { $0.last == 13 ? $0.dropLast() : $0 }
      .filter { !$0.isEmpty }
    guard let first = lines.first else { throw .error(.badRequest, "The request is empty.") }
    let words = first.split(separator: 32, omittingEmptySubsequences: false)
    guard words.count == 3, let method = Self.parseToken(words[0]) else {
      throw .error(.badRequest, "The first line should be like: GET /status HTTP/1.1")
    }
    self.method = method
    let isOld = try Self.isHTTP10(version: words[2])
    (path, query) = try Self.parseTarget(words[1])
    headers = try Self.parseHeaders(lines.dropFirst())
    guard isOld || headers["host"] != nil else {
      throw .error(.badRequest, "HTTP/1.1 asks for a Host header.")
    }
    contentLength = try Self.parseContentLength(headers, upTo: most)
    let wishes = (headers["connection"] ?? "").lowercased().split { $0 == "," || $0 == " " }
    keepsAlive = isOld ? wishes.contains("keep-alive") : !wishes.contains("close")
  }

  private static func isHTTP10(version: ArraySlice<UInt8>) throws(HTTPResponse) -> Bool {
    switch String(decoding: version, as: UTF8.self) {
    case "HTTP/1.1": return false
    case "HTTP/1.0": return true
    case let other where other.hasPrefix("HTTP/"):
      throw .error(.versionNotSupported, "This server speaks HTTP/1.1.")
    default:
      throw .error(.badRequest, "The first line should end with HTTP/1.1.")
    }
  }

  /// Path and query, with their percent signs resolved.
  private static func parseTarget(
    _ bytes: ArraySlice<UInt8>
  ) throws(HTTPResponse) -> (String, [String: String]) {
    guard bytes.first == UInt8(ascii: "/"), bytes.allSatisfy({ $0 > 32 && $0 != 127 }) else {
      throw .error(.badRequest, "The path should begin with a slash.")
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
    var plain: [UInt8] = []
    plain.reserveCapacity(bytes.count)
    var rest = bytes
    while let byte = rest.popFirst() {
      guard byte == 37 else {
        plain.append(byte)
        continue
      }
      guard let high = rest.popFirst().flatMap(hexDigit),
        let low = rest.popFirst().flatMap(hexDigit)
      else {
        throw .error(.badRequest, "A percent sign wants two digits after it, as in %20.")
      }
      plain.append(high << 4 | low)
    }
    guard let text = String(validating: plain, as: UTF8.self) else {
      throw .error(.badRequest, "The path is not UTF-8.")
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
      throw .error(.headersTooLarge, "More than \(HTTPParser.maxHeaderCount) headers.")
    }
    var headers: [String: String] = [:]
    for line in lines {
      let parts = line.split(separator: 58, maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2, let name = Self.parseToken(parts[0])?.lowercased(),
        parts[1].allSatisfy({ $0 >= 32 && $0 != 127 || $0 == 9 })
      else { throw .error(.badRequest, "A header should be like: Name: value") }
      let blanks: (UInt8) -> Bool = { $0 == 32 || $0 == 9 }
      let value = String(
        decoding: parts[1].drop(while: blanks).reversed().drop(while: blanks).reversed(),
        as: UTF8.self)
      if let earlier = headers[name], earlier != value {
        guard name != "content-length", name != "host" else {
          throw .error(.badRequest, "Two different headers called \(name).")
        }
        headers[name] = earlier + ", " + value
      } else {
        headers[name] = value
      }
    }
    return headers
  }

  private static func parseContentLength(
    _ headers: [String: String], upTo most: Int
  ) throws(HTTPResponse) -> Int {
    guard headers["transfer-encoding"] == nil else {
      throw .error(
        .lengthRequired, "Send the body in one piece, with its length in Content-Length.")
    }
    guard let text = headers["content-length"] else { return 0 }
    guard !text.isEmpty, text.utf8.allSatisfy({ (48...57).contains($0) }) else {
      throw .error(.badRequest, "Content-Length is no number.")
    }
    guard let length = Int(text), length <= most else {
      throw .error(.contentTooLarge, "The body is longer than \(most) bytes.")
    }
    return length
  }

  /// A name of letters, digits and the signs that HTTP allows in one (RFC 9110, 5.6.2).
  private static func parseToken(_ bytes: ArraySlice<UInt8>) -> String? {
    let signs = Array("!#$%&'*+-.^_`|~".utf8)
    let isWord = bytes.allSatisfy { byte in
      switch byte {
      case 48...57, 65...90, 97...122: true
      default: signs.contains(byte)
      }
    }
    return isWord && !bytes.isEmpty && bytes.count <= 64
      ? String(decoding: bytes, as: UTF8.self) : nil
  }
}
