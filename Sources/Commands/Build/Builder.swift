package import Foundation
internal import Lab
internal import Platform
internal import Synchronization

/// Runs `swift build` for the programs that this one needs.
package struct Builder: Sendable {
  let root: URL
  let screen: Screen
  let environment: [String: String]
  private let folder: BuildFolder

  /// - Parameters:
  ///   - executable: this program. The others are built where this one was, so that one build
  ///     folder serves all.
  ///   - place: where they are built otherwise, from the workbook's folder on.
  package init(
    root: URL, screen: Screen, environment: [String: String], executable: URL?,
    place: String = ".build"
  ) {
    self.root = root
    self.screen = screen
    self.environment = environment
    folder = BuildFolder(of: executable, root: root, place: place)
  }

  init(_ surroundings: Surroundings) {
    self.init(
      root: surroundings.root, screen: surroundings.screen,
      environment: surroundings.environment, executable: surroundings.executable)
  }

  /// Builds the program called `product`, and what it needs.
  ///
  /// - Parameter what: what a person reads meanwhile, such as "building chapter 1".
  /// - Returns: where the program is.
  /// - Throws: `Trouble` where the workbook's folder cannot be written.
  package func build(_ product: String, saying what: String = "building") async throws
    -> Result<URL, BuildLog>
  {
    try checkThatFolderIsWritable()
    var environment = environment
    // It would leave out what may be needed here.
    environment["CHAPTER"] = nil
    environment["NO_COLOR"] = "1"
    let progress = Progress("\(what) …", on: screen)
    defer { progress.end() }
    let lines = Mutex<[String]>([])
    let child = ChildProcess(
      executable: try Self.swift(in: environment),
      arguments: ["build", "--product", product] + folder.options, environment: environment,
      directory: root)
    let end = try await child.run { _ in
    } onPart: { [screen] part in
      // SwiftPM writes this line at once, and ends it only when the other build is over.
      if part.hasPrefix("Another instance of SwiftPM"), part.hasSuffix("...") {
        screen.complain(part)
      }
    } onLine: { line in
      lines.withLock { $0.append(line) }
      if line.hasPrefix("[") {
        progress.update("\(what) … \(line)")
      }
    }
    if end == .exited(0) {
      return .success(try await products(in: environment).appendingPathComponent(product))
    }
    return .failure(BuildLog(lines: lines.withLock { $0 }, root: root))
  }

  /// The folder in which the programs are that were built.
  private func products(in environment: [String: String]) async throws -> URL {
    if let products = folder.products { return products }
    let child = ChildProcess(
      executable: try Self.swift(in: environment),
      arguments: ["build", "--show-bin-path"] + folder.options, environment: environment,
      directory: root)
    let (lines, end) = try await child.output()
    guard end == .exited(0), let path = lines.last(where: { $0.hasPrefix("/") }) else {
      throw Trouble("`swift build --show-bin-path` does not say where the programs are.")
    }
    return URL(fileURLWithPath: path)
  }

  private func checkThatFolderIsWritable() throws {
    let manager = FileManager.default
    let build = root.appendingPathComponent(".build").path
    let needed = manager.fileExists(atPath: build) ? build : root.path
    guard !manager.isWritableFile(atPath: needed) else { return }
    throw Trouble(
      "\(needed) cannot be written, and grading has to build there. "
        + "Copy the workbook to a folder of your own, and type the command in the copy.")
  }

  /// The `swift` that a shell would find.
  private static func swift(in environment: [String: String]) throws -> URL {
    for folder in environment["PATH", default: ""].split(separator: ":") {
      let file = URL(fileURLWithPath: String(folder)).appendingPathComponent("swift")
      if FileManager.default.isExecutableFile(atPath: file.path) { return file }
    }
    throw Trouble("There is no swift on your PATH. swift.org/install shows how to get it.")
  }
}
