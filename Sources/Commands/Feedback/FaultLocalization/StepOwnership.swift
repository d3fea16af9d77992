internal import Curriculum
package import Grading
internal import Platform
internal import SwiftSource

/// The steps that a function belongs to. A helper belongs to those of the functions that use it.
package struct StepOwnership: Sendable {
  /// The steps in which the learner writes or revisits the function, in order.
  package let writers: [Step]
  /// The same steps, without those whose own functions are all unwritten.
  let startedWriters: [Step]
  /// The writers that the learner is known to have started, because they have code of their own.
  let contributors: [Step]
  /// The other steps that list it, because their own work may go there in another design.
  fileprivate let others: [Step]
  /// The earlier chapter's step that wrote the function, if none of this chapter's does.
  fileprivate let origin: Step?

  package func includes(_ number: String) -> Bool {
    (writers + others).contains { $0.number == number }
  }

  /// Returns the step to blame when `step` fails because of the function, if it's another one.
  func owner(otherThan step: Step) -> Step? {
    guard !includes(step.number) else { return nil }
    return startedWriters.last { $0.id < step.id && !$0.isOptional } ?? writers.first ?? origin
  }
}

extension SolutionComparison {
  func ownership(of member: Member) -> StepOwnership {
    let users: [Member] = member.isAdded ? users(of: member) : [member]
    let keys: [String] = users.compactMap(\.original?.declaration.key)
    let numbers: [String] = regions.filter { keys.contains($0.declaration.key) }.flatMap(\.steps)
    let functions: [SourceFile.Function] = users.compactMap(\.declaration.function)
    let steps: [Step] = submission.chapter.steps
    let writers: [Step] = steps.filter { numbers.contains($0.number) }
    let origin: Step? = writers.isEmpty ? users.lazy.compactMap(self.origin).first : nil
    // If a step's own functions are written, its work isn't in carried code.
    let others: [Step] = steps.filter { step in
      functions.contains { step.functions.contains(where: $0.matches) }
        && (origin == nil || state(of: step) != .written)
    }
    return StepOwnership(
      writers: writers, startedWriters: writers.filter { state(of: $0) != .unwritten },
      contributors: writers.filter { state(of: $0)?.isStarted == true },
      others: others, origin: origin)
  }

  /// Returns the step in which a function of an inherited file was written.
  private func origin(of member: Member) -> Step? {
    let chapter: Chapter = submission.chapter
    let path: String = member.suspect.position.file
    guard let function = member.declaration.function,
      let file = chapter.inheritedFiles.first(where: { chapter.path(of: $0) == path })
    else { return nil }
    if let listed = file.origin(of: member.declaration) {
      return Curriculum.step(listed.step.description)?.step
    }
    return file.chapter.flatMap(Curriculum.chapter)?.step(implementing: function.signature)
  }

  private func state(of step: Step) -> ImplementationState? {
    let keys: [String] = regions.filter { $0.step == step.number }.map(\.declaration.key)
    let functions: [Member] = members.filter { keys.contains($0.declaration.key) }
    return ImplementationState(combining: functions.map(\.state))
  }

  package func ownership(ofKeys keys: [String]) -> [StepOwnership] {
    members.filter { keys.contains($0.key) }.map(ownership)
  }

  /// Returns whether several functions have changed, and one of them belongs to another step.
  package func hasRivals(to step: Step) -> Bool {
    let changed: [Member] = members.filter { $0.isChanged && !$0.isAdded }
    return changed.count > 1 && changed.contains { ownership(of: $0).owner(otherThan: step) != nil }
  }

  /// Returns the solution's members that use one of the learner's, directly or through helpers.
  private func users(of added: Member) -> [Member] {
    var found: [Member] = [added]
    var pending: [Member] = [added]
    while let used = pending.popLast() {
      let users: [Member] = members.filter { user in
        user.uses(used) && !found.contains { $0.key == user.key }
      }
      found += users
      pending += users.filter(\.isAdded)
    }
    return found.filter { !$0.isAdded }
  }
}
