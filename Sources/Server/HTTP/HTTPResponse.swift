/// An answer to a client: a status, some headers, and a body. A function that refuses a request
/// throws the answer.
package struct HTTPResponse: Error {
  package enum Body {
    case json(JSON)
    case text(String, type: String)
    /// Goes on for as long as the client listens.
    case events(EventStream)
  }

  let status: HTTPStatus
  let body: Body
  let headers: [String]

  package init(_ status: HTTPStatus, _ body: Body, headers: [String] = []) {
    self.status = status
    self.headers = headers
    self.body = body
  }

  package init(_ status: HTTPStatus, _ json: JSON, headers: [String] = []) {
    self.init(status, .json(json), headers: headers)
  }

  /// An error, with its sentence as the body.
  ///
  /// - Parameter allowed: the methods that the path takes, where it does not take this one.
  package static func error(_ status: HTTPStatus, _ sentence: String, allowed: String? = nil)
    -> Self
  {
    Self(
      status, .object([("error", .string(sentence))]),
      headers: allowed.map { ["Allow: \($0)"] } ?? [])
  }

  /// What goes over the connection.
  ///
  /// - Parameter withBody: false for the answer to HEAD, which has the headers of one with a body.
  func bytes(keepsAlive: Bool, withBody: Bool = true) -> [UInt8] {
    let (content, type): (String?, String) =
      switch body {
      case .json(let json): ("\(json)\n", "application/json")
      case .text(let text, let type): (text, type)
      case .events: (nil, "text/event-stream")
      }
    var head = "HTTP/1.1 \(status.rawValue) \(status.reason)\r\nContent-Type: \(type)\r\n"
    if let content { head += "Content-Length: \(content.utf8.count)\r\n" }
    for header in headers { head += header + "\r\n" }
    head += keepsAlive ? "\r\n" : "Connection: close\r\n\r\n"
    return Array((head + (withBody ? content ?? "" : "")).utf8)
  }

  static let continueBytes = Array("HTTP/1.1 100 Continue\r\n\r\n".utf8)
}

/// A value in the one notation that every client reads (RFC 8259). Members keep their order.
package enum JSON: Sendable, CustomStringConvertible {
  case null
  case bool(Bool)
  case number(Int)
  case decimal(Double)
  case string(String)
  case array([JSON])
  case object([(String, JSON)])

  /// Null where there is none.
  package init(_ number: Int?) { self = number.map(JSON.number) ?? .null }
  /// Null where there is none.
  package init(_ text: String?) { self = text.map(JSON.string) ?? .null }

  package var description: String {
    switch self {
    case .null: "null"
    case .bool(let isTrue): isTrue ? "true" : "false"
    case .number(let number): "\(number)"
    case .decimal(let number): number.isFinite ? "\(number)" : "null"
    case .string(let text): Self.quote(text)
    case .array(let items): "[" + items.map(\.description).joined(separator: ",") + "]"
    case .object(let members):
      "{" + members.map { Self.quote($0) + ":" + $1.description }.joined(separator: ",") + "}"
    }
  }

  private static func quote(_ text: String) -> String {
    var quoted = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": quoted += "\\\""
      case "\\": quoted += "\\\\"
      case "\n": quoted += "\\n"
      case "\r": quoted += "\\r"
      case "\t": quoted += "\\t"
      case _ where scalar.value < 0x20 || scalar.value == 0x7F:
        let digits = String(scalar.value, radix: 16)
        quoted += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: quoted.unicodeScalars.append(scalar)
      }
    }
    return quoted + "\""
  }
}
