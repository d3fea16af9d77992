internal import Foundation

/// What a server reports of itself.
package struct NodeStatus: Hashable, Decodable {
  struct Entry: Hashable, Decodable {
    let index: Int
    let term: Int
    let command: String
  }

  /// What its disk has been asked to do, and how long that took.
  package struct Storage: Hashable, Decodable {
    package let fsyncs: Int
    /// "mean" and "longest".
    package let fsyncMilliseconds: [String: Double]
  }

  /// What stands in for the beginning of its log.
  package struct Snapshot: Hashable, Decodable {
    let lastIncludedIndex: Int
    package let bytes: Int
  }

  /// A timer that runs: when it elapses, on the clock of this machine, and after how long a run;
  /// in nanoseconds.
  struct Timer: Hashable, Decodable {
    let due: Int64
    let period: Int64
  }

  /// A message that the server has sent.
  struct Message: Hashable, Decodable {
    let id: Int
    let from: Int
    let to: Int
    /// By the paper's name: of the request, also where it is the reply to one.
    let kind: String
    let reply: Bool
    let term: Int
    let lost: Bool
    /// The last entry in the snapshot that it brings.
    var snapshotIndex: Int?
  }

  package let server: Int
  let role: String
  package let term: Int
  var votedFor: Int?
  var leader: Int?
  // A server of chapter 3 has no log.
  var commitIndex: Int?
  package var lastApplied: Int?
  package var lastIndex: Int?
  var log: [Entry]?
  package var snapshot: Snapshot?
  /// The servers that the cluster has, where these come and go.
  var servers: [Int]?
  package var storage: Storage?
  /// The most memory that it has had at once, in bytes.
  package var memory: Int?
  /// The election timer, where it runs.
  var timer: Timer?
  /// The place of its last message among all that it has sent; and the messages behind the place
  /// that was asked for.
  var sent: Int?
  var messages: [Message]?

  package var isLeader: Bool { role == "leader" }

  /// Asks the server at `port`; nil where it does not answer in time.
  static func fetch(
    port: Int, using connections: ConnectionPool = ConnectionPool(), query: String = "",
    timeout: Duration = .seconds(1)
  ) -> NodeStatus? {
    let reply = connections.request("GET", "/status" + query, port: port, timeout: timeout)
    guard let reply, reply.status == 200 else { return nil }
    return try? JSONDecoder().decode(NodeStatus.self, from: reply.body)
  }

  /// Every entry of the server's log, page by page; nil where it does not answer.
  static func fetchLog(port: Int) -> [Entry]? {
    let connections = ConnectionPool()
    var entries: [Entry] = []
    while true {
      let query = "?from=\(entries.count + 1)&entries=1000"
      guard let status = fetch(port: port, using: connections, query: query, timeout: .seconds(10))
      else {
        return nil
      }
      let page = (status.log ?? []).filter { $0.index == entries.count + 1 || !entries.isEmpty }
        .drop { $0.index <= entries.count }
      entries += page
      if page.isEmpty || entries.count >= status.lastIndex ?? 0 { return entries }
    }
  }
}
