package import Feedback
package import Foundation
internal import Platform
internal import Synchronization

/// Runs `swift build` to build the package's other executables.
///
/// SwiftPM has two build systems, each with its own layout:
///
///     .build/x86_64-unknown-linux-gnu/debug/    native, the default up to Swift 6.3
///     .build/out/Products/Debug-linux/          swiftbuild, the default from Swift 6.4 on
package struct PackageBuilder: Sendable {
  let root: URL
  let console: Console
  let environment: [String: String]
  /// The folder that holds the built executables, or nil if we have to ask `swift build`.
  let products: URL?
  /// The options that make `swift build` use that folder.
  let options: [String]
  /// Whether to link the solutions in place of the learner's code, as `SOLUTION=1` does.
  var substitutesSolution: Bool = false

  /// - Parameter executable: The running program, whose build settings are reused. If it's inside
  ///   `root`, new products go in the same folder, so that they share build artifacts.
  package init(root: URL, console: Console, environment: [String: String], executable: URL?) {
    self.root = root
    self.console = console
    self.environment = environment
    let folder = executable?.deletingLastPathComponent()
    let parent = folder?.deletingLastPathComponent()
    // The folder is named either "debug" or "Debug-linux".
    let configuration = folder?.lastPathComponent.lowercased().prefix { $0 != "-" } ?? ""
    guard let folder, let parent, ["debug", "release"].contains(configuration) else {
      products = nil
      options = ["--scratch-path", root.appendingPathComponent(".build").path]
      return
    }
    let isSwiftBuild = parent.lastPathComponent == "Products"
    let scratch = (isSwiftBuild ? parent.deletingLastPathComponent() : parent)
      .deletingLastPathComponent()
    let isBelowRoot = scratch.path.hasPrefix(root.path + "/")
    products = isBelowRoot ? folder : nil
    options = [
      "--build-system", isSwiftBuild ? "swiftbuild" : "native",
      "--scratch-path", isBelowRoot ? scratch.path : root.appendingPathComponent(".build").path,
      "--configuration", String(configuration),
    ]
  }

  /// Builds a product and its dependencies, and returns the executable's location.
  ///
  /// - Parameter activity: The progress message, such as "building chapter 1".
  /// - Throws: `WorkbookError` if the workbook's folder isn't writable.
  package func build(_ product: String, activity: String = "building") async throws
    -> Result<URL, BuildLog>
  {
    try checkThatFolderIsWritable()
    let swift = try await findSwift()
    let folder = products ?? root.appendingPathComponent(".build/debug")
    if !FileManager.default.fileExists(atPath: folder.appendingPathComponent(product).path) {
      console.writeError("This is the first build of \(product), so it can take a minute or two.")
    }
    let progress = ProgressIndicator("\(activity) …", console: console)
    defer { progress.end() }
    var retriesLeft: Int = 3
    while true {
      let (lines, status): ChildProcess.Output = try await attemptBuild(product, with: swift) {
        progress.update("\(activity) … \($0)")
      }
      if status == .exited(0) { break }
      let log: BuildLog = BuildLog(lines: lines, root: root)
      // In Swift 6.3.1, Swift Build sometimes loses the compiler's errors, or crashes in
      // libdispatch (https://github.com/swiftlang/swift/issues/87033).
      let isTransient: Bool = log.isMissingErrors || status == .signaled(SIGSEGV)
      guard isTransient, retriesLeft > 0 else { return .failure(log) }
      retriesLeft -= 1
    }
    return .success(try await findProducts(with: swift).appendingPathComponent(product))
  }

  private func attemptBuild(
    _ product: String, with swift: URL, onProgress: @escaping @Sendable (String) -> Void
  ) async throws -> ChildProcess.Output {
    let lines = Mutex<[String]>([])
    let status = try await swiftBuild(swift, ["--product", product]).run { _ in
    } onPartialLine: { [console] part in
      // SwiftPM doesn't print this message's newline until the other build finishes.
      if part.hasPrefix("Another instance of SwiftPM"), part.hasSuffix("...") {
        console.writeError(part)
      }
    } onLine: { rawLine in
      let line = rawLine.withoutColorCodes
      lines.withLock { $0.append(line) }
      if line.hasPrefix("[") { onProgress(line) }
    }
    return (lines.withLock { $0 }, status)
  }

  private func findProducts(with swift: URL) async throws -> URL {
    if let products { return products }
    let (lines, status) = try await swiftBuild(swift, ["--show-bin-path"]).output()
    guard status == .exited(0), let path = lines.last(where: { $0.hasPrefix("/") }) else {
      throw WorkbookError("`swift build --show-bin-path` didn't report the build folder.")
    }
    return URL(fileURLWithPath: path)
  }

  private func checkThatFolderIsWritable() throws {
    let manager = FileManager.default
    let build = root.appendingPathComponent(".build").path
    let folder = manager.fileExists(atPath: build) ? build : root.path
    guard !manager.isWritableFile(atPath: folder) else { return }
    throw WorkbookError(
      "Grading needs to build in \(folder), which isn't writable. Copy the workbook to a folder "
        + "that you own, and run the command there.")
  }

  /// Returns the first `swift` on the `PATH` or, if that's Apple's shim, the program behind it.
  ///
  /// The shim is in the same folder as `xcrun`. It changes the environment, and it already did so
  /// for the `swift run` that started us.
  private func findSwift() async throws -> URL {
    guard let swift = SearchPath(environment).find("swift") else {
      throw WorkbookError("Can't find swift on your PATH. See swift.org/install for instructions.")
    }
    let manager = FileManager.default
    let xcrun = swift.deletingLastPathComponent().appendingPathComponent("xcrun")
    let find = ChildProcess(
      executable: xcrun, arguments: ["--find", "swift"], environment: environment, directory: root)
    guard manager.isExecutableFile(atPath: xcrun.path),
      let (lines, status) = try? await find.output(), status == .exited(0),
      let path = lines.last(where: manager.isExecutableFile)
    else { return swift }
    return URL(fileURLWithPath: path)
  }

  private func swiftBuild(_ swift: URL, _ arguments: [String]) -> ChildProcess {
    var environment = environment
    // Keep the environment of the `swift run` that started us, because SwiftPM replans the build
    // whenever the environment changes. The exceptions would make the package omit some products.
    for name in ["CHAPTER", "OWN_TESTS", "SOLUTION"] { environment[name] = nil }
    if substitutesSolution { environment["SOLUTION"] = "1" }
    return ChildProcess(
      executable: swift, arguments: ["build"] + arguments + options, environment: environment,
      directory: root)
  }
}

extension String {
  /// The string with the compiler's ANSI color codes and terminal hyperlinks removed.
  var withoutColorCodes: String {
    guard utf8.contains(0x1B) else { return self }
    return replacing(/\e\[[0-9;]*[A-Za-z]|\e\][^\e]*\e\\/, with: "")
  }
}
