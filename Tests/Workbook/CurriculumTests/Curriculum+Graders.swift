import Contracts
import Curriculum
import Curriculum01
import Curriculum02
import Curriculum03
import Curriculum04
import Curriculum05
import Curriculum06
import Curriculum07
import Curriculum08
import Curriculum09
import Curriculum10
import Grading
import Solution01
import Solution02
import Solution03
import Solution04
import Solution05
import Solution06
import Solution07
import Solution08
import Solution09
import Solution10
import Testing

extension Curriculum {
  /// Each chapter, with the grader for its solution.
  static var chaptersWithGraders: [(chapter: Chapter, grader: any ChapterGrader.Type)] {
    get throws {
      let graders: [any ChapterGrader.Type] = [
        Solution01.State.grader, Solution02.State.grader, Solution03.State.grader,
        Solution04.State.grader, Solution05.State.grader, Solution06.State.grader,
        Solution07.State.grader, Solution08.State.grader, Solution09.State.grader,
        Solution10.State.grader,
      ]
      try #require(graders.count == chapters.count, "Add the new chapter's grader here.")
      return Array(zip(chapters, graders))
    }
  }
}
