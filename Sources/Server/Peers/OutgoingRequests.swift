internal import Contracts
internal import Networking
internal import Raft

/// The RPCs that are waiting for one peer's replies, and how far each request has traveled.
///
/// Requests share a connection, so a large one can hold up the rest for seconds on a slow link. An
/// RPC's timeout therefore restarts whenever bytes of its request, or of those ahead of it, arrive.
struct OutgoingRequests {
  private struct Request {
    let rpc: PendingRPC
    let size: Int
    /// The connection's byte count at the end of the request, or nil if it isn't on a connection.
    var end: Int?
    /// When the request was made, or when the connection last made progress toward it.
    var lastProgress: Int64
    /// Whether the request was still in transit when the server repeated it.
    var isSlow: Bool = false
  }

  /// Copies of a request that's smaller than this, in bytes, are too cheap to hold back.
  private static let minLargeSize: Int = 16 << 10

  private var requests: [Int: Request] = [:]
  /// The IDs of the large requests that carry entries.
  private var largeRequests: Set<Int> = []
  private var deliveredByteCount: Int = 0
  /// When the connection last delivered anything, as far as `recordProgress` has seen.
  private(set) var lastDelivery: Int64 = 0

  var count: Int { requests.count }

  /// - Parameters:
  ///   - size: The number of bytes that were sent, which is 0 if the request was dropped.
  ///   - end: The connection's `queuedByteCount` after the request, if it's been queued there.
  mutating func add(_ rpc: PendingRPC, id: Int, size: Int, end: Int?, now: Int64) {
    requests[id] = Request(rpc: rpc, size: size, end: end, lastProgress: now)
    if end != nil, size >= Self.minLargeSize, rpc.request.base is AppendEntries {
      largeRequests.insert(id)
    }
  }

  mutating func remove(_ id: Int) -> PendingRPC? {
    if !largeRequests.isEmpty { largeRequests.remove(id) }
    return requests.removeValue(forKey: id)?.rpc
  }

  mutating func removeAll() -> [PendingRPC] { requests.keys.sorted().compactMap { remove($0) } }

  /// Returns when an RPC will time out unless there's more progress, or nil if it has ended.
  func deadline(of id: Int, limits: NodeLimits) -> Int64? {
    requests[id].map { request in
      request.lastProgress + Int64(request.size) * limits.timeoutPerByte
        + (request.end == nil ? limits.lostRequestTimeout : limits.replyTimeout)
    }
  }

  /// Restarts the timeouts of the RPCs that the connection has made progress toward.
  mutating func recordProgress(of connection: Connection, now: Int64) {
    guard connection.queuedByteCount > deliveredByteCount else { return }
    let (previous, delivered): (Int, Int) = (deliveredByteCount, connection.deliveredByteCount)
    guard delivered > previous else { return }
    (deliveredByteCount, lastDelivery) = (delivered, now)
    for (id, request) in requests where request.end ?? 0 > previous {
      requests[id]?.lastProgress = now
    }
  }

  /// Returns whether a message repeats entries that a slow request is already bringing to the peer.
  ///
  /// A leader resends unacknowledged entries with every heartbeat. On a slow link, those copies
  /// would take all of the bandwidth.
  mutating func isCopy(_ message: AnyMessage, on connection: Connection) -> Bool {
    guard !largeRequests.isEmpty, let new = message.base as? AppendEntries, !new.entries.isEmpty
    else { return false }
    for id in largeRequests {
      guard let request = requests[id], let old = request.rpc.request.base as? AppendEntries,
        old.term == new.term, old.prevLogIndex <= new.prevLogIndex,
        new.prevLogIndex < old.prevLogIndex + old.entries.count,
        request.isSlow || request.end ?? 0 > connection.deliveredByteCount
      else { continue }
      requests[id]?.isSlow = true
      return true
    }
    return false
  }

  /// Records that the connection has closed, so none of the requests will be answered.
  mutating func disconnect() {
    for id in requests.keys { requests[id]?.end = nil }
    (largeRequests, deliveredByteCount) = ([], 0)
  }
}
