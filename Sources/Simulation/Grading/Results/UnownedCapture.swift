internal import Platform
package import SwiftSource

/// A closure that captures `[unowned self]`, which is the first thing to suspect after a crash.
///
/// Swift 6.3 miscompiles such a task in an actor (https://github.com/swiftlang/swift/issues/77365),
/// so the crash can appear anywhere.
package struct UnownedCapture: Hashable, Sendable {
  package let position: SourcePosition

  /// Finds the first one in some files.
  package init?(in files: [(path: String, source: SourceFile)]) {
    for (path, source) in files {
      let tokens: [Token] = source.tokens.filter(\.isActive)
      for index in tokens.indices where tokens[index].text == "unowned" {
        // The keyword can have an argument, as in `unowned(safe)`.
        let name = tokens[(index + 1)...].first { !["(", ")", "safe", "unsafe"].contains($0.text) }
        guard name?.text == "self" else { continue }
        position = SourcePosition(file: path, line: tokens[index].line)
        return
      }
    }
    return nil
  }

  package var advice: String {
    "Line \(position.line) of \(position.file.fileName) captures `[unowned self]`, which can cause "
      + "a crash. Delete that capture."
  }
}
