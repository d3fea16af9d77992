import Grading

@testable import Feedback

extension [ChapterScoreboard] {
  /// Returns the status screen for chapters that were all saved at the same time.
  func lines(style: TextStyle, height: Int? = nil) -> [String] {
    let position = LearnerPosition(map { ChapterState($0.chapter, result: $0.result) })
    return lines(at: position, style: style, height: height)
  }
}
