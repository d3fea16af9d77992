/// A parsed HTTP request.
package struct HTTPRequest: Hashable, Sendable {
  package let method: String
  /// The percent-decoded path, such as "/faults/cut".
  package let path: String
  /// The percent-decoded query parameters. A parameter without a value maps to "".
  let query: [String: String]
  /// The headers, keyed by lowercase name.
  package let headers: [String: String]
  /// Whether the connection stays open for another request.
  let isKeepAlive: Bool
  /// The declared length of the body, which is known before the body arrives.
  let contentLength: Int
  package var body: [UInt8] = []
}

/// The statuses that this server uses, as they appear in a status line (RFC 9110).
package enum HTTPStatus: String, Sendable {
  case ok = "200 OK"
  case badRequest = "400 Bad Request"
  case forbidden = "403 Forbidden"
  case notFound = "404 Not Found"
  case methodNotAllowed = "405 Method Not Allowed"
  case requestTimeout = "408 Request Timeout"
  case conflict = "409 Conflict"
  case lengthRequired = "411 Length Required"
  case contentTooLarge = "413 Content Too Large"
  case targetTooLong = "414 URI Too Long"
  case headersTooLarge = "431 Request Header Fields Too Large"
  case unavailable = "503 Service Unavailable"
  case gatewayTimeout = "504 Gateway Timeout"
  case versionNotSupported = "505 HTTP Version Not Supported"
}
