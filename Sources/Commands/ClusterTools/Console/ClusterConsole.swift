internal import CLI
internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform
internal import Server

struct ClusterScript {
  let name: String
  let lines: [String]

  init(name: String, text: String) {
    self.name = name
    lines = Self.lines(in: text)
  }

  /// Splits text at the line endings of any system.
  static func lines(in text: String) -> [String] {
    text.split(omittingEmptySubsequences: false) { ["\n", "\r\n", "\r"].contains($0) }
      .map(String.init)
  }

  init(file: String) throws {
    guard let text = try? String(contentsOfFile: file, encoding: .utf8) else {
      throw WorkbookError(
        "Can't read \(file). It may be missing, or it may not be a text file in UTF-8.")
    }
    self.init(name: file, text: text)
  }

  /// Parses every line, to catch errors before any server starts.
  func validate(servers: ClosedRange<Int>) throws {
    for (index, line) in lines.enumerated() {
      do {
        _ = try ClusterCommand(line, servers: servers)
      } catch {
        throw failure(error, lineIndex: index)
      }
    }
  }

  func failure(_ error: any Error, lineIndex index: Int) -> WorkbookError {
    WorkbookError("\(name), line \(index + 1), `\(lines[index].trimmed)`: \(error)")
  }
}

/// Reads cluster commands from the user or a script, and prints their results.
struct ClusterConsole: Sendable {
  let console: Console
  let isJSON: Bool
  let session: ClusterSession

  private var cluster: LocalCluster { session.cluster }

  /// Shows the servers on the live page and at the top of the terminal while `body` runs.
  func withLiveView(
    page: LivePage?, showsPanel wantsPanel: Bool, _ body: () async throws -> Int32
  ) async throws -> Int32 {
    let hasPanel = wantsPanel && console.isInteractive && !isJSON
    let monitor = ClusterMonitor(cluster, page: page) { [console] servers in
      if hasPanel { console.showPanel(servers.table(style: console.style) + [""]) }
    }
    if hasPanel || page != nil { monitor.start() }
    defer {
      monitor.stop()
      console.endPanel()
    }
    if let page, !isJSON { console.write("Watch the cluster and inject faults at \(page.address)") }
    return try await body()
  }

  /// Runs a script until it ends or a command fails.
  func run(_ script: ClusterScript) async throws -> Int32 {
    for (index, line) in script.lines.enumerated() {
      try Task.checkCancellation()
      do {
        guard try await execute(line, echo: true) else { return 0 }
      } catch let error as WorkbookError {
        throw script.failure(error, lineIndex: index)
      }
    }
    return 0
  }

  /// Runs commands from standard input until `quit` or the end of the input.
  ///
  /// - Returns: 1 if a command failed and the console isn't interactive, and otherwise 0.
  func runInteractively() async throws -> Int32 {
    if !isJSON { console.writeWrapped(welcomeMessage, indent: 0) }
    var exitCode: Int32 = 0
    console.prompt()
    for await line in Self.inputLines() {
      do {
        guard try await execute(line, echo: false) else { return exitCode }
      } catch let error as WorkbookError {
        if !console.isInteractive { exitCode = 1 }
        if !isJSON { console.writeError(error.description) }
      }
      console.prompt()
    }
    return exitCode
  }

  /// Runs a line and prints its result. Returns false for `quit`.
  private func execute(_ line: String, echo: Bool) async throws -> Bool {
    do {
      guard let command = try ClusterCommand(line, servers: cluster.servers) else { return true }
      if command == .quit { return false }
      if echo, !isJSON { console.write("> " + line.trimmed) }
      show(line, try await session.run(command))
      return true
    } catch let error as WorkbookError {
      if isJSON { show(line, [error.description], isOK: false) }
      throw error
    }
  }

  private var welcomeMessage: String {
    let running: [Int] = cluster.runningServers
    let clientPorts = (running.isEmpty ? cluster.members : running).map {
      cluster.clientPorts[$0 - 1]
    }
    let ports = clientPorts.map(String.init).joined(separator: ", ")
    let example = "redis-cli -c -p \(clientPorts[0]) set color blue"
    let listening: String =
      if clientPorts.count == 1 {
        "1 server is listening for clients on local port \(ports)"
      } else {
        "\(clientPorts.count) servers are listening for clients on local ports \(ports)"
      }
    return
      "\(listening) (try `\(example)`). Type `help` for a list of commands, or `quit` to stop. "
      + (cluster.roster.map { "\($0) " } ?? "") + cluster.plan.outputNotice
  }

  private func show(_ commandLine: String, _ lines: [String], isOK: Bool = true) {
    guard isJSON else {
      // A heading's indentation comes after its color code.
      return console.write(lines.map { $0.withoutANSICodes.hasPrefix("  ") ? $0 : "  " + $0 })
    }
    let result = JSON.object([
      ("command", .string(commandLine.trimmed)), ("ok", .bool(isOK)),
      ("said", .array(lines.map(JSON.string))), ("servers", .array(cluster.views.map(\.json))),
    ])
    console.write(result.description)
  }

  /// Returns the lines of standard input. Reading blocks, so it happens on a separate thread.
  private static func inputLines() -> AsyncStream<String> {
    AsyncStream { continuation in
      Thread {
        while let text = readLine() {
          for line in ClusterScript.lines(in: text) { continuation.yield(line) }
        }
        continuation.finish()
      }.start()
    }
  }
}

extension ClusterCommands {
  static func cluster(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    if arguments.has("--page") {
      arguments.warn(ignoring: ["--no-page"], with: "--page", on: context.console)
    }
    let chapters = Curriculum.chapters(with: .cluster)
    var plan = try LocalCluster.Plan(
      command: "cluster", arguments, chapters: chapters, context: context)
    plan.survivesExits = true
    let console = context.console
    let script = try arguments.values["--script"].map { try ClusterScript(file: $0) }
    try script?.validate(servers: 1...plan.serverCount + plan.spareCount)
    let isJSON = arguments.has("--json")
    let recorder = try LocalClusterRecorder(arguments, context: context)
    let wantsPage = script == nil && !isJSON && !arguments.has("--no-page")
    let port = try arguments.integer("--page", in: 0...65_535) ?? (wantsPage ? 0 : nil)
    let keepsData = arguments.has("--keep")
    let cluster = try await LocalCluster(plan, context: context, keepingData: keepsData) {
      console.writeError($0)
    }
    let session = ClusterSession(cluster: cluster, style: console.style)
    let clusterConsole = ClusterConsole(console: console, isJSON: isJSON, session: session)
    defer { cluster.folder.release() }
    // The page's port may be in use, so find that out before any server runs.
    let page: LivePage? = try port.map(session.servePage)
    defer { page?.stop() }
    return try await recorder.run(cluster, isQuiet: isJSON) {
      try await clusterConsole.withLiveView(page: page, showsPanel: script == nil) {
        if let script { return try await clusterConsole.run(script) }
        return try await clusterConsole.runInteractively()
      }
    }
  }
}
