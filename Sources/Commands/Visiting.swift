internal import Curriculum
internal import Lab

extension Surroundings {
  /// Does something with a learner's code in place of one's own, and follows the learner's files
  /// meanwhile: what is saved there is saved here.
  ///
  /// - Throws: `Trouble` where `folder` is no workbook.
  func visiting<Result>(
    _ folder: String, _ body: (Surroundings) async throws -> Result
  ) async throws -> Result {
    let files = try LearnersFiles(in: folder, of: Curriculum.chapters, from: self)
    let copy = try ScratchCopy(of: root)
    try copy.shareOutput()
    try copy.put(files)
    let following = Task {
      while true {
        try await Task.sleep(for: .milliseconds(500))
        try? copy.put(LearnersFiles(in: folder, of: Curriculum.chapters, from: self))
      }
    }
    defer { following.cancel() }
    return try await body(at(copy.folder, on: screen.showing(folder)))
  }
}
