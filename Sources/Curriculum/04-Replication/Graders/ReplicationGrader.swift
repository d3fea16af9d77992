package import Contracts
internal import Curriculum
package import Lab
internal import Platform
internal import RaftLab
internal import Simulator

extension ReplicationChapter {
  package static var grader: any ChapterGrader.Type { ReplicationChecks<Self>.self }
}

extension ReplicationChecks {
  /// So many commands, the picture of so many events, or else so many runs with clients and
  /// faults; says how much memory it took, in bytes.
  static func pace(_ options: RunOptions) throws -> ShownRun? {
    let servers = options.number("servers", or: 5)
    if let commands = options["commands"].flatMap(Int.init) {
      try replicate(commands, servers: servers)
    } else if let events = options["events"].flatMap(Int.init) {
      return .trace(try trace(events: events))
    } else {
      try churn(
        options.number("runs", or: 1), servers: servers,
        seconds: options.number("seconds", or: 10))
    }
    return .lines(["\(ProcessGuard.peakMemory)"])
  }

  static func search(
    _ options: RunOptions, clock: @escaping @Sendable () -> Int64, tell: (String) -> Void
  ) throws -> Bool? {
    try search(SearchStart.replication, rules: .replication, options, clock: clock, tell: tell)
  }
}
