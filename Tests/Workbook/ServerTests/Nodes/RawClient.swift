import Foundation
import Networking

@testable import Server

/// A connection over which a test can send arbitrary bytes. Only the event loop's thread uses the
/// socket, and only the test's task uses the parsers.
final class RawClient: @unchecked Sendable {
  private static let loop: EventLoop = {
    guard let loop = try? EventLoop() else { fatalError("out of file descriptors") }
    loop.start(threadName: "test clients")
    return loop
  }()

  private let address: SocketAddress
  private let connection: Connection
  private let receivedChunks: AsyncStream<[UInt8]>
  private var httpReader = HTTPResponseReader()
  private var redisReader = RedisReader()

  /// Connects to `address`. The connection closes after five minutes, so no test can hang on it.
  init(_ address: SocketAddress) async throws {
    self.address = address
    let (chunks, sink) = AsyncStream<[UInt8]>.makeStream()
    self.receivedChunks = chunks
    connection = try await withCheckedThrowingContinuation { continuation in
      Self.loop.execute {
        Connection.connect(to: address, on: Self.loop) { result in
          guard case .success(let connection) = result else {
            return continuation.resume(with: result)
          }
          connection.onBytes = { sink.yield(Array($0)) }
          connection.onEnd = { _ in
            sink.finish()
            connection.close()
            continuation.resume(
              throwing: TestFailure(description: "couldn't connect to \(address)"))
          }
          connection.onOpen = {
            connection.onEnd = { _ in
              sink.finish()
              connection.close()
            }
            continuation.resume(returning: connection)
          }
          Self.loop.after(300_000_000_000) {
            connection.close()
            sink.finish()
          }
        }
      }
    }
  }

  func close() { Self.loop.execute { [connection] in connection.close() } }

  func send(_ bytes: [UInt8]) { Self.loop.execute { [connection] in connection.send(bytes) } }
  func send(_ text: String) { send(Array(text.utf8)) }

  func stopReading() { Self.loop.execute { [connection] in connection.isReading = false } }

  func resumeReading() { Self.loop.execute { [connection] in connection.isReading = true } }

  var unsentByteCount: Int {
    get async {
      await withCheckedContinuation { continuation in
        Self.loop.execute { [connection] in
          continuation.resume(returning: connection.unsentByteCount)
        }
      }
    }
  }

  /// Reads until the connection closes.
  func readToEnd() async -> [UInt8] {
    var bytes: [UInt8] = []
    for await chunk in receivedChunks { bytes += chunk }
    return bytes
  }

  /// Reads the next HTTP response, or throws if the connection closes first.
  func nextResponse() async throws -> ReceivedResponse {
    if let response = try httpReader.next() { return response }
    for await chunk in receivedChunks {
      httpReader.add(chunk)
      if let response = try httpReader.next() { return response }
    }
    throw TestFailure(description: "\(address) closed the connection")
  }

  /// Sends an HTTP request. `head` is the request line without its version, plus any headers.
  func request(_ head: String, _ body: String = "") async throws -> ReceivedResponse {
    let lines = head.components(separatedBy: "\r\n")
    let headers = lines.dropFirst().map { $0 + "\r\n" }.joined()
    send(
      "\(lines[0]) HTTP/1.1\r\nHost: \(address)\r\n" + headers
        + "Content-Length: \(body.utf8.count)\r\n\r\n" + body)
    return try await nextResponse()
  }

  /// Reads the next Redis response, or throws if the connection closes first.
  func nextValue() async throws -> RedisValue {
    if let value = try redisReader.next() { return value }
    for await chunk in receivedChunks {
      redisReader.add(chunk)
      if let value = try redisReader.next() { return value }
    }
    throw TestFailure(description: "\(address) closed the connection")
  }

  func nextValues(_ count: Int) async throws -> [RedisValue] {
    var values: [RedisValue] = []
    while values.count < count { values.append(try await nextValue()) }
    return values
  }

  /// Sends a Redis command and returns its response.
  func execute(_ arguments: String...) async throws -> RedisValue {
    send(RedisValue.command(arguments.map { Array($0.utf8) }).bytes)
    return try await nextValue()
  }

  /// Reads peer messages until at least `count` have arrived or the connection closes.
  func messages(_ count: Int) async throws -> [PeerMessage] {
    var reader = FrameReader()
    var messages: [PeerMessage] = []
    for await chunk in receivedChunks {
      reader.add(chunk)
      while let message = try reader.next() { messages.append(message) }
      if messages.count >= count { break }
    }
    return messages
  }
}

extension PeerMessage {
  var isWelcome: Bool {
    if case .welcome = self { true } else { false }
  }
}
