import Contracts
import Feedback
import Foundation
import Grading
import Platform
import Raft
import Testing

@testable import CLI
@testable import ClusterTools
@testable import CommandSupport

@Suite(.concurrent) struct ClusterCommandTests {
  @Test(arguments: [
    ("kill 3", ClusterCommand.kill(.servers([3]))),
    ("  kill  S3, 4 ", .kill(.servers([3, 4]))),
    ("kill leader", .kill(.leader)),
    ("restart 3", .restart(.servers([3]))),
    ("pause leader", .pause(.leader)),
    ("resume 1 2", .resume(.servers([1, 2]))),
    ("partition 1,2 | 3,4,5", .partition([.servers([1, 2]), .servers([3, 4, 5])])),
    ("partition 1,2|3", .partition([.servers([1, 2]), .servers([3])])),
    ("partition leader", .partition([.leader])),
    ("heal", .heal),
    ("slow 3 200", .slow(.servers([3]), milliseconds: 200)),
    ("slow S3, 4 0", .slow(.servers([3, 4]), milliseconds: 0)),
    ("slow leader 10000", .slow(.leader, milliseconds: 10_000)),
    ("elect 3", .elect(.servers([3]))),
    ("put color dark  blue ", .store(.put(key: "color", value: "dark  blue"))),
    ("put größe 12 µm", .store(.put(key: "größe", value: "12 µm"))),
    ("get color", .store(.get(key: "color"))),
    (" get  color ", .store(.get(key: "color"))),
    ("delete \t a", .store(.delete(key: "a"))),
    ("put  a \u{A0}b", .store(.put(key: "a", value: "b"))),
    ("delete color", .store(.delete(key: "color"))),
    ("cas a nil dark red", .store(.compareAndSet(key: "a", expected: nil, value: "dark red"))),
    ("cas a 1 2", .store(.compareAndSet(key: "a", expected: "1", value: "2"))),
    (" submit  book 7  ann ", .submit("book 7  ann")),
    ("log leader", .log(.leader)), ("status", .status), ("wait leader", .waitForLeader),
    ("help", .help), ("quit", .quit), ("exit", .quit),
    ("SET Color dark blue", .store(.put(key: "Color", value: "dark blue"))),
    ("del color", .store(.delete(key: "color"))),
    (#"put a "b c" nx"#, .store(.put(key: "a", value: #""b c" nx"#))),
    (#"cas it's 5" 'x'"#, .store(.compareAndSet(key: "it's", expected: #"5""#, value: "'x'"))),
  ])
  func `a valid line is parsed`(_ line: String, _ command: ClusterCommand) throws {
    #expect(try ClusterCommand(line, servers: 1...5) == command)
  }

  @Test(arguments: ["\n", "\r\n", "\r"])
  func `a script may have any line endings, and a byte order mark`(_ ending: String) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let lines = ["# a comment", "", "get a"]
    try workbook.write("\u{FEFF}" + lines.joined(separator: ending), to: "play")
    #expect(try ClusterScript(file: workbook.url.path + "/play").lines == lines)
  }

  @Test(arguments: [String.Encoding.utf16, .isoLatin1])
  func `a script that isn't in UTF-8 is named`(_ encoding: String.Encoding) throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    let path: String = workbook.url.path + "/play"
    try "put a é\n".write(toFile: path, atomically: false, encoding: encoding)
    let message = "Can't read \(path). It may be missing, or it may not be a text file in UTF-8."
    #expect(throws: WorkbookError(message)) { try ClusterScript(file: path) }
  }

  @Test(arguments: ["", "   ", "# a comment", "  # another"])
  func `blank lines and comments are ignored`(_ line: String) throws {
    #expect(try ClusterCommand(line, servers: 1...5) == nil)
  }

  @Test(arguments: [
    ("klil 3", "Unknown command `klil`. Did you mean `kill`?"),
    ("frobnicate", "Unknown command `frobnicate`. Type `help` for a list of commands."),
    ("kill", "`kill` needs a server, such as `kill 5`."),
    ("kill 6", "Unknown server '6'. Servers are numbered from 1 to 5."),
    ("kill three", "Unknown server 'three'. Servers are numbered from 1 to 5."),
    ("restart leader", "Unknown server 'leader'. Servers are numbered from 1 to 5."),
    ("partition 1,2 | 2,3", "A server can be on only one side, as in `partition 1,2 | 3,4,5`."),
    ("partition 1 |", "`partition` needs a server, such as `partition 5`."),
    ("slow", "`slow` needs a server and a delay in milliseconds, as in `slow 5 200`."),
    ("slow 3", "`slow` needs a server and a delay in milliseconds, as in `slow 5 200`."),
    ("slow 3 fast", "Invalid delay 'fast'. Use 0 to 10000 ms, as in `slow 5 200`."),
    ("slow 3 -1", "Invalid delay '-1'. Use 0 to 10000 ms, as in `slow 5 200`."),
    ("slow 6 200", "Unknown server '6'. Servers are numbered from 1 to 5."),
    ("elect", "`elect` needs a server, such as `elect 5`."),
    ("elect leader", "Unknown server 'leader'. Servers are numbered from 1 to 5."),
    ("put color", "`put` needs a key and a value, as in `put color blue`."),
    ("put color  ", "`put` needs a key and a value, as in `put color blue`."),
    ("get a # note", "`get` takes only a one-word key, as in `get color`."),
    ("get", "`get` needs a key, as in `get color`."),
    ("cas a 1", "`cas` needs a key and two values, as in `cas color blue red`."),
    ("submit", "`submit` needs a command, as in `submit book 7 ann`."),
    ("wait", "The only form of `wait` is `wait leader`."),
    ("status 3", "`status` takes no arguments."),
  ])
  func `an invalid line gets a helpful error`(_ line: String, _ message: String) throws {
    #expect(throws: WorkbookError(message)) { try ClusterCommand(line, servers: 1...5) }
  }

  @Test(arguments: [
    (#"put "my key" 1"#, "the key"), ("get 'a'", "the key"), (#"del "a b""#, "one-word key"),
    (#"cas greeting "hello world" bye"#, "the expected value"), ("set a 1 NX", "`NX`"),
  ])
  func `a line that redis-cli would read differently is rejected`(_ line: String, _ cause: String)
    async throws
  {
    let helper = LocalClusterTests()
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let plan = try helper.plan(1)
    let session = ClusterSession(
      cluster: try LocalCluster(plan, answers: [.solution(of: plan.chapter)]), style: .plain)
    let error = await #expect(throws: WorkbookError.self) { try await session.enter(line) }
    #expect(error?.description.contains(cause) == true)
  }

  @Test func `every example in the help is a valid command`() throws {
    for example in ClusterCommand.helpLines.flatMap(\.examples) {
      #expect(try ClusterCommand(example, servers: 1...5) != nil, "\(example)")
    }
  }

  @Test func `the help fits below the table of five servers in 24 rows`() async throws {
    let helper = LocalClusterTests()
    defer { try? FileManager.default.removeItem(at: helper.folder) }
    let plan = try helper.plan(1)
    let style = TextStyle(width: 80, usesColor: false)
    let session = ClusterSession(
      cluster: try LocalCluster(plan, answers: [.solution(of: plan.chapter)]), style: style)
    let table: [String] = (1...5).map { ServerView(server: $0, state: "killed") }
      .table(style: style)
    let screen: [String] = table + [""] + (try await session.run(.help))
    #expect(screen.fits(columns: 80, rows: 24))
  }

  @Test func `a whole script is validated before any server starts`() {
    let script = ClusterScript(name: "play", text: "# first\nwait leader\n\n  kill 9\nklil 2\n")
    #expect(
      throws: WorkbookError(
        "play, line 4, `kill 9`: Unknown server '9'. Servers are numbered from 1 to 5.")
    ) { try script.validate(servers: 1...5) }
    #expect(
      throws: WorkbookError(
        "play, line 5, `klil 2`: Unknown command `klil`. Did you mean `kill`?")
    ) { try script.validate(servers: 1...9) }
  }

  @Test func `a missing script is reported`() async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("cluster --script \(workbook.url.path)/none") == 1)
    let errors = workbook.errors.text.replacing("\n", with: " ")
    #expect(errors.contains("Can't read \(workbook.url.path)/none."))
  }

  @Test(arguments: ["cluster --trace", "finale --html", "soak --trace"])
  func `an unwritable file is reported before any server starts`(_ line: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run("\(line) /nowhere/file") == 1)
    #expect(
      workbook.errors.text.contains(
        "Can't write /nowhere/file. Its folder is missing or read-only."))
  }

  @Test(arguments: [
    ("cluster --servers 10", "--servers must be an integer from 1 to 9, not '10'."),
    ("cluster --chapter 2", "--chapter must be 3, 4, 5, 7, 8, 9 or 10, not '2'."),
    ("finale --servers 2", "--servers must be an integer from 3 to 9, not '2'."),
    ("finale --chapter 3", "--chapter must be 4, 5, 7, 8, 9 or 10, not '3'."),
    ("soak --seconds 0", "--seconds must be an integer from 1 to 3600, not '0'."),
    ("soak --seed x", "--seed must be a nonnegative integer, not 'x'."),
    ("records", "'records' needs a server's data folder, such as .workbook/cluster/S1."),
    ("compose", "'compose' needs the number of servers, such as 5."),
    ("compose many", "The number of servers must be from 1 to 9, not 'many'."),
  ])
  func `an invalid option is rejected`(_ line: String, _ message: String) async throws {
    let workbook = try TestWorkbook()
    defer { workbook.remove() }
    #expect(await workbook.run(line) == 2)
    let command = line.prefix { $0 != " " }
    #expect(
      workbook.errors.text
        == "\(message)\n  See 'swift run workbook help \(command)' for more information.\n")
  }

  @Test func `the status table shows dashes for unknown values`() {
    let status = ServerStatus(
      server: 1, role: "leader", term: 12, commitIndex: 7, lastApplied: 7, lastIndex: 9)
    let views = [
      ServerView(server: 1, state: "leader", status: status),
      ServerView(server: 2, state: "killed"),
    ]
    #expect(
      views.table(style: .plain) == [
        "  server  state          term   commit  applied     last",
        "  S1      leader           12        7        7        9",
        "  S2      killed            –        –        –        –",
      ])
  }
}
