internal import CLI
internal import Foundation
internal import Networking
internal import Platform

/// Connections to ports of this machine. Each stays open for the next question. For one thread at a
/// time; nothing here waits without a limit.
final class ConnectionPool {
  private var connections: [Int: LoopbackConnection] = [:]

  /// Sends a question to the server at `port`, and waits for the answer.
  ///
  /// - Parameter read: takes what has come since the last call, and returns the answer once it is
  ///   whole.
  /// - Throws: `.refused` where no server got the question, `.lost` where that is unknown.
  func send<Answer>(
    _ question: [UInt8], port: Int, timeout: Duration, parse: ([UInt8]) throws -> Answer?
  ) throws(LoopbackConnection.Failure) -> Answer {
    let deadline = MonotonicClock.nanoseconds + Int64(timeout / .nanoseconds(1))
    let connection = try connection(to: port, until: deadline)
    do {
      try connection.send(question, until: deadline)
      while true {
        let more = try connection.receive(atMost: 64 << 10, until: deadline)
        guard !more.isEmpty else { throw LoopbackConnection.Failure.lost }
        if let answer = try parse(more) { return answer }
      }
    } catch {
      close(port)
      throw .lost
    }
  }

  /// Bytes that a reply may have.
  private static let maxResponseSize = 32 << 20

  /// Asks the server at `port` by HTTP; nil where it does not answer in time.
  func request(
    _ method: String, _ target: String, body: String = "", headers: [String] = [], port: Int,
    timeout: Duration
  ) -> NodeResponse? {
    var request = "\(method) \(target) HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n"
    for header in headers { request += header + "\r\n" }
    request += "Content-Length: \(body.utf8.count)\r\n\r\n" + body
    var bytes: [UInt8] = []
    let reply = try? send(Array(request.utf8), port: port, timeout: timeout) {
      more -> NodeResponse? in
      bytes += more
      if let reply = NodeResponse(bytes) { return reply }
      guard bytes.count <= Self.maxResponseSize else { throw LoopbackConnection.Failure.lost }
      return nil
    }
    if reply?.keepsAlive != true { close(port) }
    return reply
  }

  func close(_ port: Int) { connections[port] = nil }

  private func connection(
    to port: Int, until deadline: Int64
  ) throws(LoopbackConnection.Failure) -> LoopbackConnection {
    if let connection = connections[port], connection.isIdle { return connection }
    connections[port] = nil
    let connection = try LoopbackConnection(port: port, until: deadline)
    connections[port] = connection
    return connection
  }
}

/// A server's reply by HTTP, as far as it matters here.
struct NodeResponse {
  /// 0 where the head makes no sense.
  let status: Int
  let keepsAlive: Bool
  let body: Data

  /// Nil until all of it is there.
  init?(_ bytes: [UInt8]) {
    guard let end = bytes.firstRange(of: [13, 10, 13, 10]) else { return nil }
    let lines = String(decoding: bytes[..<end.lowerBound], as: UTF8.self)
      .components(separatedBy: "\r\n")
    var headers: [String: String] = [:]
    for line in lines.dropFirst() {
      let parts = line.split(separator: ":", maxSplits: 1)
      if parts.count == 2 { headers[parts[0].lowercased()] = parts[1].trimmed }
    }
    let length = max(0, headers["content-length"].flatMap(Int.init) ?? 0)
    guard bytes.count - end.upperBound >= length else { return nil }
    status = lines[0].split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
    keepsAlive = headers["connection"]?.lowercased() != "close"
    body = Data(bytes[end.upperBound...].prefix(length))
  }
}
