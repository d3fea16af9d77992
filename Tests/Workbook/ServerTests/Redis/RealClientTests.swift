import Foundation
import Networking
import Platform
import Raft
import Testing

/// Tests the server with real Redis tools and libraries, if they're installed.
@Suite(.concurrent) struct RealClientTests {
  private static func find(_ name: String) -> URL? {
    (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").lazy
      .map { URL(fileURLWithPath: String($0)).appendingPathComponent(name) }
      .first { FileManager.default.isExecutableFile(atPath: $0.path) }
  }

  private static func run(
    _ program: String, _ arguments: [String],
    onLine: @escaping @Sendable (String) -> Void = { _ in }
  ) async throws -> (ProcessExit, [String]) {
    let lines = Locked<[String]>([])
    let child = ChildProcess(
      executable: find(program) ?? URL(fileURLWithPath: "/nowhere/\(program)"), arguments: arguments
    )
    let status = try await child.run(timeout: .seconds(300)) { line in
      lines.withLock { $0.append(line) }
      onLine(line)
    }
    return (status, lines.withLock { $0 })
  }

  private static let hasTools = ConditionTrait.enabled(
    if: find("redis-cli") != nil && find("redis-benchmark") != nil,
    "redis-cli and redis-benchmark aren't on the PATH. On Debian, install redis-tools.")

  @Test(hasTools) func `redis-cli finds the leader`() async throws {
    let cluster = try await TestCluster.withStableLeader(3)
    for id in cluster.ids {
      let port = "\(cluster.address(id).port)"
      func cli(_ arguments: String...) async throws -> [String] {
        try await Self.run("redis-cli", ["-c", "-p", port] + arguments).1
      }
      #expect(try await cli("set", "colour", "blue \(id)") == ["OK"])
      #expect(try await cli("get", "colour") == ["blue \(id)"])
      #expect(try await cli("set", "colour", "red", "nx") == [""])
      #expect(try await cli("exists", "colour") == ["1"])
      #expect(try await cli("del", "colour") == ["1"])
    }
  }

  @Test(hasTools, arguments: [4, 5])
  func `redis-benchmark gets a response to every command`(_ chapter: Int) async throws {
    let cluster = try TestCluster.replication(1)
    let node = NodeProcess(cluster.arguments(for: 1, chapter: chapter))
    try await node.waitUntilReady()
    try await cluster.put("x", "1")
    let (status, lines) = try await Self.run(
      "redis-benchmark",
      [
        "-p", "\(cluster.address(1).port)", "-t", "set,get", "-n", "480", "-c", "20", "-P", "8",
        "-r", "100", "--csv",
      ])
    #expect(status == .exited(0))
    #expect(lines.map { $0.prefix { $0 != "," } } == ["\"test\"", "\"SET\"", "\"GET\""])
    #expect(try await cluster.status(1)["lastIndex"] as? Int == 961)
    try await node.kill()
  }

  private static let hasPython = ConditionTrait.enabled(
    "Python's redis package is missing, or older than version 6. Run pip install --upgrade redis."
  ) {
    guard find("python3") != nil else { return false }
    let check: String = "import redis; assert redis.VERSION >= (6,)"
    return try await run("python3", ["-c", check]).0 == .exited(0)
  }

  /// The setup code for both Python programs: a cluster client and a retry helper.
  private static let preamble = """
    import redis, sys, time
    from redis.cluster import ClusterNode, RedisCluster
    from redis.exceptions import RedisError

    def retry(action):
        end = time.monotonic() + 240
        while True:
            try:
                return action()
            except RedisError as error:
                if time.monotonic() > end: raise
                time.sleep(0.05)

    nodes = [ClusterNode("127.0.0.1", int(port)) for port in sys.argv[1:]]
    store = retry(lambda: RedisCluster(startup_nodes=nodes))

    """

  /// Writes 300 keys and reads them back. Retries are safe because they write the same value again.
  private static let program = """
    for number in range(300):
        assert retry(lambda: store.set(f"key{number}", f"value {number}"))
        if number == 100: print("in progress", flush=True)
    for number in range(300):
        assert retry(lambda: store.get(f"key{number}")) == b"value %d" % number
    assert retry(lambda: store.set("key1", "new", nx=True)) is None
    assert retry(lambda: store.delete("key1", "key2")) == 2
    print("done", flush=True)
    """

  /// Increments a counter inside a session. The final count must be correct despite retries.
  private static let counterProgram = """
    def register():
        for port in sys.argv[1:]:
            try:
                return redis.Redis(port=int(port)).execute_command("REGISTER")
            except RedisError as error:
                last = error
        raise last

    client = retry(register)
    number = 0

    def once(*words):
        global number
        number += 1
        return retry(lambda: store.execute_command("ONCE", client, number, number, *words))

    assert once("SET", "counter", 0) in (b"OK", "OK", True)
    for count in range(300):
        assert once("SET", "counter", count + 1, "IFEQ", count) in (b"OK", "OK", True)
        if count == 100: print("in progress", flush=True)
    assert once("GET", "counter") == b"300"
    print("done", flush=True)
    """

  @Test(
    hasPython,
    arguments: Sweep.cases([(4, program), (5, program), (7, program), (7, counterProgram)]))
  func `a Python client loses no writes when the leader is killed`(
    _ chapter: Int, _ program: String
  ) async throws {
    let cluster = try TestCluster.replication(3)
    let nodes = cluster.ids.map { NodeProcess(cluster.arguments(for: $0, chapter: chapter)) }
    for node in nodes { try await node.waitUntilReady() }
    _ = try await cluster.leader()
    let hasStarted = Locked(false)
    let ports = cluster.ids.map { "\(cluster.address($0).port)" }
    async let client = Self.run("python3", ["-c", Self.preamble + program] + ports) { line in
      if line == "in progress" { hasStarted.withLock { $0 = true } }
    }
    try await eventually("some writes") { hasStarted.withLock { $0 } ? true : nil }
    let leader = try await cluster.leader()
    try await nodes[leader.number - 1].kill()
    let (status, lines) = try await client
    #expect(status == .exited(0))
    #expect(lines == ["in progress", "done"])
    for node in nodes { try await node.kill() }
  }

  /// Claims new keys until well after the server at `PORT` has died, so every answer should be
  /// `True`. With this many threads, some commands are replicated but unanswered when it dies.
  private static let claimProgram: String = """
    import itertools, socket, threading, time

    answers = {}
    numbers = itertools.count()
    is_done = threading.Event()

    def claim_keys():
        while not is_done.is_set():
            key = f"key{next(numbers)}"
            try:
                answers[key] = store.set(key, "mine", nx=True)
            except Exception:
                time.sleep(0.05)

    def wait_for_answers(count):
        goal = len(answers) + count
        while len(answers) < goal: time.sleep(0.01)

    threads = [threading.Thread(target=claim_keys, daemon=True) for _ in range(16)]
    for thread in threads: thread.start()
    wait_for_answers(50)
    with socket.create_connection(("127.0.0.1", PORT)) as leader:
        print("in progress", flush=True)
        try:
            leader.recv(1)
        except ConnectionError:
            pass
    wait_for_answers(50)
    is_done.set()
    for thread in threads: thread.join()
    print("wrong answers:", sum(answer is not True for answer in answers.values()), flush=True)
    """

  @Test(hasPython)
  func `the documented redis-py setup gives no wrong answer when the leader is killed`()
    async throws
  {
    let page: String = try String(
      contentsOf: URL.repositoryRoot.appending(path: "Chapters/Redis.md"), encoding: .utf8)
    let setup: Substring = try #require(page.firstMatch(of: #/(?s)```python\n(.*?)```/#)).1
    let cluster: TestCluster = try TestCluster.replication(3)
    let nodes: [NodeProcess] = cluster.ids.map { NodeProcess(cluster.arguments(for: $0)) }
    for node in nodes { try await node.waitUntilReady() }
    let leader: ServerID = try await cluster.leader()
    let program: String = "PORT = \(cluster.address(leader).port)\n\(setup)\(Self.claimProgram)"
    let hasPrinted: Locked<Bool> = Locked(false)
    async let client: (ProcessExit, [String]) = Self.run("python3", ["-c", program]) { _ in
      hasPrinted.withLock { $0 = true }
    }
    try await waitUntil { hasPrinted.value }
    try await nodes[leader.number - 1].kill()
    let (status, lines): (ProcessExit, [String]) = try await client
    #expect(status == .exited(0))
    #expect(lines == ["in progress", "wrong answers: 0"])
    for node in nodes { try await node.kill() }
  }
}
