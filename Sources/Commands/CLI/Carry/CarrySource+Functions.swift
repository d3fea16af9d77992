internal import Feedback
internal import Grading
internal import SwiftSource

/// What `carry` needs to know in order to move a function.
extension CarrySource {
  /// Returns the learner's version of a function.
  func function(_ key: String) throws(FunctionCarrier.SkipReason) -> Declaration {
    let candidates = skeleton.first { $0.key == key }.map(declarations.matching) ?? []
    guard let found = candidates.first else { throw .missing }
    guard candidates.count == 1, found.isMovable, file.lineWithMisplacedBrace(in: found) == nil
    else {
      throw .unclear(found.title, at: position(of: found))
    }
    switch state(of: found) {
    case .written: return found
    case .callsTodo where step(forKey: key).map(finishedSteps.contains) == true: return found
    default: throw .unimplemented
    }
  }

  private func state(of declaration: Declaration) -> ImplementationState {
    guard let function = declaration.function else { return declaration.state }
    let original: SourceFile.Function? = skeleton.matching(declaration).first?.function
    return ImplementationState(
      of: function, isPlaceholder: original?.tokens.code == function.tokens.code)
  }

  /// Returns the stored property that the learner added at a position.
  func property(at position: SourcePosition) -> Declaration? {
    additions.first { $0.isStoredProperty && self.position(of: $0) == position }
  }

  /// Returns whether a type's stored properties and nested types still match the skeleton exactly.
  func keepsLayout(of type: String) -> Bool {
    let skeletonMembers = skeleton.filter { $0.owner == type && !$0.isFunction }
    return !additions.contains { $0.owner == type && !$0.isMovable && !$0.isFunction }
      && skeletonMembers.allSatisfy { member in
        declarations.contains { $0.key == member.key && $0.code == member.code }
      }
  }

  /// Returns a step function's name, with its first parameter's type if the step overloads it.
  func name(forKey key: String) -> String {
    guard let function = skeleton.first(where: { $0.key == key }) else { return key }
    let overloads = skeleton.filter { $0.name == function.name }
    guard overloads.count(where: { step(forKey: $0.key) == step(forKey: key) }) > 1,
      let type = key.firstMatch(of: /: ([^,)]+)/)?.1
    else { return function.name }
    return "\(function.name)(\(type))"
  }
}
