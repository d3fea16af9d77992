internal import Foundation
internal import Synchronization

/// Controls what happens when a program reaches a `todo`.
@_documentation(visibility: internal)
public enum Todo {
  public typealias Handler = @Sendable (_ step: String, _ path: String, _ line: Int) -> Never

  private static let handler = Mutex<Handler>({ step, path, line in
    FileHandle.standardError.write(Data("\(step) is not implemented yet: \(path):\(line)\n".utf8))
    exit(3)
  })

  /// Replaces the default handler. The grader uses this to record the step before it exits.
  public static func onReached(_ newHandler: @escaping Handler) {
    handler.withLock { $0 = newHandler }
  }

  static func reached(_ step: String, _ path: String, _ line: Int) -> Never {
    let current = handler.withLock { $0 }
    current(step, path, line)
  }
}
