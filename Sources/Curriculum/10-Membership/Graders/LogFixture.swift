internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting

/// What S1 has got from S2, its leader, and what that says of the cluster.
///
/// The rules of this chapter must hold after any past, so their checks go through all of these.
struct LogFixture: Sendable {
  let founders: [ServerID]
  let commands: [Command]
  /// How many of the commands are committed, and how many are in S1's snapshot.
  let committed, compacted: Int

  /// Logs in which S1 and others join and leave, each committed and cut at every place.
  static let all: [LogFixture] = {
    let logs: [(founders: [ServerID], commands: [Command])] = [
      ([1, 2, 3], []), ([1, 2, 3], ["put x 1", "put x 2"]), ([2, 3], ["put x 1"]),
      ([1, 2, 3], ["put x 1", "servers 1 2 3 4", "put x 2", "servers 1 2 3 4 5"]),
      ([1, 2, 3], ["servers 2 3", "put x 1", "servers 2 3 4"]),
      ([2, 3], ["servers 3 2 1", "put x 1", "servers 2 3"]),
      ([1, 2, 3], ["servers 2 3", "servers 1 2 3"]),
      ([1, 2, 3], ["servers 1 2 3 4", "servers 1 3 4"]),
      ([2, 3], ["servers 2 3 4", "servers 1 2 3 4", "servers 2 3 4"]),
      ([1, 2], ["servers 1"]), ([1, 2], ["servers 2"]),
    ]
    return logs.flatMap { founders, commands in
      (0...commands.count).flatMap { committed in
        (0...committed).map {
          LogFixture(founders: founders, commands: commands, committed: committed, compacted: $0)
        }
      }
    }
  }()

  /// The only list is further from both ends of the log than one message reaches.
  static let long: [LogFixture] = [0, 2_201].map { committed in
    let puts = [Command](repeating: "put x 1", count: 1_100)
    return LogFixture(
      founders: [2, 3], commands: puts + ["servers 1 2 3"] + puts, committed: committed,
      compacted: 0)
  }

  func servers(upTo index: Int) -> [ServerID] {
    (commands.prefix(index).compactMap(\.servers).last ?? founders).sorted()
  }

  var servers: [ServerID] { servers(upTo: commands.count) }

  /// Whether the committed list has S1, or a later one has.
  var isMember: Bool {
    ([servers(upTo: committed)] + commands.dropFirst(committed).compactMap(\.servers))
      .contains { $0.contains(1) }
  }

  var facts: [Fact] {
    let lists = zip(1..., commands).filter { $1.servers != nil }.map { "“\($1)” at \($0)" }
    return [
      Fact("the founders", founders.namesOrNone),
      Fact("S1 got", "entries up to \(commands.count), committed up to \(committed)"),
      Fact("lists among them", lists.isEmpty ? "none" : lists.joined(separator: ", ")),
    ] + (compacted > 0 ? [Fact("its snapshot", "up to entry \(compacted)")] : [])
  }
}

extension CheckContext {
  /// Plays with a new S1 after each of these pasts.
  func play<State: MembershipChapter>(
    _: State.Type, after pasts: [LogFixture],
    peers script: @escaping ScriptedPeers.Script = { _, _ in .unreachable() },
    _ body: @escaping @Sendable (ServerHarness<State>, LogFixture) async throws -> Void
  ) throws {
    for past in pasts {
      try withServer(
        State.self, servers: 5, disk: DiskContents(), founders: past.founders, peers: script
      ) { scene in
        await scene.follow(past.commands, committing: past.compacted)
        if past.compacted > 0 { await scene.takeSnapshot() }
        await scene.follow([], committing: past.committed)
        try await body(scene, past)
      }
    }
  }
}
