internal import Foundation
internal import Raft

extension RaftNode {
  private static let maxDelayMilliseconds = 10_000

  /// Injects a fault (a partition, a delay, a stuck fsync, or an election) or heals the network.
  func handleFault(_ request: HTTPRequest, _ respond: @escaping Responder) throws(HTTPResponse) {
    try validateFaultRequest(request)
    let success = HTTPResponse(.ok, .object([("outcome", .string("ok"))]))
    switch request.path {
    case "/faults/cut": peers.partition(from: try parsePeers(request.body))
    case "/faults/slow": peers.delayMessages(by: try Self.parseDelay(request.body))
    case "/faults/heal":
      peers.partition(from: [])
      peers.delayMessages(by: 0)
    case "/faults/sync":
      guard let folder = environment.storage.folder else {
        throw .error(.conflict, "This server doesn't manage its own files.")
      }
      folder.blockSyncs()
    case "/faults/elect":
      let failure = HTTPResponse.error(.conflict, "\(settings.id)'s election timer isn't running.")
      return host.triggerElection { respond($0 ? success : failure) }
    default: throw .error(.notFound, "Unknown fault. Use cut, slow, sync, elect, or heal.")
    }
    respond(success)
  }

  func validateFaultRequest(_ request: HTTPRequest) throws(HTTPResponse) {
    guard settings.allowsFaultInjection else {
      throw .error(.notFound, "Fault injection is disabled. Start the server with --faults.")
    }
    // A browser can't send this header without a CORS preflight, which this server never approves.
    guard request.headers["x-workbook"] == "cut",
      Self.isLoopback(host: request.headers["host"] ?? "")
    else { throw .error(.forbidden, "Fault requests must be local and include X-Workbook: cut.") }
    guard request.method == "POST" else {
      throw .error(.methodNotAllowed, "Fault requests must use POST.", allowedMethods: "POST")
    }
  }

  private static func decodeField<Value: Decodable>(_ name: String, from body: [UInt8]) -> Value? {
    (try? JSONDecoder().decode([String: Value].self, from: Data(body)))?[name]
  }

  private func parsePeers(_ body: [UInt8]) throws(HTTPResponse) -> Set<ServerID> {
    guard let peers: [ServerID] = Self.decodeField("peers", from: body) else {
      throw .error(.badRequest, #"Expected a body like {"peers":[2,3]}."#)
    }
    for peer in peers where !settings.peers.contains(peer) {
      throw .error(.badRequest, "\(peer) is not a peer of \(settings.id).")
    }
    return Set(peers)
  }

  /// Returns the requested delay in nanoseconds.
  private static func parseDelay(_ body: [UInt8]) throws(HTTPResponse) -> Int64 {
    guard let milliseconds: Int = decodeField("milliseconds", from: body),
      (0...maxDelayMilliseconds).contains(milliseconds)
    else {
      throw .error(
        .badRequest, #"Expected a body like {"milliseconds":200}, with a value from 0 to 10000."#)
    }
    return Int64(milliseconds) * 1_000_000
  }
}
