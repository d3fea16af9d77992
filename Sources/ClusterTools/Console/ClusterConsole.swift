internal import CLI
internal import Curriculum
internal import Dashboard
internal import Foundation
internal import Grading
internal import Platform
internal import Server

/// Commands in a file.
struct ClusterScript {
  let name: String
  let lines: [String]

  init(name: String, text: String) {
    self.name = name
    lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  }

  init(file: String) throws {
    guard let text = try? String(normalizingContentsOf: URL(fileURLWithPath: file)) else {
      throw WorkbookError("\(file) cannot be read: there may be no such file, or it is no text.")
    }
    self.init(name: file, text: text)
  }

  /// Reads every line before anything is started.
  func validate(servers: ClosedRange<Int>) throws {
    for (index, line) in lines.enumerated() {
      do {
        _ = try ClusterCommand(line, servers: servers)
      } catch {
        throw failure(error, at: index)
      }
    }
  }

  func failure(_ error: any Error, at index: Int) -> WorkbookError {
    let line = lines[index].trimmed
    return WorkbookError("\(name), line \(index + 1), `\(line)`: \(error)")
  }
}

/// Takes commands for a cluster, from a person or from a script, and shows what comes of them.
struct ClusterConsole: Sendable {
  let console: Console
  let isJSON: Bool
  private let session: ClusterSession

  private var cluster: LocalCluster { session.cluster }

  init(cluster: LocalCluster, console: Console, isJSON: Bool) {
    self.console = console
    self.isJSON = isJSON
    session = ClusterSession(cluster: cluster, style: console.style)
  }

  /// Shows the servers while `body` runs: on a page in a browser, and at the top of a terminal.
  ///
  /// - Parameter port: of the page; nil means that there is none.
  func withLiveView(
    port: Int?, inPanel wantsPanel: Bool, _ body: () async throws -> Int32
  ) async throws -> Int32 {
    let page = try port.map(session.servePage)
    let hasPanel = wantsPanel && console.isInteractive && !isJSON
    let watch = ClusterMonitor(cluster, page: page) { [console] servers in
      if hasPanel { console.showPanel(servers.table(style: console.style) + [""]) }
    }
    if hasPanel || page != nil { watch.start() }
    defer {
      watch.stop()
      page?.stop()
      console.endPanel()
    }
    if let page, !isJSON { console.write("Watch and break them in a browser: \(page.address)") }
    return try await body()
  }

  /// Runs a script to its end, or to the first command that fails.
  func run(_ script: ClusterScript) async throws -> Int32 {
    for (index, line) in script.lines.enumerated() {
      try Task.checkCancellation()
      do {
        guard try await execute(line, echo: true) else { return 0 }
      } catch let trouble as WorkbookError {
        throw script.failure(trouble, at: index)
      }
    }
    return 0
  }

  /// Takes lines until `quit`, or until there are no more.
  ///
  /// - Returns: 0; or 1 where a command failed and no person was at the terminal to see it.
  func runInteractively() async throws -> Int32 {
    if !isJSON { console.writeWrapped(welcome, indent: 0) }
    var code: Int32 = 0
    console.prompt()
    for await line in Self.inputLines() {
      do {
        guard try await execute(line, echo: false) else { return code }
      } catch let trouble as WorkbookError {
        if !console.isInteractive { code = 1 }
        if !isJSON { console.writeError(trouble.description) }
      }
      console.prompt()
    }
    return code
  }

  /// Carries out a line, and shows what came of it. Returns false for `quit`.
  private func execute(_ line: String, echo: Bool) async throws -> Bool {
    do {
      guard let command = try ClusterCommand(line, servers: cluster.servers) else { return true }
      if command == .quit { return false }
      if echo, !isJSON { console.write("> " + line.trimmed) }
      show(line, try await session.run(command))
      return true
    } catch let trouble as WorkbookError {
      if isJSON { show(line, [trouble.description], isOK: false) }
      throw trouble
    }
  }

  private var welcome: String {
    let open = cluster.members.map { cluster.clientPorts[$0 - 1] }
    let ports = open.map(String.init).joined(separator: ", ")
    let example = "redis-cli -c -p \(open[0]) set colour blue"
    return "\(open.count) servers run, and take clients at the ports \(ports) of this "
      + "machine (`\(example)`). `help` lists what you can type; `quit` ends it all."
  }

  private func show(_ line: String, _ lines: [String], isOK: Bool = true) {
    guard isJSON else { return console.write(lines.map { $0.hasPrefix("  ") ? $0 : "  " + $0 }) }
    let result = JSON.object([
      ("command", .string(line.trimmed)), ("ok", .bool(isOK)),
      ("said", .array(lines.map(JSON.string))),
      ("servers", .array(cluster.views.map(\.json))),
    ])
    console.write(result.description)
  }

  /// Lines of standard input, read on a thread of their own: reading blocks.
  private static func inputLines() -> AsyncStream<String> {
    AsyncStream { continuation in
      Thread {
        while let line = readLine() { continuation.yield(line) }
        continuation.finish()
      }.start()
    }
  }
}

extension ClusterCommands {
  static func cluster(
    _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    let plan = try LocalCluster.Plan(
      for: "cluster", arguments, chapters: Curriculum.withClusters, in: surroundings)
    let screen = surroundings.console
    let script = try arguments.values["--script"].map { try ClusterScript(file: $0) }
    try script?.validate(servers: 1...plan.servers + plan.spares)
    let isJSON = arguments.has("--json")
    let record = try LocalClusterRecorder(arguments, in: surroundings)
    let wantsPage = script == nil && !isJSON && !arguments.has("--no-page")
    let port = try arguments.integer("--page", in: 0...65_535) ?? (wantsPage ? 0 : nil)
    let fleet = try await LocalCluster(plan, in: surroundings, keepingData: arguments.has("--keep"))
    { ended in
      if !isJSON { screen.writeError(ended.message) }
    }
    let console = ClusterConsole(cluster: fleet, console: screen, isJSON: isJSON)
    return try await record.run(fleet, isQuiet: isJSON) {
      try await console.withLiveView(port: port, inPanel: script == nil) {
        if let script { return try await console.run(script) }
        return try await console.runInteractively()
      }
    }
  }
}
