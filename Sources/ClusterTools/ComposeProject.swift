internal import CLI
internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

/// A Dockerfile and a compose file for a cluster in containers, as text.
struct ComposeProject {
  let servers: Int
  let chapter: Chapter
  let target: GradingTarget
  /// The folder that the files go to, and the workbook's.
  let folder, root: URL

  /// The port of the first server's clients on this machine; the others follow.
  static let firstClientPort = 8101
  private static let peerPort = 7100
  private static let clientPort = 8100

  /// All servers, including a spare for each founder in a chapter with membership changes.
  var allServers: ClosedRange<Int> {
    1...servers * (Curriculum.withMembership.contains(chapter) ? 2 : 1)
  }

  private var isInsideWorkbook: Bool { folder.path.hasPrefix(root.path + "/") }

  /// From the workbook's folder, the one that the files go to.
  private var path: String {
    isInsideWorkbook ? String(folder.path.dropFirst(root.path.count + 1)) : folder.path
  }

  /// The way back.
  private var buildContext: String {
    isInsideWorkbook
      ? path.split(separator: "/").map { _ in ".." }.joined(separator: "/") : root.path
  }

  private var peers: String {
    allServers.map {
      // Clients are sent to where this machine finds a server, and servers find each other by name.
      "\($0)=node\($0):\(Self.peerPort)/127.0.0.1:\(Self.firstClientPort + $0 - 1)"
    }.joined(separator: ",")
  }

  /// What builds one image for all servers.
  var dockerfile: String {
    let runner = chapter.runnerName
    return """
      # Written by `swift run workbook compose`.
      FROM swift:6.3 AS build
      WORKDIR /workbook
      COPY . .
      # The build folder is kept, so that the next build compiles only what has changed.
      RUN --mount=type=cache,target=/workbook/.build \\
        swift build --product \(runner) && cp .build/debug/\(runner) /runner

      FROM swift:6.3-slim
      RUN useradd --system raft && mkdir /data && chown raft /data
      COPY --from=build /runner /usr/local/bin/runner
      USER raft
      VOLUME /data
      ENTRYPOINT ["runner"]

      """
  }

  /// What the build need not see.
  static let dockerignore = """
    .build
    .git
    .swiftpm
    .workbook

    """

  /// The servers, their ports and their network.
  var composeFile: String {
    var lines = [
      "# Written by `swift run workbook compose`: \(servers) servers of chapter "
        + "\(chapter.number).",
      "name: raft",
      "",
      "services:",
    ]
    for server in allServers { lines += service(server) }
    lines += ["", "networks:", "  raft:", "", "volumes:"]
    lines += allServers.map { "  \(volume(of: $0)):" }
    return lines.joined(separator: "\n") + "\n"
  }

  private func service(_ server: Int) -> [String] {
    let founders = ["--founders", (1...servers).map(String.init).joined(separator: ",")]
    let command =
      [
        "node", "\(chapter.number)", "--subject", target.rawValue, "--id", "\(server)", "--data",
        "/data",
        "--peers", peers, "--client", "0.0.0.0:\(Self.clientPort)",
        // In its container a server has to listen to the network; the ports below are published on
        // this machine alone.
        "--open",
        // So that `docker logs` shows the elections.
        "--tell",
      ] + (allServers.count > servers ? founders : [])
    let build =
      server == 1
      ? [
        "    build:", "      context: \(Self.quoted(buildContext))",
        "      dockerfile: \(Self.quoted(path + "/Dockerfile"))",
      ] : []
    return [
      "  node\(server):",
      "    image: raft-workbook",
      // It is built here. A stranger's image of this name is never taken.
      "    pull_policy: never",
    ] + build + [
      "    container_name: node\(server)",
      "    hostname: node\(server)",
      "    command: [\(command.map(Self.quoted).joined(separator: ", "))]",
      "    ports: [\"127.0.0.1:\(Self.firstClientPort + server - 1):\(Self.clientPort)\"]",
      "    networks: [raft]",
      "    volumes: [\"\(volume(of: server)):/data\"]",
      "    init: true",
    ] + (server > servers ? ["    profiles: [spare]"] : [])
  }

  /// Where a server's data is kept. Some chapters refuse that of others, so each has its own. The
  /// first one with a store has the plain names, under which rooms have stored theirs.
  private func volume(of server: Int) -> String {
    chapter.number == 4 ? "data\(server)" : "chapter\(chapter.number)-data\(server)"
  }

  private static func quoted(_ text: String) -> String {
    "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
  }

  /// Returns the commands that replace the first server with a spare, if there are spares.
  func replacementCommands(using file: String) -> [String] {
    guard allServers.count > servers else { return [] }
    let spare = servers + 1
    func change(to members: ClosedRange<Int>) -> String {
      "  redis-cli -c -p \(Self.firstClientPort) servers" + members.map { " \($0)" }.joined()
    }
    return [
      "", "To replace node1 with node\(spare), repeat each `servers` command until it answers OK:",
      "  docker compose -f \(file) up -d node\(spare)", change(to: 1...spare),
      change(to: 2...spare),
      "  docker compose -f \(file) stop node1", "",
    ]
  }

  /// Writes the files to `folder`, and says which.
  ///
  /// - Throws: `WorkbookError`, where they cannot be written.
  func write() throws -> [String] {
    let files = [
      ("Dockerfile", dockerfile), ("Dockerfile.dockerignore", Self.dockerignore),
      ("compose.yaml", composeFile),
    ]
    do {
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      for (name, text) in files {
        try Data(text.utf8).write(to: folder.appendingPathComponent(name), options: .atomic)
      }
    } catch {
      throw WorkbookError(
        "\(path) cannot be written: the folder may be read-only, or the disk full.")
    }
    return files.map { "\(path)/\($0.0)" }
  }
}

extension ClusterCommands {
  static func compose(
    _ arguments: Arguments, _ surroundings: CommandContext
  ) async throws -> Int32 {
    guard let word = arguments.positionals.first else {
      throw UsageError("'compose' needs the number of servers, such as 5.")
    }
    guard let servers = Int(word), (1...9).contains(servers) else {
      throw UsageError("'\(word)' is no number of servers from 1 to 9.")
    }
    let chapter = try arguments.chapter(among: Curriculum.withClusters)
    let folder = try composeFolder(arguments.values["--output"], root: surroundings.root)
    let compose = ComposeProject(
      servers: servers, chapter: chapter, target: arguments.gradingTarget, folder: folder,
      root: surroundings.root
    )
    let paths = try compose.write()
    let screen = surroundings.console
    screen.write(paths.map { "wrote \($0)" })
    let file = paths.last ?? ""
    let last = ComposeProject.firstClientPort + servers - 1
    screen.write(
      [
        "", "Nothing was built or run. With Docker, in the workbook's folder:",
        "  docker compose -f \(file) up -d --build", "  docker logs node1 -f",
        "  redis-cli -c -p \(ComposeProject.firstClientPort) set colour blue",
        "  docker compose -f \(file)\(compose.allServers.count > servers ? " --profile spare" : "") down",
      ] + compose.replacementCommands(using: file))
    screen.writeWrapped(
      "Clients reach node1 to node\(servers) at the ports \(ComposeProject.firstClientPort) to \(last).",
      indent: 0)
    return 0
  }

  /// The workbook's top level is as it is, so that nothing of this goes into it, nor among the
  /// sources.
  private static func composeFolder(_ path: String?, root: URL) throws -> URL {
    guard let path else { return root.appendingPathComponent(".workbook/compose") }
    let folder = URL(fileURLWithPath: path).standardizedFileURL.realPath
    let isInside = folder.path == root.path || folder.path.hasPrefix(root.path + "/")
    let first = folder.path.dropFirst(root.path.count + 1).prefix { $0 != "/" }
    guard !isInside || first.hasPrefix(".") else {
      throw WorkbookError(
        "\(path) is among the workbook's own files. Take a folder elsewhere, or one below "
          + ".workbook.")
    }
    return folder
  }
}
