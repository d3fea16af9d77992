internal import Foundation

/// A server's response to `GET /status`.
package struct ServerStatus: Hashable, Decodable {
  struct Entry: Hashable, Decodable {
    let index, term: Int
    let command: String
    /// True if `command` is only the beginning, and otherwise nil.
    var isTruncated: Bool?
  }

  package struct Storage: Hashable, Decodable {
    package let fsyncs: Int
    /// The "mean" and "longest" fsync times.
    package let fsyncMilliseconds: [String: Double]
  }

  package struct Snapshot: Hashable, Decodable {
    let lastIncludedIndex: Int
    package let bytes: Int
  }

  /// A running timer. `due` is its deadline on the monotonic clock. Both values are nanoseconds.
  struct Timer: Hashable, Decodable {
    let due, period: Int64
  }

  struct Message: Hashable, Decodable {
    let id, from, to: Int
    /// The paper's name for the RPC. A reply has the same kind as its request.
    let kind: String
    let reply: Bool
    let term: Int
    let lost: Bool
    /// The snapshot's last included index, if the message carries a snapshot.
    var snapshotIndex: Int?
  }

  package let server: Int
  let role: String
  package let term: Int
  var votedFor: Int?
  var leader: Int?
  // Chapter 3's servers have no log.
  var commitIndex: Int?
  package var lastApplied: Int?
  package var lastIndex: Int?
  var log: [Entry]?
  package var snapshot: Snapshot?
  /// The configuration, in chapters with membership changes.
  var servers: [Int]?
  package var storage: Storage?
  /// The peak memory use in bytes.
  package var memory: Int?
  /// The election timer, if it's running.
  var timer: Timer?
  /// A cursor for the last message sent, to pass as `since` in the next request.
  var sent: Int?
  /// The messages sent after the `since` cursor.
  var messages: [Message]?

  package var isLeader: Bool { role == "leader" }

  /// A server quotes commands on its event loop, where long ones would delay its heartbeats.
  private static let maxCommandLength: Int = 256

  /// Fetches the status of the server at `port`, or returns nil if the request fails.
  ///
  /// - Parameters:
  ///   - entryCount: How many of the newest log entries to include. Long commands are truncated.
  ///   - cursor: The `sent` value of an earlier status, to get the messages sent since then.
  static func fetch(
    port: Int, using connections: ConnectionPool = ConnectionPool(), entryCount: Int = 10,
    since cursor: Int? = nil
  ) -> ServerStatus? {
    var query: String = "?entries=\(entryCount)&truncate=\(maxCommandLength)"
    if let cursor { query += "&since=\(cursor)" }
    return fetch(port: port, using: connections, query: query, timeout: .seconds(1))
  }

  private static func fetch(
    port: Int, using connections: ConnectionPool, query: String, timeout: Duration
  ) -> ServerStatus? {
    let response = connections.request("GET", "/status" + query, port: port, timeout: timeout)
    guard let response, response.status == 200 else { return nil }
    return try? JSONDecoder().decode(ServerStatus.self, from: response.body)
  }

  /// Fetches a server's whole log one page at a time, or returns nil if a request fails.
  static func fetchLog(port: Int) -> [Entry]? {
    let connections = ConnectionPool()
    var entries: [Entry] = []
    while true {
      let query = "?from=\(entries.count + 1)&entries=1000"
      guard let status = fetch(port: port, using: connections, query: query, timeout: .seconds(10))
      else { return nil }
      let page = (status.log ?? []).filter { $0.index == entries.count + 1 || !entries.isEmpty }
        .drop { $0.index <= entries.count }
      entries += page
      if page.isEmpty || entries.count >= status.lastIndex ?? 0 { return entries }
    }
  }
}
