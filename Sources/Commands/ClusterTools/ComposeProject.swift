internal import CLI
internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// The Dockerfile and Compose file for running a cluster in containers.
struct ComposeProject {
  let serverCount: Int
  let chapter: Chapter
  let target: GradingTarget
  let folder, root: URL

  /// The first server's client port on the host. The other servers use consecutive ports.
  static let firstClientPort = 8101
  private static let peerPort = 7100
  private static let clientPort = 8100

  /// All servers. A chapter with membership changes also has one spare per initial member.
  var allServers: ClosedRange<Int> {
    1...serverCount * (chapter.features.contains(.membership) ? 2 : 1)
  }

  private var isInsideWorkbook: Bool { folder.path.hasPrefix(root.path + "/") }

  private var path: String {
    isInsideWorkbook ? String(folder.path.dropFirst(root.path.count + 1)) : folder.path
  }

  var dockerfile: String {
    let runner = chapter.runnerName
    return """
      # Written by `swift run workbook compose`.
      FROM swift:6.3 AS build
      WORKDIR /workbook
      COPY . .
      # Cache the build folder, so that later builds are incremental.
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

  static let dockerignore = ".build\n.git\n.swiftpm\n.workbook\n"

  var composeFile: String {
    let summary = "\(serverCount) servers for chapter \(chapter.number)"
    var lines = ["# Written by `swift run workbook compose`: \(summary).", "name: raft", ""]
    lines += ["services:"] + allServers.flatMap(service)
    lines += ["", "networks:", "  raft:", "", "volumes:"]
    lines += allServers.map { "  \(volumeName(for: $0)):" }
    return lines.joined(separator: "\n") + "\n"
  }

  private func service(_ server: Int) -> [String] {
    // Servers reach each other by container name, but redirect clients to the host's ports.
    let peers = allServers.map {
      "\($0)=node\($0):\(Self.peerPort)/127.0.0.1:\(Self.firstClientPort + $0 - 1)"
    }.joined(separator: ",")
    let configurationOption = [
      "--initial-configuration", (1...serverCount).map(String.init).joined(separator: ","),
    ]
    let command =
      [
        "node", "\(chapter.number)", "--subject", target.rawValue, "--id", "\(server)",
        "--data", "/data", "--peers", peers, "--client", "0.0.0.0:\(Self.clientPort)",
        // Listen on the container's network. This is safe because ports are published on loopback.
        "--open",
        // Lets `docker logs` show the elections.
        "--log-roles",
      ] + (allServers.count > serverCount ? configurationOption : [])
    // The workbook's root, relative to the output folder if possible.
    let parents = path.split(separator: "/").map { _ in ".." }
    let buildContext = isInsideWorkbook ? parents.joined(separator: "/") : root.path
    let build = [
      "    build:", "      context: \(Self.quoted(buildContext))",
      "      dockerfile: \(Self.quoted(path + "/Dockerfile"))",
    ]
    return [
      "  node\(server):",
      "    image: raft-workbook",
      // The image is built locally. Never pull someone else's image with the same name.
      "    pull_policy: never",
    ] + (server == 1 ? build : []) + [
      "    container_name: node\(server)",
      "    hostname: node\(server)",
      "    command: [\(command.map(Self.quoted).joined(separator: ", "))]",
      "    ports: [\"127.0.0.1:\(Self.firstClientPort + server - 1):\(Self.clientPort)\"]",
      "    networks: [raft]",
      "    volumes: [\"\(volumeName(for: server)):/data\"]",
      "    init: true",
    ] + (server > serverCount ? ["    profiles: [spare]"] : [])
  }

  /// Returns the name of a server's data volume.
  ///
  /// Each chapter has its own volumes, because some chapters reject another chapter's data. The
  /// names for chapter 4 have no prefix, so that existing volumes keep working.
  private func volumeName(for server: Int) -> String {
    chapter.number == 4 ? "data\(server)" : "chapter\(chapter.number)-data\(server)"
  }

  /// Returns a YAML string in which Compose doesn't expand variables.
  private static func quoted(_ text: String) -> String {
    let escaped = text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
    return "\"\(escaped.replacing("$", with: "$$"))\""
  }

  /// Returns the commands that replace the first server with a spare, if there are spares.
  func replacementCommands(composePath file: String) -> [String] {
    guard allServers.count > serverCount else { return [] }
    let spare = serverCount + 1
    func change(to members: ClosedRange<Int>) -> String {
      "  redis-cli -c -p \(Self.firstClientPort) servers" + members.map { " \($0)" }.joined()
    }
    return [
      "", "To replace node1 with node\(spare), repeat each `servers` command until it returns OK:",
      "  docker compose -f \(file) up -d node\(spare)", change(to: 1...spare),
      change(to: 2...spare), "  docker compose -f \(file) stop node1", "",
    ]
  }

  func write() throws -> [String] {
    let files = [
      ("Dockerfile", dockerfile), ("Dockerfile.dockerignore", Self.dockerignore),
      ("compose.yaml", composeFile),
    ]
    do {
      for (name, text) in files {
        try Data(text.utf8).writeIfChanged(to: folder.appendingPathComponent(name))
      }
    } catch {
      throw WorkbookError.cannotWrite(to: folder)
    }
    return files.map { "\(path)/\($0.0)" }
  }
}

extension ClusterCommands {
  static func compose(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    guard let argument = arguments.positionals.first else {
      throw UsageError("'compose' needs the number of servers, such as 5.")
    }
    guard let servers = Int(argument), (1...9).contains(servers) else {
      throw UsageError("The number of servers must be from 1 to 9, not '\(argument)'.")
    }
    let chapter = try arguments.chapter(among: Curriculum.chapters(with: .cluster))
    let folder = try composeFolder(arguments.values["--output"], root: context.root)
    let compose = ComposeProject(
      serverCount: servers, chapter: chapter, target: arguments.gradingTarget, folder: folder,
      root: context.root)
    let paths = try compose.write()
    let console = context.console
    console.write(paths.map { "wrote \($0)" })
    let file = paths.last?.shellQuoted ?? ""
    let firstPort = ComposeProject.firstClientPort
    let profile = compose.allServers.count > servers ? " --profile spare" : ""
    console.write(
      [
        "", "Nothing has been built or started. To use Docker, run these commands in the workbook:",
        "  docker compose -f \(file) up -d --build", "  docker logs node1 -f",
        "  redis-cli -c -p \(firstPort) set color blue",
        "  docker compose -f \(file)\(profile) down",
      ] + compose.replacementCommands(composePath: file))
    console.writeWrapped(
      "Clients reach node1 to node\(servers) on ports \(firstPort) to \(firstPort + servers - 1).",
      indent: 0)
    return 0
  }

  /// Returns the output folder, which must be outside the workbook or in a hidden folder in it.
  private static func composeFolder(_ path: String?, root: URL) throws -> URL {
    guard let path else { return root.appendingPathComponent(".workbook/compose") }
    let folder = URL(fileURLWithPath: path).standardizedFileURL.realPath
    let isInside = folder.path == root.path || folder.path.hasPrefix(root.path + "/")
    let topFolder = folder.path.dropFirst(root.path.count + 1).prefix { $0 != "/" }
    guard !isInside || topFolder.hasPrefix(".") else {
      throw WorkbookError(
        "\(path) is among the workbook's own files. Choose a folder outside the workbook, or one "
          + "under .workbook.")
    }
    return folder
  }
}
