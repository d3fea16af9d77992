package import Foundation
internal import Grading
package import Platform
internal import SwiftSource

/// What a command works in: the workbook's folder, a screen, a clock.
package struct CommandContext: Sendable {
  /// The workbook's folder.
  package let root: URL
  package var console: Console
  package var clock = WallClock.system
  package var environment: [String: String] = [:]
  /// The program that runs, where the products of its build are found beside it.
  package var executable: URL?
  /// Another folder to read the learner's Swift files from, as with `--of DIR`.
  var learnerRoot: URL?
  /// Another folder to keep `.workbook` in.
  var outputRoot: URL?

  /// Whether every submission should be built by `swift build`, without the fast path.
  var wantsFullBuild: Bool { !["", "0"].contains(environment["WORKBOOK_FULL_BUILD", default: ""]) }

  /// The same, in another workbook, where its programs are built anew.
  func withRoot(_ root: URL) -> CommandContext {
    CommandContext(root: root, console: console, clock: clock, environment: environment)
  }

  /// Returns this workbook with the Swift files of the learner in `folder`, which is only read.
  ///
  /// - Throws: `WorkbookError` where `folder` is no workbook.
  func forLearner(in folder: String) throws -> CommandContext {
    let root = URL(fileURLWithPath: folder).realPath
    guard Self.isRoot(root) else {
      throw WorkbookError(
        "\(folder) is no workbook: it has no Package.swift, Chapters and Solutions.")
    }
    var visiting = self
    visiting.learnerRoot = root
    visiting.console = console.forLearner(folder)
    return visiting
  }

  /// Returns the location of a path that is relative to the workbook's root.
  package func url(_ path: String) -> URL {
    let isLearners = path.hasPrefix("Chapters/") && !path.hasSuffix(".md")
    let other = isLearners ? learnerRoot : path.hasPrefix(".workbook/") ? outputRoot : nil
    return (other ?? root).appendingPathComponent(path)
  }

  func fileExists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: url(path).path) }

  /// The Swift files of a folder of the workbook, by their paths, in order.
  func swiftFiles(in folder: String) -> [String] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: url(folder).path)) ?? []
    return names.filter { $0.hasSuffix(".swift") && !$0.hasPrefix(".") }.sorted()
      .map { "\(folder)/\($0)" }
  }

  /// A text file of the workbook.
  ///
  /// - Throws: `WorkbookError`, with a sentence, where it cannot be read.
  package func read(_ path: String) throws -> String {
    do {
      let text = try String(normalizingContentsOf: url(path))
      // Text of 16 bits a letter has them everywhere.
      guard !text.utf8.contains(0) else { throw CocoaError(.fileReadInapplicableStringEncoding) }
      return text
    } catch {
      if let data = try? Data(contentsOf: url(path)) {
        let index = SourceFile(String(decoding: data, as: UTF8.self)).lines
          .firstIndex { $0.contains("\u{FFFD}") || $0.contains("\0") }
        throw WorkbookError(
          "\(path) is not saved as UTF-8, which shows in line \((index ?? 0) + 1). Choose UTF-8 in "
            + "your editor, and save the file again.")
      }
      guard fileExists(path) else { throw WorkbookError("\(path) is missing.") }
      throw WorkbookError("\(path) cannot be read: it may be no text, or not yours to read.")
    }
  }

  /// Writes a file as a whole: a program that reads it meanwhile sees the old one or the new one.
  ///
  /// - Throws: `WorkbookError`, with a sentence, where it cannot be written.
  package func write(_ text: String, to path: String) throws {
    do {
      try FileManager.default.createDirectory(
        at: url(path).deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(text.utf8).write(to: url(path), options: .atomic)
    } catch {
      throw WorkbookError(
        "\(path) cannot be written: the folder may be read-only, or the disk full.")
    }
  }
}

extension CommandContext {
  /// A chapter's reference, with its markers found.
  func solution(of chapter: Chapter) throws -> MarkedSource {
    let text = try read(chapter.solutionPath)
    do { return try MarkedSource(text) } catch {
      throw WorkbookError("\(chapter.solutionPath), \(error)")
    }
  }

  /// What a learner begins a chapter with: the skeleton, and the solved files that it takes over.
  func starterFiles(of chapter: Chapter) throws -> [(path: String, text: String)] {
    [(chapter.statePath, try solution(of: chapter).skeleton)]
      + (try chapter.inheritedFiles.map {
        (chapter.path(of: $0), try read(chapter.solutionPath(of: $0)))
      })
  }

  /// Walks up from the current folder, then from the program, to a folder that is a workbook.
  static func findRoot(from current: URL, executable: URL?) throws -> URL {
    let starts = [current, executable?.deletingLastPathComponent()].compactMap { $0 }
    for start in starts {
      var folder = start.realPath
      while true {
        if isRoot(folder) { return folder }
        let parent = folder.deletingLastPathComponent()
        if parent.path == folder.path { break }
        folder = parent
      }
    }
    throw WorkbookError(
      "This is not inside a workbook: no folder above \(current.path) holds Package.swift, "
        + "Chapters and Solutions. Go to the folder that you cloned, and type the command there.")
  }

  private static func isRoot(_ folder: URL) -> Bool {
    ["Package.swift", "Chapters", "Solutions"].allSatisfy {
      FileManager.default.fileExists(atPath: folder.appendingPathComponent($0).path)
    }
  }
}
