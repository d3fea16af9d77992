internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

extension FunctionCarrier {
  /// A function that the learner has implemented, but that has no place in the later chapter.
  struct UnusedFunction {
    enum Reason: Hashable {
      /// A later step implements the same function.
      case replaced(by: StepID)
      /// The later chapter provides its own version in this file.
      case provided(in: String)
      /// The later chapter has no such function.
      case absent
    }

    let step: StepID
    let name: String
    let reason: Reason
  }

  /// The learner's functions that are neither carried nor skipped.
  var unusedFunctions: [UnusedFunction] {
    guard adaptedStep == nil else { return [] }
    return sources.sorted { $0.key < $1.key }.flatMap { _, source in
      source.skeleton.map(\.key).compactMap { key in
        guard let step = source.step(forKey: key), (try? source.function(key)) != nil,
          !functions.contains(where: { $0.step == step && $0.earlierKey == key })
        else { return nil }
        return UnusedFunction(step: step, name: source.name(forKey: key), reason: reason(for: key))
      }
    }
  }

  /// The learner's changes to properties and provided code, which the later chapter doesn't have.
  var changesLeftBehind: [(name: String, position: SourcePosition)] {
    let later = files.values.flatMap { SourceFile($0).declarations }
    let chapters = functions.filter { $0.skipReason != .unimplemented }.map(\.step.chapter)
    return chapters.unique.sorted().compactMap { sources[$0] }.flatMap { source in
      (source.changedDeclarations + source.additions.filter(\.isStoredProperty)).filter { changed in
        // Each chapter's initializer takes different parameters.
        let counterparts = later.filter { $0.name == changed.name && $0.owner == changed.owner }
        return !counterparts.isEmpty && !counterparts.contains { $0.code == changed.code }
      }.map { ($0.title, source.position(of: $0)) }
    }
  }

  private func reason(for key: String) -> UnusedFunction.Reason {
    if let later = functions.first(where: { $0.key == key }) { return .replaced(by: later.step) }
    for (name, file) in solutionSources {
      guard let function = file.declarations.first(where: { $0.key == key }) else { continue }
      let step = chapter.steps.first { step in
        name == "State.swift" && step.functions.contains { function.function?.matches($0) == true }
      }
      return step.map { .replaced(by: $0.id) } ?? .provided(in: name)
    }
    return .absent
  }
}
