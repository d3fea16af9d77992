package import Grading

extension Chapter {
  /// The files that came with releases up to 1.2.1, and don't compile with this one.
  static let retiredFileNames: [String] = ["Compatibility.swift", "StoreCompatibility.swift"]

  /// Where a chapter from one of those releases has them.
  package var retiredPaths: [String] {
    guard !inheritedFiles.isEmpty else { return [] }
    return Self.retiredFileNames.map { "Chapters/\(folder)/\($0)" }
  }
}

extension Submission {
  package var withoutRetiredFiles: Submission {
    var result: Submission = self
    for path in chapter.retiredPaths { result.files[path] = nil }
    return result
  }
}
