internal import Foundation
internal import Raft

extension RaftNode {
  private static let maxDelayMilliseconds = 10_000

  /// Cuts this server's connections, slows them down, or heals them; lets no sync of its disk come
  /// to an end; or has it stand for election.
  func handleFault(_ request: HTTPRequest, _ answer: @escaping ResponseHandler) throws(HTTPResponse)
  {
    try validateFaultRequest(request)
    let isDone = HTTPResponse(.ok, .object([("outcome", .string("ok"))]))
    switch request.path {
    case "/faults/cut":
      peers.partition(from: try Self.parsePeers(request.body, of: environment.settings))
    case "/faults/slow": peers.delayMessages(by: try Self.parseDelay(request.body))
    case "/faults/heal":
      peers.partition(from: [])
      peers.delayMessages(by: 0)
    case "/faults/sync":
      guard let folder = environment.storage.folder else {
        throw .error(.conflict, "The host saves for this server.")
      }
      folder.blockSyncs()
    case "/faults/elect":
      let rests = HTTPResponse.error(
        .conflict, "The election timer of \(environment.settings.id) does not run.")
      return host.triggerElection { answer($0 ? isDone : rests) }
    default:
      throw .error(.notFound, "The faults are cut, slow, sync, elect and heal, behind /faults/.")
    }
    answer(isDone)
  }

  private func validateFaultRequest(_ request: HTTPRequest) throws(HTTPResponse) {
    guard environment.settings.allowsFaultInjection else {
      throw .error(.notFound, "This server takes no faults: it was started without --faults.")
    }
    // A page in a browser cannot send this header without asking this server first, and the server
    // never allows it.
    guard request.headers["x-workbook"] == "cut",
      Self.isLoopback(host: request.headers["host"] ?? "")
    else {
      throw .error(.forbidden, "Faults come from this machine, with the header X-Workbook: cut.")
    }
    guard request.method == "POST" else {
      throw .error(.methodNotAllowed, "A fault is asked for with POST.", allowed: "POST")
    }
  }

  /// What stands under a name in a JSON object.
  private static func decodeField<Value: Decodable>(
    _ name: String, of type: Value.Type, in body: [UInt8]
  ) -> Value? {
    (try? JSONDecoder().decode([String: Value].self, from: Data(body)))?[name]
  }

  private static func parsePeers(
    _ body: [UInt8], of settings: NodeSettings
  ) throws(HTTPResponse) -> Set<ServerID> {
    guard let peers = decodeField("peers", of: [ServerID].self, in: body) else {
      throw .error(.badRequest, #"The body should be like: {"peers":[2,3]}"#)
    }
    for peer in peers where !settings.peers.contains(peer) {
      throw .error(.badRequest, "\(peer) is no peer of \(settings.id).")
    }
    return Set(peers)
  }

  /// The nanoseconds that are asked for.
  private static func parseDelay(_ body: [UInt8]) throws(HTTPResponse) -> Int64 {
    guard let milliseconds = decodeField("milliseconds", of: Int.self, in: body),
      (0...maxDelayMilliseconds).contains(milliseconds)
    else {
      throw .error(
        .badRequest, #"The body should be like {"milliseconds":200}, and at most 10000."#)
    }
    return Int64(milliseconds) * 1_000_000
  }
}
