internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Live

/// Commands in a file.
struct ClusterScript {
  let name: String
  let lines: [String]

  init(name: String, text: String) {
    self.name = name
    lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  }

  init(file: String) throws {
    guard let text = try? String(savedIn: URL(fileURLWithPath: file)) else {
      throw Trouble("\(file) cannot be read: there may be no such file, or it is no text.")
    }
    self.init(name: file, text: text)
  }

  /// Reads every line before anything is started.
  func check(servers: ClosedRange<Int>) throws {
    for (index, line) in lines.enumerated() {
      do {
        _ = try ClusterCommand(line, servers: servers)
      } catch {
        throw failure(error, at: index)
      }
    }
  }

  func failure(_ error: any Error, at index: Int) -> Trouble {
    let line = lines[index].trimmed
    return Trouble("\(name), line \(index + 1), `\(line)`: \(error)")
  }
}

/// Takes commands for a cluster, from a person or from a script, and shows what comes of them.
struct ClusterConsole: Sendable {
  let screen: Screen
  let isJSON: Bool
  private let session: ClusterSession

  private var fleet: Fleet { session.fleet }

  init(fleet: Fleet, screen: Screen, isJSON: Bool) {
    self.screen = screen
    self.isJSON = isJSON
    session = ClusterSession(fleet: fleet, style: screen.style)
  }

  /// Shows the servers while `body` runs: on a page in a browser, and at the top of a terminal.
  ///
  /// - Parameter port: of the page; nil means that there is none.
  func showing(
    _ port: Int?, inPanel wantsPanel: Bool, while body: () async throws -> Int32
  ) async throws -> Int32 {
    let page = try port.map(session.page)
    let hasPanel = wantsPanel && screen.isInteractive && !isJSON
    let watch = FleetWatch(fleet, page: page) { [screen] servers in
      if hasPanel { screen.showPanel(servers.table(style: screen.style) + [""]) }
    }
    if hasPanel || page != nil { watch.start() }
    defer {
      watch.end()
      page?.stop()
      screen.endPanel()
    }
    if let page, !isJSON { screen.say("Watch and break them in a browser: \(page.address)") }
    return try await body()
  }

  /// Runs a script to its end, or to the first command that fails.
  func run(_ script: ClusterScript) async throws -> Int32 {
    for (index, line) in script.lines.enumerated() {
      try Task.checkCancellation()
      do {
        guard try await carryOut(line, echoes: true) else { return 0 }
      } catch let trouble as Trouble {
        throw script.failure(trouble, at: index)
      }
    }
    return 0
  }

  /// Takes lines until `quit`, or until there are no more.
  ///
  /// - Returns: 0; or 1 where a command failed and no person was at the terminal to see it.
  func converse() async throws -> Int32 {
    if !isJSON { screen.tell(welcome, indent: 0) }
    var code: Int32 = 0
    screen.prompt()
    for await line in Self.typedLines() {
      do {
        guard try await carryOut(line, echoes: false) else { return code }
      } catch let trouble as Trouble {
        if !screen.isInteractive { code = 1 }
        if !isJSON { screen.complain(trouble.description) }
      }
      screen.prompt()
    }
    return code
  }

  /// Carries out a line, and shows what came of it. Returns false for `quit`.
  private func carryOut(_ line: String, echoes: Bool) async throws -> Bool {
    do {
      guard let command = try ClusterCommand(line, servers: fleet.servers) else { return true }
      if command == .quit { return false }
      if echoes, !isJSON { screen.say("> " + line.trimmed) }
      show(line, try await session.run(command))
      return true
    } catch let trouble as Trouble {
      if isJSON { show(line, [trouble.description], isOK: false) }
      throw trouble
    }
  }

  private var welcome: String {
    let open = fleet.present.map { fleet.clientPorts[$0 - 1] }
    let ports = open.map(String.init).joined(separator: ", ")
    let example = "redis-cli -c -p \(open[0]) set colour blue"
    return "\(open.count) servers run, and take clients at the ports \(ports) of this "
      + "machine (`\(example)`). `help` lists what you can type; `quit` ends it all."
  }

  private func show(_ line: String, _ lines: [String], isOK: Bool = true) {
    guard isJSON else { return screen.say(lines.map { $0.hasPrefix("  ") ? $0 : "  " + $0 }) }
    let result = JSON.object([
      ("command", .text(line.trimmed)), ("ok", .bool(isOK)), ("said", .list(lines.map(JSON.text))),
      ("servers", .list(fleet.views.map(\.json))),
    ])
    screen.say(result.description)
  }

  /// Lines of standard input, read on a thread of their own: reading blocks.
  private static func typedLines() -> AsyncStream<String> {
    AsyncStream { continuation in
      Thread {
        while let line = readLine() { continuation.yield(line) }
        continuation.finish()
      }.start()
    }
  }
}

extension Tools {
  static func cluster(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let plan = try Fleet.Plan(
      for: "cluster", arguments, chapters: Curriculum.withClusters, in: surroundings)
    let screen = surroundings.screen
    let script = try arguments.values["--script"].map { try ClusterScript(file: $0) }
    try script?.check(servers: 1...plan.servers + plan.spares)
    let isJSON = arguments.has("--json")
    let record = try FleetRecord(arguments, in: surroundings)
    let wantsPage = script == nil && !isJSON && !arguments.has("--no-page")
    let port = try arguments.number("--page", in: 0...65_535) ?? (wantsPage ? 0 : nil)
    let fleet = try await Fleet(plan, in: surroundings, keeps: arguments.has("--keep")) { ended in
      if !isJSON { screen.complain(ended.sentence) }
    }
    let console = ClusterConsole(fleet: fleet, screen: screen, isJSON: isJSON)
    return try await record.run(fleet, isQuiet: isJSON) {
      try await console.showing(port, inPanel: script == nil) {
        if let script { return try await console.run(script) }
        return try await console.converse()
      }
    }
  }
}
