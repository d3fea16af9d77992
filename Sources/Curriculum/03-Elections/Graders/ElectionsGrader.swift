package import Contracts
internal import Curriculum
package import Lab
internal import RaftLab
internal import Simulator

extension ElectionsChapter {
  package static var grader: any ChapterGrader.Type { ElectionsChecks<Self>.self }
}

extension ElectionsChecks: ChapterGrader {
  static func simulate(_ options: RunOptions) throws -> ShownRun? {
    try ElectionScenario.shown(on: State.self, options)
  }

  static func pace(_ options: RunOptions) throws -> ShownRun? {
    try ElectionsPace<State>.run(
      options.number("runs", or: 1), servers: options.number("servers", or: 5),
      seconds: options.number("seconds", or: 10), tracing: options["trace"] == "all")
    return .lines([])
  }

  static func search(by story: SearchStory, tell: (String) -> Void) throws -> Bool? {
    try story.search(
      ElectionsPromise.self, on: State.self, SearchStart.elections, chapter: 3, rules: .elections,
      tell: tell)
  }
}
