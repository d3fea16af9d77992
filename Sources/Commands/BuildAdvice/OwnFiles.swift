package import Foundation
internal import Platform

/// The workbook's own code, which an editor's Rename Symbol or Replace All can change by accident.
///
/// Git knows the originals. A copy of the workbook without Git keeps them in an archive, where an
/// editor can't reach them.
package struct OwnFiles: Sendable {
  package struct Changes: Sendable {
    /// The files that have been edited or deleted.
    package let paths: [String]
    /// The command that restores the paths that follow it, when it's run in the workbook's folder.
    package let command: String
  }

  /// Nothing that a learner writes belongs in these.
  private static let locations: [String] = [
    "Package.swift", "Solutions", "Sources", "Tests/ChapterTests", "Tests/Mutants", "Tests/Support",
    "Tests/Workbook",
  ]
  private static let archive: String = ".build/originals-\(WorkbookVersion.current).tar"
  private static let maxListedPaths: Int = 50

  private let root: URL
  private let environment: [String: String]

  package init(root: URL, environment: [String: String]) {
    self.root = root
    self.environment = environment
  }

  private var hasGit: Bool { exists(".git") && SearchPath(environment).find("git") != nil }

  /// Archives the files after their first successful build, unless Git has them.
  package func keepOriginals() async {
    guard !hasGit, !exists(Self.archive) else { return }
    let partial: String = Self.archive + ".partial"
    // Without the archive, a failed build only gets less specific advice.
    guard await run("tar", ["-cf", partial] + Self.locations.filter(exists)) != nil else { return }
    try? FileManager.default.moveItem(
      at: root.appending(path: partial), to: root.appending(path: Self.archive))
  }

  /// Returns the changes in some folders or files, or nil if the originals aren't known.
  package func changes(in locations: [String]) async -> Changes? {
    hasGit ? await changesInGit(in: locations) : await changesSinceArchive(in: locations)
  }

  /// Returns how to undo the changes that may have broken a build, or nil if none are known.
  package func restoringAdvice() async -> String? {
    guard let changes = await changes(in: Self.locations),
      changes.paths.contains(where: { $0.hasSuffix(".swift") })
    else { return nil }
    var listed: [String] = Array(changes.paths.prefix(Self.maxListedPaths))
    if changes.paths.count > listed.count {
      listed.append("and \(changes.paths.count - listed.count) more")
    }
    var targets: [String] = changes.paths
    if targets.count > 1 {
      targets = Self.locations.filter { location in targets.contains { $0.hasPrefix(location) } }
    }
    let lines: [String] =
      ["These files belong to the workbook, and they've been changed:"]
      + listed.map { "  \($0)" } + [
        "An editor's Rename Symbol or Replace All can do that. To restore them, run this in "
          + "\(root.path). It discards all of your changes to these files, so first copy any that "
          + "you want to keep, such as an answer or a test. It doesn't touch Chapters or "
          + "Tests/Experiments.",
        "  \(changes.command) \(targets.map(\.shellQuoted).joined(separator: " "))",
        "If you renamed something, change it back in Chapters too.",
        "Still failing? \(PackageBuilder.advice)",
      ]
    return lines.map(\.escapingControlCharacters).joined(separator: "\n")
  }

  private func changesInGit(in locations: [String]) async -> Changes? {
    // Copying a clone to another file system can change the permissions of every file.
    let options: [String] = [
      "-c", "core.fileMode=false", "diff", "--name-only", "--no-renames", "--diff-filter=DM",
      "HEAD", "--",
    ]
    guard let lines = await run("git", options + locations) else { return nil }
    // Git's warnings are mixed in with its output.
    let paths: [String] = lines.filter { locations.contains(where: $0.hasPrefix) }
    return Changes(paths: paths, command: "git checkout HEAD --")
  }

  private func changesSinceArchive(in locations: [String]) async -> Changes? {
    guard exists(Self.archive) else { return nil }
    // tar fails if it's asked for a location that wasn't there to be archived.
    let members: [String] = locations == Self.locations ? [] : locations
    return try? await withTemporaryFolder { folder in
      guard await run("tar", ["-xf", Self.archive, "-C", folder.path] + members) != nil
      else { return nil }
      var paths: [String] = []
      for original in FileStamp.paths(inDirectory: folder.path) {
        let path = String(original.dropFirst(folder.path.count + 1))
        guard let contents = FileManager.default.contents(atPath: original) else { continue }
        if contents != (try? Data(contentsOf: root.appending(path: path))) { paths.append(path) }
      }
      // With -m, the files get a new modification time, so the compiler notices them.
      return Changes(paths: paths, command: "tar -xmf \(Self.archive)")
    }
  }

  private func exists(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: root.appending(path: path).path)
  }

  /// Returns a program's output, or nil if it's missing or fails.
  private func run(_ name: String, _ arguments: [String]) async -> [String]? {
    guard let program = SearchPath(environment).find(name) else { return nil }
    let process = ChildProcess(
      executable: program, arguments: arguments, environment: environment, directory: root)
    guard let (lines, status) = try? await process.output(), status == .exited(0) else {
      return nil
    }
    return lines
  }
}
