internal import Feedback
internal import SwiftSource

extension Submission {
  /// The lines to put between the braces of a function in the file at `path`.
  struct NewBody {
    let path: String
    let function: SourceFile.Function
    let lines: [String]
  }

  func replacingBodies(_ bodies: [NewBody]) -> Submission {
    var result: Submission = self
    for (path, file) in sourceFiles {
      let own: [NewBody] = bodies.filter { $0.path == path }
      guard !own.isEmpty else { continue }
      result.setText(file.replacingBodies(own.map { ($0.function, $0.lines) }), at: path)
    }
    return result
  }
}
