internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab
internal import Platform
internal import RaftLab

extension Tools {
  static func compose(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    guard let word = arguments.words.first else {
      throw UsageError("'compose' needs the number of servers, such as 5.", command: "compose")
    }
    guard let servers = Int(word), (1...9).contains(servers) else {
      throw UsageError("'\(word)' is no number of servers from 1 to 9.", command: "compose")
    }
    let chapter = try arguments.chapter(among: Curriculum.withClusters, for: "compose")
    let folder = try composeFolder(arguments.values["--output"], root: surroundings.root)
    let paths = try Compose.write(
      servers: servers, chapter: chapter.number,
      subject: arguments.subject, to: folder,
      root: surroundings.root)
    let screen = surroundings.screen
    screen.say(paths.map { "wrote \($0)" })
    let file = paths.last ?? ""
    let last = Compose.firstClientPort + servers - 1
    screen.say(
      [
        "", "Nothing was built or run. With Docker, in the workbook's folder:",
        "  docker compose -f \(file) up -d --build", "  docker logs node1 -f",
        "  redis-cli -c -p \(Compose.firstClientPort) set colour blue",
        "  docker compose -f \(file) down",
      ])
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
