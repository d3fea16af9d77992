package import Contracts
package import Lab

extension CounterChapter {
  package static var grader: any ChapterGrader.Type { CounterChecks<Self>.self }
}

extension CounterChecks: ChapterGrader {
  static func explore(_ options: RunOptions) throws -> ShownRun? {
    .lines(
      try CounterStory<State>.increment(
        seed: options.number("seed", or: 1), tasks: options.number("tasks", or: 2),
        width: options.width))
  }

  static func simulate(_ options: RunOptions) throws -> ShownRun? {
    .lines(
      try CounterStory<State>.cluster(
        servers: options.number("servers", or: 3), seed: options.number("seed", or: 1),
        width: options.width))
  }
}
