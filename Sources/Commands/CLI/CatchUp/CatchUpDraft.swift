internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// A learner's code with some of the solution's functions in it.
struct CatchUpDraft {
  /// A function that's replaced by itself, because it doesn't compile.
  struct Repair {
    let region: ReferenceSolution.Region
    let step: Step
    let error: SubmissionError
  }

  let original: Submission
  let solution: ReferenceSolution
  /// The steps whose "come back" parts the solution's functions include.
  let includedSteps: [Step]
  /// The steps for which all the functions are the solution's.
  var solvedSteps: Set<Step> = []
  var repairs: [Repair] = []

  /// The functions to take from the solution.
  var regions: [ReferenceSolution.Region] {
    let files: [String: SourceFile] = original.sourceFiles
    return solution.regions.filter { region in
      // A design of the learner's own needn't have all of the skeleton's functions.
      guard !solution.implementations(of: region, in: files).isEmpty else { return false }
      return solvedSteps.contains(where: region.isNeeded(by:))
        || repairs.contains { $0.region.body == region.body }
    }
  }

  /// - Throws: `CatchUp.Obstacle` if it isn't certain where one of the functions starts and ends.
  func code() throws -> Submission {
    let included: [String] = includedSteps.map(\.number)
    do {
      return try StepReset(original, solution: solution).replacing(regions) { region, function in
        let lastStep: String = region.steps.last(where: included.contains) ?? region.step
        let lines: [String] = region.lines(asOf: lastStep)
        return function.hasBody(lines) ? nil : lines
      }
    } catch let error as WorkbookError {
      throw CatchUp.Obstacle.unusableFiles(error.description)
    }
  }
}

extension ReferenceSolution.Region {
  func isNeeded(by step: Step) -> Bool { isNeeded(by: step.number, isOptional: step.isOptional) }
}

extension ReferenceSolution {
  /// Returns the step's function that has a compile error, or nil if the error is somewhere else.
  func region(containing error: SubmissionError, in code: Submission) -> Region? {
    let files: [String: SourceFile] = code.sourceFiles
    return regions.first { region in
      implementations(of: region, in: files).contains { $0.declaration.key == error.declarationKey }
    }
  }
}
