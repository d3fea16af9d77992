internal import Feedback
internal import Foundation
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
      let text: String = file.replacingBodies(own.map { ($0.function, $0.lines) })
      result.files[path] = Data(text.utf8)
    }
    return result
  }
}
