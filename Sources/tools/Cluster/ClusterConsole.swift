internal import Commands
internal import Foundation
internal import Lab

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
    let page = try port.map { try ClusterPage(of: session, port: $0) }
    let hasPanel = wantsPanel && screen.isInteractive && !isJSON
    let showPanel = { @Sendable [screen] (looks: [ServerLook]) in
      guard hasPanel else { return }
      screen.showPanel(looks.map(\.view).table(style: screen.style) + [""])
    }
    let watch = FleetWatch(fleet) {
      page?.pause ?? 0.15
    } tell: { look in
      page?.show(look)
      showPanel(look.servers)
    }
    showPanel(watch.looks)
    if hasPanel || page != nil { watch.start() }
    defer {
      watch.end()
      page?.close()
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
        guard let command = try ClusterCommand(line, servers: fleet.servers) else { continue }
        if command == .quit { return 0 }
        if !isJSON { screen.say("> " + line.trimmed) }
        try show(line, try await session.run(command))
      } catch let trouble as Trouble {
        if isJSON { try show(line, [trouble.description], isOK: false) }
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
        if let command = try ClusterCommand(line, servers: fleet.servers) {
          if command == .quit { return code }
          try show(line, try await session.run(command))
        }
      } catch let trouble as Trouble {
        if !screen.isInteractive { code = 1 }
        if isJSON {
          try show(line, [trouble.description], isOK: false)
        } else {
          screen.complain(trouble.description)
        }
      }
      screen.prompt()
    }
    return code
  }

  private var welcome: String {
    let open = fleet.present.map { fleet.clientPorts[$0 - 1] }
    let ports = open.map(String.init).joined(separator: ", ")
    let example = "redis-cli -c -p \(open[0]) set colour blue"
    return "\(open.count) servers run, and take clients at the ports \(ports) of this "
      + "machine (`\(example)`). `help` lists what you can type; `quit` ends it all."
  }

  private struct Result: Encodable {
    let command: String
    let ok: Bool
    let said: [String]
    let servers: [ServerView]
  }

  private func show(_ line: String, _ lines: [String], isOK: Bool = true) throws {
    guard isJSON else { return screen.say(lines.map { $0.hasPrefix("  ") ? $0 : "  " + $0 }) }
    let result = Result(
      command: line.trimmed, ok: isOK, said: lines,
      servers: fleet.servers.map(fleet.view(of:)))
    screen.say(try result.json)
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
