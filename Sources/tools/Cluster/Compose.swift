internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform
internal import RaftLab

/// A Dockerfile and a compose file for a cluster in containers, as text.
struct Compose {
  let servers: Int
  let chapter: Chapter
  let subject: Subject
  /// The folder that the files go to, and the workbook's.
  let folder, root: URL

  /// The port of the first server's clients on this machine; the others follow.
  static let firstClientPort = 8101
  private static let peerPort = 7100
  private static let clientPort = 8100

  /// All servers, including a spare for each founder in a chapter with membership changes.
  var all: ClosedRange<Int> { 1...servers * (Curriculum.withMembership.contains(chapter) ? 2 : 1) }

  private var isInside: Bool { folder.path.hasPrefix(root.path + "/") }

  /// From the workbook's folder, the one that the files go to.
  private var path: String {
    isInside ? String(folder.path.dropFirst(root.path.count + 1)) : folder.path
  }

  /// The way back.
  private var context: String {
    isInside ? path.split(separator: "/").map { _ in ".." }.joined(separator: "/") : root.path
  }

  private var peers: String {
    all.map {
      // Clients are sent to where this machine finds a server, and servers find each other by name.
      "\($0)=node\($0):\(Self.peerPort)/127.0.0.1:\(Self.firstClientPort + $0 - 1)"
    }.joined(separator: ",")
  }

  /// What builds one image for all servers.
  var image: String {
    let runner = chapter.runner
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
  static let ignored = """
    .build
    .git
    .swiftpm
    .workbook

    """

  /// The servers, their ports and their network.
  var file: String {
    var lines = [
      "# Written by `swift run workbook compose`: \(servers) servers of chapter "
        + "\(chapter.number).",
      "name: raft",
      "",
      "services:",
    ]
    for server in all { lines += service(server) }
    lines += ["", "networks:", "  raft:", "", "volumes:"]
    lines += all.map { "  \(volume(of: $0)):" }
    return lines.joined(separator: "\n") + "\n"
  }

  private func service(_ server: Int) -> [String] {
    let founders = ["--founders", (1...servers).map(String.init).joined(separator: ",")]
    let command =
      [
        "node", "\(chapter.number)", "--subject", subject.rawValue, "--id", "\(server)", "--data",
        "/data",
        "--peers", peers, "--client", "0.0.0.0:\(Self.clientPort)",
        // In its container a server has to listen to the network; the ports below are published on
        // this machine alone.
        "--open",
        // So that `docker logs` shows the elections.
        "--tell",
      ] + (all.count > servers ? founders : [])
    let build =
      server == 1
      ? [
        "    build:", "      context: \(Self.quoted(context))",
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
  func replacement(using file: String) -> [String] {
    guard all.count > servers else { return [] }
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
  /// - Throws: `Trouble`, where they cannot be written.
  func write() throws -> [String] {
    let files = [
      ("Dockerfile", image), ("Dockerfile.dockerignore", Self.ignored), ("compose.yaml", file),
    ]
    do {
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      for (name, text) in files {
        try Data(text.utf8).write(to: folder.appendingPathComponent(name), options: .atomic)
      }
    } catch {
      throw Trouble("\(path) cannot be written: the folder may be read-only, or the disk full.")
    }
    return files.map { "\(path)/\($0.0)" }
  }
}

extension Tools {
  static func compose(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    guard let word = arguments.words.first else {
      throw UsageError("'compose' needs the number of servers, such as 5.")
    }
    guard let servers = Int(word), (1...9).contains(servers) else {
      throw UsageError("'\(word)' is no number of servers from 1 to 9.")
    }
    let chapter = try arguments.chapter(among: Curriculum.withClusters)
    let folder = try composeFolder(arguments.values["--output"], root: surroundings.root)
    let compose = Compose(
      servers: servers, chapter: chapter, subject: arguments.subject, folder: folder,
      root: surroundings.root
    )
    let paths = try compose.write()
    let screen = surroundings.screen
    screen.say(paths.map { "wrote \($0)" })
    let file = paths.last ?? ""
    let last = Compose.firstClientPort + servers - 1
    screen.say(
      [
        "", "Nothing was built or run. With Docker, in the workbook's folder:",
        "  docker compose -f \(file) up -d --build", "  docker logs node1 -f",
        "  redis-cli -c -p \(Compose.firstClientPort) set colour blue",
        "  docker compose -f \(file)\(compose.all.count > servers ? " --profile spare" : "") down",
      ] + compose.replacement(using: file))
    screen.tell(
      "Clients reach node1 to node\(servers) at the ports \(Compose.firstClientPort) to \(last).",
      indent: 0)
    return 0
  }

  /// The workbook's top level is as it is, so that nothing of this goes into it, nor among the
  /// sources.
  private static func composeFolder(_ path: String?, root: URL) throws -> URL {
    guard let path else { return root.appendingPathComponent(".workbook/compose") }
    let folder = URL(fileURLWithPath: path).standardizedFileURL.withoutLinks
    let isInside = folder.path == root.path || folder.path.hasPrefix(root.path + "/")
    let first = folder.path.dropFirst(root.path.count + 1).prefix { $0 != "/" }
    guard !isInside || first.hasPrefix(".") else {
      throw Trouble(
        "\(path) is among the workbook's own files. Take a folder elsewhere, or one below "
          + ".workbook.")
    }
    return folder
  }
}
