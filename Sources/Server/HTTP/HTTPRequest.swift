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
  let keepsAlive: Bool
  /// The declared length of the body, which is known before the body arrives.
  let contentLength: Int
  package var body: [UInt8] = []
}

/// The status codes that this server uses (RFC 9110).
package enum HTTPStatus: Int, Sendable {
  case ok = 200
  case badRequest = 400
  case forbidden = 403
  case notFound = 404
  case methodNotAllowed = 405
  case requestTimeout = 408
  case conflict = 409
  case lengthRequired = 411
  case contentTooLarge = 413
  case targetTooLong = 414
  case headersTooLarge = 431
  case unavailable = 503
  case gatewayTimeout = 504
  case versionNotSupported = 505

  var reason: String {
    switch self {
    case .ok: "OK"
    case .badRequest: "Bad Request"
    case .forbidden: "Forbidden"
    case .notFound: "Not Found"
    case .methodNotAllowed: "Method Not Allowed"
    case .requestTimeout: "Request Timeout"
    case .conflict: "Conflict"
    case .lengthRequired: "Length Required"
    case .contentTooLarge: "Content Too Large"
    case .targetTooLong: "URI Too Long"
    case .headersTooLarge: "Request Header Fields Too Large"
    case .unavailable: "Service Unavailable"
    case .gatewayTimeout: "Gateway Timeout"
    case .versionNotSupported: "HTTP Version Not Supported"
    }
  }
}
