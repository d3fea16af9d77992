internal import Foundation
internal import Synchronization

/// A placeholder for code you haven't written yet.
///
/// It never returns, so it compiles wherever a value is expected. Reaching it isn't a failure: the
/// grader reports the step as "not implemented yet" and shows this file and line.
public func todo(_ step: String, path: String = #filePath, line: Int = #line) -> Never {
  Todo.reached(step, path, line)
}

/// Controls what happens when a program reaches a `todo`.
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

  fileprivate static func reached(_ step: String, _ path: String, _ line: Int) -> Never {
    let current = handler.withLock { $0 }
    current(step, path, line)
  }
}
