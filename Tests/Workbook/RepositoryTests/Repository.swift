import Foundation
import Grading
import GradingSupport
import Testing

/// The repository's source files.
enum Repository {
  static let root = StepLauncher.root

  /// A file's contents and its path relative to the root.
  struct File {
    let path: String
    let text: String

    /// The file's module. All runners count as `Runner`, and all solutions count as `Solutions`.
    var module: String {
      let parts = path.split(separator: "/").map(String.init)
      guard parts[0] == "Sources" else { return parts[0] }
      let groups = ["Support", "Simulation", "Runners", "Commands", "Maintenance"]
      if groups.contains(parts[1]) { return parts[2] }
      guard parts[1] == "Curriculum", parts.count > 3, parts[3] != "Outline" else {
        return parts[1]
      }
      if parts[3].hasSuffix("Runner.swift") { return "Runner" }
      return "Curriculum" + parts[2].prefix(2)
    }

    var lines: [Substring] { text.split(separator: "\n", omittingEmptySubsequences: false) }
  }

  /// Returns every Swift file in the folders. An empty folder or unreadable file fails the test.
  static func swiftFiles(in folders: String...) -> [File] {
    folders.flatMap { folder -> [File] in
      let base = root.appendingPathComponent(folder)
      let paths = FileManager.default.enumerator(atPath: base.path)?.compactMap { $0 as? String }
      let names = (paths ?? []).filter { $0.hasSuffix(".swift") && !$0.contains("/.") }.sorted()
      let files = names.compactMap { path in
        (try? String(contentsOf: base.appendingPathComponent(path), encoding: .utf8))
          .map { File(path: "\(folder)/\(path)", text: $0) }
      }
      if files.isEmpty || files.count < names.count {
        Issue.record("Read \(files.count) of \(names.count) Swift files in \(folder).")
      }
      return files
    }
  }
}
