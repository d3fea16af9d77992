package import Grading

extension Curriculum {
  /// The steps of chapters 1 and 2 that the servers of Raft build on.
  ///
  /// A client waits for its answer as in 1.6, and a server has two timers like that of 1.9. What it
  /// knew before an `await` may be out of date after it: 2.2 and 2.3. Every exchange with its peers
  /// has the shape of 2.7.
  private static let raftPrerequisites: Set = ["1.6", "1.9", "2.2", "2.3", "2.7"]

  /// The chapters for those who know `async` and want to get to Raft soon: the other steps of
  /// chapters 1 and 2 are extra.
  package static let shortTrack = chapters.map { chapter in
    guard chapter.number < 3 else { return chapter }
    let steps = chapter.steps.map { step in
      Step(
        step.number, step.title, step.functions,
        isOptional: !raftPrerequisites.contains(step.number))
    }
    return Chapter(
      chapter.number, chapter.folder, chapter.title, steps, inheriting: chapter.inheritedFiles,
      simulation: chapter.simulation, suggestions: chapter.suggestions)
  }
}
