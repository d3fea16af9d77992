internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// Says what catching up did to each function, and why any of the learner's couldn't stay.
struct CatchUpSummary {
  private typealias Region = ReferenceSolution.Region

  let draft: CatchUpDraft
  /// Why each written function was replaced, by its key, unless it had a compile error.
  let reasons: [String: CatchUp.Reason]
  /// The deleted functions that were put back first, as the skeleton has them.
  var restored: [DeletedFunction] = []

  /// The steps that needed any of the solution's functions, in order.
  var solvedSteps: [Step] {
    draft.original.chapter.steps.filter { step in
      draft.regions.contains { draft[$0] == .replace(for: step) }
    }
  }

  /// Returns a list item for each written step that has lost or gained code.
  func stepLines(style: TextStyle) -> [String] {
    draft.original.chapter.steps.flatMap { step -> [String] in
      let regions: [Region] = draft.regions.filter { $0.step == step.number }
      let sentences: [String] = regions.compactMap { sentence(for: $0, among: regions) }
      guard !sentences.isEmpty else { return [] }
      let text: String = "\(step.number): " + sentences.joined(separator: " ")
      return style.wrapped(text.escapingControlCharacters, indent: 2, hanging: 4)
    }
  }

  /// - Parameter siblings: All the functions of the step that introduces this one.
  private func sentence(for region: Region, among siblings: [Region]) -> String? {
    let title: String = "`\(region.declaration.title)`"
    switch draft[region] {
    case .keep(adding: []):
      return siblings.allSatisfy(draft.isKept) ? nil : "Kept your \(title)."
    case .keep(let additions):
      let added: String = additions.map(Self.description).joined(conjunction: "and")
      return "Kept your \(title), and added \(added)."
    case .replace(let step):
      if let error = draft.compileErrors[region.declaration.key] {
        return "Your \(title) didn't compile (\(error.message))."
      }
      if step.number != region.step, !region.additions.map(\.step).contains(step.number) {
        return "The solution for \(step.number) extends \(title)."
      }
      guard let reason = reasons[region.declaration.key] else { return nil }
      return "With your \(siblings.count == 1 ? "version" : title), \(Self.clause(for: reason))"
    }
  }

  private static func description(of addition: ReferenceSolution.Addition) -> String {
    guard let call = addition.lines.last?.wholeMatch(of: /defer \{ (\w+\(\)) \}/) else {
      return "the code for \(addition.step)"
    }
    return "a call to `\(call.1)` for \(addition.step)"
  }

  private static func clause(for reason: CatchUp.Reason) -> String {
    switch reason {
    case .compileError(let error):
      return "the chapter didn't compile (\(error))."
    case .failingStep(let step, let result):
      guard let violation = result?.violation else { return "step \(step.number) was unfinished." }
      return "step \(step.number) failed. \(violation.summary)"
    }
  }
}
