internal import Contracts

/// Tracks the oldest version of each key that a guarantee allows each client to read.
///
/// A put also carries minimum versions, and any client that reads the put inherits them.
struct MinimumVersions {
  private typealias Versions = [String: Int]

  private let guarantee: SessionGuarantee?
  /// What each client must see.
  private var required: [Int: Versions] = [:]
  /// What each client's next put will carry.
  private var outgoing: [Int: Versions] = [:]
  /// What each put carries, by key and version.
  private var carried: [String: [Int: Versions]] = [:]

  /// Creates a tracker for a session guarantee, or for causal consistency if `guarantee` is nil.
  init(for guarantee: SessionGuarantee?) { self.guarantee = guarantee }

  subscript(client: Int, key: String) -> Int { required[client]?[key] ?? 0 }

  mutating func record(_ operation: ClientOperation) {
    let client = operation.client
    let key = operation.key
    let version = operation.version
    if operation.isPut {
      carried[key, default: [:]][version] = guarantee == nil ? required[client] : outgoing[client]
    } else if let inherited = carried[key]?[version] {
      required[client, default: [:]].merge(inherited, uniquingKeysWith: max)
    }
    switch (guarantee, operation.isPut) {
    case (nil, _), (.readYourWrites, true), (.monotonicReads, false):
      let current = self[client, key]
      required[client, default: [:]][key] = max(current, version)
    case (.monotonicWrites, true), (.writesFollowReads, false):
      let current = outgoing[client]?[key] ?? 0
      outgoing[client, default: [:]][key] = max(current, version)
    default: break
    }
  }
}
