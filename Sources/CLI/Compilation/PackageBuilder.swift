package import Foundation
internal import Grading
internal import Platform
internal import Synchronization

/// Runs `swift build` for the programs that this one needs.
///
/// Swift has two build systems, and each has a layout of its own:
///
///     .build/x86_64-unknown-linux-gnu/debug/    native, the default up to Swift 6.3
///     .build/out/Products/Debug-linux/          swiftbuild, the default from Swift 6.4 on
package struct PackageBuilder: Sendable {
  let root: URL
  let console: Console
  let environment: [String: String]
  /// The folder with the programs; nil where only `swift build` itself can tell.
  let products: URL?
  /// The options with which `swift build` puts them there.
  let options: [String]

  /// - Parameters:
  ///   - executable: this program. The others are built in the same way and, if it stands below
  ///     `root`, in the same folder, so that one build folder serves all.
  package init(root: URL, console: Console, environment: [String: String], executable: URL?) {
    self.root = root
    self.console = console
    self.environment = environment
    let folder = executable?.deletingLastPathComponent()
    let above = folder?.deletingLastPathComponent()
    // "debug", or "Debug-linux".
    let configuration = folder?.lastPathComponent.lowercased().prefix { $0 != "-" } ?? ""
    guard let folder, let above, ["debug", "release"].contains(configuration) else {
      products = nil
      options = ["--scratch-path", root.appendingPathComponent(".build").path]
      return
    }
    let isSwiftBuild = above.lastPathComponent == "Products"
    let scratch = (isSwiftBuild ? above.deletingLastPathComponent() : above)
      .deletingLastPathComponent()
    let isBelowRoot = scratch.path.hasPrefix(root.path + "/")
    products = isBelowRoot ? folder : nil
    options = [
      "--build-system", isSwiftBuild ? "swiftbuild" : "native",
      "--scratch-path", isBelowRoot ? scratch.path : root.appendingPathComponent(".build").path,
      "--configuration", String(configuration),
    ]
  }

  /// Builds the program called `product`, and what it needs.
  ///
  /// - Parameter what: what a person reads meanwhile, such as "building chapter 1".
  /// - Returns: where the program is.
  /// - Throws: `WorkbookError` where the workbook's folder cannot be written.
  package func build(_ product: String, activity what: String = "building") async throws
    -> Result<URL, BuildLog>
  {
    try checkThatFolderIsWritable()
    let progress = ProgressIndicator("\(what) …", on: console)
    defer { progress.end() }
    var log: BuildLog?
    // In Swift 6.3.1, Swift Build sometimes reports that the compiler failed but loses its errors.
    for _ in 1...4 {
      log = try await attemptBuild(product) { progress.update("\(what) … \($0)") }
      guard log?.isMissingErrors == true else { break }
    }
    if let log { return .failure(log) }
    return .success(try await findProducts().appendingPathComponent(product))
  }

  /// One `swift build`: what it printed if it failed, else nil.
  private func attemptBuild(
    _ product: String, onProgress: @escaping @Sendable (String) -> Void
  ) async throws -> BuildLog? {
    let lines = Mutex<[String]>([])
    let end = try await swiftBuild(["--product", product]).run { _ in
    } onPartialLine: { [console] part in
      // SwiftPM writes this line at once, and ends it only when the other build is over.
      if part.hasPrefix("Another instance of SwiftPM"), part.hasSuffix("...") {
        console.writeError(part)
      }
    } onLine: { colored in
      let line = colored.withoutColorCodes
      lines.withLock { $0.append(line) }
      if line.hasPrefix("[") { onProgress(line) }
    }
    return end == .exited(0) ? nil : BuildLog(lines: lines.withLock { $0 }, root: root)
  }

  /// The folder in which the programs are that were built.
  private func findProducts() async throws -> URL {
    if let products { return products }
    let (lines, end) = try await swiftBuild(["--show-bin-path"]).output()
    guard end == .exited(0), let path = lines.last(where: { $0.hasPrefix("/") }) else {
      throw WorkbookError("`swift build --show-bin-path` does not say where the programs are.")
    }
    return URL(fileURLWithPath: path)
  }

  private func checkThatFolderIsWritable() throws {
    let manager = FileManager.default
    let build = root.appendingPathComponent(".build").path
    let needed = manager.fileExists(atPath: build) ? build : root.path
    guard !manager.isWritableFile(atPath: needed) else { return }
    throw WorkbookError(
      "\(needed) cannot be written, and grading has to build there. "
        + "Copy the workbook to a folder of your own, and type the command in the copy.")
  }

  /// `swift build`, by the `swift` that a shell would find.
  private func swiftBuild(_ arguments: [String]) throws -> ChildProcess {
    var environment = environment
    // SwiftPM plans the build again whenever the environment differs from the last build's, such as
    // that of the `swift run` that started this program. So change nothing else. `CHAPTER` has to
    // go, because it removes the other chapters from the package.
    environment["CHAPTER"] = nil
    for folder in environment["PATH", default: ""].split(separator: ":") {
      let file = URL(fileURLWithPath: String(folder)).appendingPathComponent("swift")
      guard FileManager.default.isExecutableFile(atPath: file.path) else { continue }
      return ChildProcess(
        executable: file, arguments: ["build"] + arguments + options, environment: environment,
        directory: root)
    }
    throw WorkbookError("There is no swift on your PATH. swift.org/install shows how to get it.")
  }
}

extension String {
  /// The string without ANSI color codes and terminal hyperlinks, which compilers may emit.
  var withoutColorCodes: String {
    guard utf8.contains(0x1B) else { return self }
    return replacing(/\e\[[0-9;]*[A-Za-z]|\e\][^\e]*\e\\/, with: "")
  }
}
