package import Foundation
internal import Platform
internal import Releases

/// The workbook's own code, which an editor's Rename Symbol or Replace All can change by accident.
///
/// Git knows what was committed. A copy of the workbook without Git keeps an archive, where an
/// editor can't reach it. That has the files as they were first built, perhaps already edited.
package struct OwnFiles: Sendable {
  package struct Changes: Sendable {
    /// The files that have been edited or deleted.
    package let paths: [String]
    /// Whether they were compared with the archive, and not with Git's last commit.
    package let isSinceArchive: Bool
    /// The command that backs them up and undoes the changes, when run in the workbook's folder.
    package let command: String

    /// Says what the command keeps, and what it can't promise.
    package var note: String {
      let backup: String = "The command first copies what it replaces to \(OwnFiles.backups)."
      guard isSinceArchive else { return backup }
      return backup + " Without Git, the workbook can't tell whether its archive has earlier "
        + "edits. A new download has the originals."
    }
  }

  /// Nothing that a learner writes belongs in these.
  private static let locations: [String] = [
    "Package.swift", "Solutions", "Sources", "Tests/ChapterTests", "Tests/Mutants", "Tests/Support",
    "Tests/Workbook",
  ]
  private static let archive: String = ".build/originals-\(WorkbookVersion.current).tar"
  private static let backups: String = ".workbook/backups"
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

  /// Returns the changes in some folders or files, or nil if there's nothing to compare with.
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
    let baseline: String =
      changes.isSinceArchive ? "the archive from its first build" : "the last commit"
    let lines: [String] =
      ["These files belong to the workbook, and they differ from \(baseline):"]
      + listed.map { "  \($0)" } + [
        "An editor's Rename Symbol or Replace All can do that. To undo the changes, run this in "
          + "\(root.path). It doesn't touch Chapters or Tests/Experiments. \(changes.note)",
        "  \(changes.command)",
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
    let command: String = undoing(paths, in: locations, with: "git checkout HEAD --")
    return Changes(paths: paths, isSinceArchive: false, command: command)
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
      let command: String = undoing(paths, in: locations, with: "tar -xmf \(Self.archive)")
      return Changes(paths: paths, isSinceArchive: true, command: command)
    }
  }

  /// Returns a command that backs up some files, and then passes them to `restore`.
  private func undoing(_ paths: [String], in locations: [String], with restore: String) -> String {
    var targets: [String] = paths
    if paths.count > 1 {
      targets = locations.filter { location in paths.contains { $0.hasPrefix(location) } }
    }
    let restoring: String = ([restore] + targets.map(\.shellQuoted)).joined(separator: " ")
    let present: [String] = targets.filter(exists)
    guard !present.isEmpty else { return restoring }
    let copying: String = BackupCommand.copying(present, below: Self.backups)
    return "mkdir -p \(Self.backups) && \(copying) && \(restoring)"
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
