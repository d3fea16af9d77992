import Foundation
import Platform
import Synchronization
import Testing

/// The real compiler, for code that does not compile.
struct TestCompiler {
  /// Where the modules are that these tests were built with.
  private final class Anchor {}
  private static var products: URL {
    #if os(macOS)
      Bundle(for: Anchor.self).bundleURL.deletingLastPathComponent()
    #else
      Bundle.main.bundleURL
    #endif
  }

  /// What it prints for the files of one module, in a build.
  ///
  /// A build compiles them twice: at first without the bodies of functions, and then it may say what
  /// is not so.
  ///
  /// - Parameter style: how it shows them: SwiftPM's builds use `swift`, or `llvm`.
  func diagnostics(
    for files: [URL], module: String, style: String = "swift"
  ) async throws -> [String] {
    let path = ProcessInfo.processInfo.environment["PATH", default: ""]
    let compiler = try #require(
      path.split(separator: ":").map { URL(fileURLWithPath: "\($0)/swiftc") }
        .first { FileManager.default.isExecutableFile(atPath: $0.path) })
    let products = Self.products
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("workbook-compiler-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let arguments = [
      "-diagnostic-style", style, "-enable-batch-mode", "-c", "-emit-module",
      "-emit-module-path", "Chapter.swiftmodule", "-swift-version", "6", "-parse-as-library",
      "-module-name", module, "-I", products.path, "-I",
      products.appendingPathComponent("Modules").path,
    ]
    let lines = Mutex<[String]>([])
    let child = ChildProcess(
      executable: compiler, arguments: arguments + files.map(\.path),
      directory: folder)
    _ = try await child.run(timeout: .seconds(300)) { line in lines.withLock { $0.append(line) } }
    return lines.withLock { $0 }
  }
}
