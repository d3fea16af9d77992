internal import Contracts
internal import Foundation
package import Lab

/// A chapter's code, and what judges it.
package struct LinkedChapter: Sendable {
  /// The type that holds the code: the learner's, the reference, or another that is linked.
  package let state: @Sendable (Subject) -> Any?
  /// What judges that code and shows it.
  let grader: @Sendable (Subject) -> (any ChapterGrader.Type)?

  package init<State: Sendable>(
    _ learner: State, _ solution: State,
    judgedBy grader: @escaping @Sendable (State) -> any ChapterGrader.Type
  ) {
    @Sendable func state(of subject: Subject) -> State? {
      switch subject {
      case .learner: learner
      case .solution: solution
      default: (NSClassFromString(subject.rawValue) as? any StateHolder.Type)?.state as? State
      }
    }
    self.state = state
    self.grader = { state(of: $0).map(grader) }
  }
}
