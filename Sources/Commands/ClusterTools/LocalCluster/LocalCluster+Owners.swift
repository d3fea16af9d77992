/// Whose code each server runs, in a cluster with several answers.
extension LocalCluster {
  func answer(of server: Int) -> Answer { answers[(server - 1) % answers.count] }

  /// Returns the name to show beside a server, or nil if all servers run the same code.
  func ownerName(of server: Int) -> String? {
    answers.count == 1 ? nil : answer(of: server).owner?.name ?? "solution"
  }

  /// The first server of each learner.
  var learnerServers: [Int] { answers.indices.filter { answers[$0].owner != nil }.map { $0 + 1 } }

  /// Returns one of the workbook's own sentences with "S3 (cem)" in place of "S3", except in paths.
  func namingOwners(in text: String) -> String {
    text.replacing(/(^|[\s(])S([1-9]\d?)(?![\w\/])/) { match in
      let name: String? = Int(match.2).flatMap(ownerName)
      return match.0 + (name.map { " (\($0))" } ?? "")
    }
  }

  /// A sentence that lists the servers and their owners, if they have any.
  var roster: String? {
    guard answers.count > 1 else { return nil }
    return namingOwners(in: "The servers are \(members.map { "S\($0)" }.joined(separator: ", ")).")
  }
}
