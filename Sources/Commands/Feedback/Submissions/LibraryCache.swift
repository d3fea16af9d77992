internal import Contracts
package import Foundation
internal import Grading
internal import Platform

/// Keeps compiled submissions by their content, and evicts the least recently used.
package struct LibraryCache: Sendable {
  package static let learner = LibraryCache(name: "learner", capacity: 50)
  package static let certify = LibraryCache(name: "certify", capacity: 800)

  private static let logFile: String = "log"
  private static let checksumFile: String = "checksum"

  private let name: String
  /// How many libraries are kept for each chapter.
  private let capacity: Int

  /// Returns a submission's library, or its errors.
  func library(
    of submission: Submission, as output: SubmissionCompiler.Output,
    using compiler: SubmissionCompiler
  ) async throws -> Result<URL, BuildLog> {
    let arguments: [String] = compiler.arguments(for: submission, output: output)
    let key: String = submission.digest(
      context: compiler.context.toolchainFingerprint + arguments.joined(separator: " "))
    let chapterFolder: URL = compiler.folder.appending(path: "\(name)/\(submission.chapter.folder)")
    let entry: URL = chapterFolder.appending(path: key)
    let library: URL = entry.appending(path: ChapterProgram.pluginFile)
    // A power failure or a full disk can leave a library incomplete.
    if let recorded = try? Data(contentsOf: entry.appending(path: Self.checksumFile)),
      recorded == (try? Self.fileChecksum(of: library))
    {
      utimes(entry.path, nil)
      return .success(library)
    }
    return try await compiler.withWorkFolder { work in
      let log: BuildLog = try await compiler.compile(submission, to: output, in: work)
      guard log.errors.isEmpty else { return .failure(log) }
      makeRoom(in: chapterFolder)
      try Self.store(work.appending(path: ChapterProgram.pluginFile), as: library, log: log)
      return .success(library)
    }
  }

  /// Makes sure that a library is compiled again the next time.
  static func discard(_ library: URL) {
    try? FileManager.default.removeItem(at: sibling(checksumFile, of: library))
  }

  /// Returns what the compiler said about a library.
  static func log(of library: URL) -> BuildLog? {
    let text: String? = try? String(contentsOf: sibling(logFile, of: library), encoding: .utf8)
    return text.map { BuildLog(lines: $0.components(separatedBy: "\n"), root: library) }
  }

  private static func store(_ built: URL, as library: URL, log: BuildLog) throws {
    guard let checksum = try? fileChecksum(of: built) else {
      throw LibraryFailure(lines: log.lines)
    }
    try Data(log.lines.joined(separator: "\n").utf8).writeIfChanged(
      to: sibling(logFile, of: library))
    try checksum.writeIfChanged(to: sibling(checksumFile, of: library))
    // On a Mac, `swiftc` puts the line numbers in a bundle that has to stay beside the library.
    let symbols: URL = library.appendingPathExtension("dSYM")
    try? FileManager.default.removeItem(at: symbols)
    try? FileManager.default.moveItem(at: built.appendingPathExtension("dSYM"), to: symbols)
    guard rename(built.path, library.path) == 0 else {
      throw SystemError.last("writing \(library.path)")
    }
  }

  private static func sibling(_ name: String, of library: URL) -> URL {
    library.deletingLastPathComponent().appending(path: name)
  }

  private static func fileChecksum(of file: URL) throws -> Data {
    Data(checksum(Array(try Data(contentsOf: file))).bytes)
  }

  private func makeRoom(in folder: URL) {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    guard names.count >= capacity else { return }
    FileManager.default.removeOldest(
      names.map { "\(folder.path)/\($0)" }, keeping: capacity * 4 / 5)
  }
}

extension FileManager {
  /// Deletes all but the most recently modified of some files or folders.
  package func removeOldest(_ paths: [String], keeping count: Int) {
    let entries: [(path: String, date: Date)] = paths.map { path in
      (path, (try? attributesOfItem(atPath: path))?[.modificationDate] as? Date ?? .distantPast)
    }
    for old in entries.sorted(by: { $0.date > $1.date }).dropFirst(count) {
      try? removeItem(atPath: old.path)
    }
  }
}
