internal import Foundation
internal import Raft

extension RaftNode {
  private static let mostOfDelay = 10_000

  /// Cuts this server's connections, slows them down, or heals them; lets no sync of its disk come
  /// to an end; or has it stand for election.
  func handleFault(_ request: HTTPRequest, _ answer: @escaping Answer) throws(HTTPResponse) {
    try checkFault(request)
    let isDone = HTTPResponse(.ok, .object([("outcome", .text("ok"))]))
    switch request.path {
    case "/faults/cut": peers.cut(from: try Self.peers(request.body, of: world.settings))
    case "/faults/slow": peers.slow(by: try Self.delay(request.body))
    case "/faults/heal":
      peers.cut(from: [])
      peers.slow(by: 0)
    case "/faults/sync":
      guard let folder = world.storage.folder else {
        throw .error(.conflict, "The host saves for this server.")
      }
      folder.holdSyncs()
    case "/faults/elect":
      let rests = HTTPResponse.error(
        .conflict, "The election timer of \(world.settings.id) does not run.")
      return host.elect { answer($0 ? isDone : rests) }
    default:
      throw .error(.notFound, "The faults are cut, slow, sync, elect and heal, behind /faults/.")
    }
    answer(isDone)
  }

  private func checkFault(_ request: HTTPRequest) throws(HTTPResponse) {
    guard world.settings.takesFaults else {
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
  private static func value<Value: Decodable>(
    _ name: String, of type: Value.Type, in body: [UInt8]
  ) -> Value? {
    (try? JSONDecoder().decode([String: Value].self, from: Data(body)))?[name]
  }

  private static func peers(
    _ body: [UInt8], of settings: NodeSettings
  ) throws(HTTPResponse) -> Set<ServerID> {
    guard let peers = value("peers", of: [ServerID].self, in: body) else {
      throw .error(.badRequest, #"The body should be like: {"peers":[2,3]}"#)
    }
    for peer in peers where !settings.peers.contains(peer) {
      throw .error(.badRequest, "\(peer) is no peer of \(settings.id).")
    }
    return Set(peers)
  }

  /// The nanoseconds that are asked for.
  private static func delay(_ body: [UInt8]) throws(HTTPResponse) -> Int64 {
    guard let milliseconds = value("milliseconds", of: Int.self, in: body),
      (0...mostOfDelay).contains(milliseconds)
    else {
      throw .error(
        .badRequest, #"The body should be like {"milliseconds":200}, and at most 10000."#)
    }
    return Int64(milliseconds) * 1_000_000
  }
}
