package import Grading

extension Curriculum {
  /// The steps of chapters 1 and 2 that a Raft server builds on.
  ///
  /// A client waits on a continuation (1.6), a server has two restartable timers (1.9), its state
  /// can change across an `await` (2.2 and 2.3), and it contacts its peers concurrently (2.7).
  private static let raftPrerequisites: Set<StepID> = ["1.6", "1.9", "2.2", "2.3", "2.7"]

  /// The chapters for learners who already know `async`. In chapters 1 and 2, only the steps in
  /// `raftPrerequisites` are required.
  package static let shortTrack = chapters.map { chapter in
    var chapter = chapter
    for index in chapter.steps.indices where chapter.number < 3 {
      chapter.steps[index].isOptional = !raftPrerequisites.contains(chapter.steps[index].id)
    }
    return chapter
  }
}
