package import Foundation

/// The script `.build/bin/workbook`, whose folder learners put on their `PATH`.
///
/// Its path is the same with every build system. It's a script because, on Linux, a program stops
/// working when the toolchain that built it is removed, and then it can't rebuild itself.
package struct PathScript: Sendable {
  /// The variable that makes `Forwarder` print `probeReply` and exit, to show that it can start.
  package static let probeVariable: String = "WORKBOOK_FORWARDER_PROBE"
  package static let probeReply: String = "forwarder"

  private static let linkName: String = ".forwarder"

  private static let text: String = """
    #!/bin/sh
    # Written by `swift run workbook`. See Chapters/Setup.md.
    bin=$(dirname "$(readlink -f "$0")")
    { reply=$(\(probeVariable)=1 "$bin/\(linkName)"); } 2>/dev/null
    if [ "$reply" = \(probeReply) ]; then
      exec "$bin/\(linkName)" "$@"
    fi
    echo "The workbook's last build can't start, so Swift is building it again." >&2
    exec swift run --package-path "$bin/../.." workbook "$@"

    """

  private let root: URL

  package init(root: URL) { self.root = root }

  package var folder: URL { root.appendingPathComponent(".build/bin") }
  package var file: URL { folder.appendingPathComponent("workbook") }
  private var link: URL { folder.appendingPathComponent(Self.linkName) }

  /// The program that the script starts, or nil if there's no script.
  package var forwarder: URL? {
    FileManager.default.isExecutableFile(atPath: file.path) ? link.realPath : nil
  }

  /// Makes the script start `forwarder`, unless that was built outside `.build`.
  package func install(starting forwarder: URL) throws {
    let build: String = root.appendingPathComponent(".build").realPath.path + "/"
    guard forwarder.path.hasPrefix(build) else { return }
    let contents = Data(Self.text.utf8)
    if self.forwarder?.path == forwarder.path, (try? Data(contentsOf: file)) == contents { return }
    let manager = FileManager.default
    try manager.createDirectory(at: folder, withIntermediateDirectories: true)
    // A relative link keeps a copy of the clone from starting the original's program.
    let destination: String = "../" + forwarder.path.dropFirst(build.count)
    try replace(link) {
      try manager.createSymbolicLink(atPath: $0, withDestinationPath: destination)
    }
    try replace(file) { path in
      try contents.write(to: URL(fileURLWithPath: path))
      try manager.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
    }
  }

  /// Replaces a file atomically, since another terminal may be starting the script.
  private func replace(_ file: URL, with create: (_ path: String) throws -> Void) throws {
    let temporary: String = folder.appendingPathComponent(".\(UUID())").path
    try create(temporary)
    guard rename(temporary, file.path) == 0 else { throw SystemError.last("writing \(file.path)") }
  }

  /// Returns whether typing `workbook` in `directory` would run this clone's commands.
  package func isReachable(from directory: URL, environment: [String: String]) -> Bool {
    guard let program = SearchPath(environment).find("workbook")?.realPath,
      (try? WorkbookFolder.findRoot(from: directory, executable: program))?.path == root.path,
      let contents = try? Data(contentsOf: program, options: .alwaysMapped)
    else { return false }
    // The script and every copy of the forwarder contain this name. An unrelated program doesn't.
    return contents.range(of: Data(Self.probeVariable.utf8)) != nil
  }
}
