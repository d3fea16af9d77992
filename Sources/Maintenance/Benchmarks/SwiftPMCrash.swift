/// A crash of SwiftPM itself, which sometimes happens with Swift Build
/// (https://github.com/swiftlang/swift/issues/87033).
struct SwiftPMCrash: Error, CustomStringConvertible {
  let description: String

  /// Returns nil unless the output has a backtrace that names SwiftPM's main thread or executable.
  init?(command: String, output: [String]) {
    let backtraceLine: Regex<Substring> = /^Thread 0 "swift-(?:build|run|test)"|\/swift-package$/
    guard output.contains(where: { $0.contains(backtraceLine) }) else { return nil }
    description = "SwiftPM crashed during `\(command)`."
  }
}
