import Foundation
import Networking
import Platform
import Raft
import Testing

/// The programs and libraries that others use with Redis, where this machine has them.
@Suite(.exclusive) struct RealClientTests {
  private static func find(_ name: String) -> URL? {
    (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").lazy
      .map { URL(fileURLWithPath: String($0)).appendingPathComponent(name) }
      .first { FileManager.default.isExecutableFile(atPath: $0.path) }
  }

  private static func run(
    _ program: String, _ words: [String], onLine: @escaping @Sendable (String) -> Void = { _ in }
  ) async throws -> (ExitStatus, [String]) {
    let lines = Locked<[String]>([])
    let child = ChildProcess(
      executable: find(program) ?? URL(fileURLWithPath: "/nowhere/\(program)"), arguments: words)
    let end = try await child.run(timeout: .seconds(300)) { line in
      lines.withLock { $0.append(line) }
      onLine(line)
    }
    return (end, lines.withLock { $0 })
  }

  private static let hasTools = ConditionTrait.enabled(
    if: find("redis-cli") != nil && find("redis-benchmark") != nil,
    "There are no redis-cli and redis-benchmark on the PATH: Debian's package is redis-tools.")

  @Test(hasTools) func `redis-cli finds the leader`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    for id in cluster.ids {
      let port = "\(cluster.address(id).port)"
      func type(_ words: String...) async throws -> [String] {
        try await Self.run("redis-cli", ["-c", "-p", port] + words).1
      }
      #expect(try await type("set", "colour", "blue \(id)") == ["OK"])
      #expect(try await type("get", "colour") == ["blue \(id)"])
      #expect(try await type("set", "colour", "red", "nx") == [""])
      #expect(try await type("exists", "colour") == ["1"])
      #expect(try await type("del", "colour") == ["1"])
    }
  }

  @Test(hasTools, arguments: [4, 5])
  func `redis-benchmark gets an answer to everything`(_ chapter: Int) async throws {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1, chapter: chapter))
    try await node.waitUntilReady()
    try await cluster.put("x", "1")
    let (end, lines) = try await Self.run(
      "redis-benchmark",
      [
        "-p", "\(cluster.address(1).port)", "-t", "set,get", "-n", "2000", "-c", "20", "-P", "8",
        "-r", "100", "--csv",
      ])
    #expect(end == .exited(0))
    #expect(lines.map { $0.prefix { $0 != "," } } == ["\"test\"", "\"SET\"", "\"GET\""])
    #expect(try await cluster.status(1)["lastIndex"] as? Int == 4_001)
    try await node.kill()
  }

  private static let hasPython = ConditionTrait.enabled(
    "There is no Python with the package redis: pip has it."
  ) {
    guard find("python3") != nil else { return false }
    return try await run("python3", ["-c", "import redis.cluster"]).0 == .exited(0)
  }

  /// What both programs begin with: a client that finds the leader, and repeats what has failed.
  private static let preamble = """
    import redis, sys, time
    from redis.cluster import ClusterNode, RedisCluster
    from redis.exceptions import RedisError

    def persist(act):
        end = time.monotonic() + 240
        while True:
            try:
                return act()
            except RedisError as error:
                if time.monotonic() > end: raise
                time.sleep(0.05)

    nodes = [ClusterNode("127.0.0.1", int(port)) for port in sys.argv[1:]]
    store = persist(lambda: RedisCluster(startup_nodes=nodes))

    """

  /// Writes keys in their order, and reads them all in the end. A write is repeated until it is
  /// confirmed: that does no harm, as each key has one value.
  private static let program = """
    for number in range(300):
        assert persist(lambda: store.set(f"key{number}", f"value {number}"))
        if number == 100: print("a third", flush=True)
    for number in range(300):
        assert persist(lambda: store.get(f"key{number}")) == b"value %d" % number
    assert persist(lambda: store.set("key1", "new", nx=True)) is None
    assert persist(lambda: store.delete("key1", "key2")) == 2
    print("all", flush=True)
    """

  /// Counts with commands that have numbers: it asks until it has an answer, and the counter is
  /// right in the end.
  private static let counterProgram = """
    def register():
        for port in sys.argv[1:]:
            try:
                return redis.Redis(port=int(port)).execute_command("REGISTER")
            except RedisError as error:
                last = error
        raise last

    client = persist(register)
    number = 0

    def once(*words):
        global number
        number += 1
        return persist(lambda: store.execute_command("ONCE", client, number, number, *words))

    assert once("SET", "counter", 0) in (b"OK", "OK", True)
    for count in range(300):
        assert once("SET", "counter", count + 1, "IFEQ", count) in (b"OK", "OK", True)
        if count == 100: print("a third", flush=True)
    assert once("GET", "counter") == b"300"
    print("all", flush=True)
    """

  @Test(hasPython, arguments: [(4, program), (5, program), (7, program), (7, counterProgram)])
  func `a program in Python loses nothing when the leader is killed`(
    _ chapter: Int, _ program: String
  ) async throws {
    let cluster = try TestCluster.replication(3)
    let nodes = cluster.ids.map { NodeProcess(cluster.arguments(for: $0, chapter: chapter)) }
    for node in nodes { try await node.waitUntilReady() }
    _ = try await cluster.leader()
    let hasBegun = Locked(false)
    let ports = cluster.ids.map { "\(cluster.address($0).port)" }
    async let client = Self.run("python3", ["-c", Self.preamble + program] + ports) { line in
      if line == "a third" { hasBegun.withLock { $0 = true } }
    }
    try await eventually("some writes") { hasBegun.withLock { $0 } ? true : nil }
    let leader = try await cluster.leader()
    try await nodes[leader.number - 1].kill()
    let (end, lines) = try await client
    #expect(end == .exited(0))
    #expect(lines == ["a third", "all"])
    for node in nodes { try await node.kill() }
  }
}
