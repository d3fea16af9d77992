internal import Foundation
internal import Platform

/// The commands that compile Swift files into a library. Undefined symbols resolve to the runner.
struct Toolchain: Sendable {
  #if os(Linux)
    private static let runtimePath: String? = DynamicLibrary.swiftRuntimePath
  #else
    // The fast path is off until someone can verify it on a Mac. There, a library's line numbers
    // are in a separate dSYM bundle, which crash reports and breakpoints would have to find.
    private static let runtimePath: String? = nil
  #endif

  private let compiler: String
  private let linker: String
  /// The object file that registers a library's types with the runtime.
  private let runtimeObjectFile: String

  /// Finds this program's toolchain by locating the Swift runtime in `usr/lib/swift/linux`.
  init?() {
    guard let runtime = Self.runtimePath else { return nil }
    let libraries = URL(fileURLWithPath: runtime).deletingLastPathComponent()
    let tools = libraries.appendingPathComponent("../../../bin").standardized.path
    #if arch(arm64)
      let architecture = "aarch64"
    #else
      let architecture = "x86_64"
    #endif
    compiler = "\(tools)/swiftc"
    linker = "\(tools)/ld.lld"
    runtimeObjectFile = "\(libraries.path)/\(architecture)/swiftrt.o"
    let paths = [compiler, linker, runtimeObjectFile]
    guard paths.allSatisfy(FileManager.default.fileExists(atPath:)) else { return nil }
  }

  /// Returns one command that leaves the choice of tools to the `swiftc` on the `PATH`.
  static func portableCommand(compiling arguments: [String], into library: URL) -> [String] {
    var command = ["/usr/bin/env", "swiftc", "-emit-library", "-o", library.path]
    #if os(macOS)
      // Apple's linker rejects undefined symbols by default.
      command += ["-Xlinker", "-undefined", "-Xlinker", "dynamic_lookup"]
    #endif
    return command + arguments
  }

  /// Returns the compile and link commands.
  ///
  /// They call the linker directly, because going through `swiftc` and `clang` roughly doubles
  /// the build time of a short chapter. Only `swiftc` embeds the module that a debugger needs.
  func commands(compiling arguments: [String], into library: URL, isForDebugger: Bool) -> [[String]]
  {
    if isForDebugger {
      return [[compiler, "-emit-library", "-use-ld=lld", "-o", library.path] + arguments]
    }
    let object = library.path + ".o"
    return [
      [compiler, "-c", "-o", object] + arguments,
      [linker, "-shared", "--eh-frame-hdr", "--build-id", "-o", library.path]
        + [runtimeObjectFile, object],
    ]
  }
}
