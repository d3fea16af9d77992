internal import Platform
internal import Raft

extension Collection<ServerID> {
  /// The servers as a list in prose, such as "S1, S2 and S3".
  package var listed: String {
    var names = sorted().map(\.description)
    if names.count > 9 { names[8...] = ["\(names.count - 8) more"] }
    return names.isEmpty ? "no server" : names.joined(conjunction: "and")
  }
}
