package import Contracts
package import Lab

extension TasksChapter {
  package static var grader: any ChapterGrader.Type { TasksChecks<Self>.self }
}

extension TasksChecks: ChapterGrader {
  /// One part, or, without its name, the names of all.
  static func simulate(_ options: RunOptions) throws -> ShownRun? {
    guard let part = options["part"] else { return .lines(TasksStory<State>.parts) }
    return .lines(try TasksStory<State>.lines(part: part, width: options.width))
  }
}
