import Foundation
import Platform
import Synchronization
import Testing

/// Runs the real compiler, to test how its errors are reported.
struct TestCompiler {
  private final class Anchor {}

  /// The folder with the modules that these tests were built against.
  private static var products: URL {
    #if os(macOS)
      Bundle(for: Anchor.self).bundleURL.deletingLastPathComponent()
    #else
      Bundle.main.bundleURL
    #endif
  }

  /// Compiles `files` as one module and returns the compiler's output.
  ///
  /// Like a real build, this skips function bodies in its first pass. That pass can produce
  /// spurious errors.
  ///
  /// - Parameter style: The diagnostic style. SwiftPM's builds use either `swift` or `llvm`.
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
    let status = try await child.run(timeout: .seconds(300)) { line in
      lines.withLock { $0.append(line) }
    }
    let output = lines.withLock { $0 }
    // Without this, a compiler that crashed or timed out would seem to have accepted the code.
    let hasErrors = output.contains { $0.contains("error:") }
    try #require(status == .exited(hasErrors ? 1 : 0), "\(output.suffix(10))")
    return output
  }
}
