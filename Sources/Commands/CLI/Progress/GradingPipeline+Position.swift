internal import Feedback
internal import Grading

extension GradingPipeline {
  /// Returns where the learner is, after grading any chapter that the answer depends on.
  ///
  /// A chapter that the grader can't run is judged by its source, so that hints still work.
  func position(among states: [ChapterState], named: Chapter? = nil) async -> LearnerPosition {
    var states: [ChapterState] = states
    while true {
      let position = LearnerPosition(states, named: named)
      guard let ungraded = position.consulted.first(where: \.needsGrading) else { return position }
      let result: ChapterResult? = try? await grade(ungraded.chapter)
      states = states.with(result ?? ungraded.result, for: ungraded.chapter)
    }
  }
}
