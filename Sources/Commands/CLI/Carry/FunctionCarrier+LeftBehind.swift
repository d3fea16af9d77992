internal import Curriculum
internal import Feedback
internal import Grading
internal import Platform
internal import SwiftSource

/// The learner's code that the later chapter doesn't get, where that matters to them.
extension FunctionCarrier {
  /// A function that the later chapter has the learner extend, starting from an earlier version.
  struct ExtendedFunction {
    /// The later chapter's step.
    let step: String
    let name: String
    /// The declarations that the learner's earlier version needs, and the later chapter lacks.
    let helpers: [(name: String, position: SourcePosition)]
  }

  /// Returns the functions that weren't carried, apart from those that the learner doesn't need.
  func findMissedFunctions() -> [Function] {
    let others: [Declaration] = files.values.flatMap { SourceFile($0).declarations }
    return functions.filter { function in
      switch function.skipReason {
      case nil, .alreadyAdapted, .requiresAdapting: return false
      case .unimplemented, .missing:
        guard Curriculum.step("\(function.step)")?.step.isOptional == false else { return false }
        guard function.skipReason == .missing,
          let target = others.first(where: { $0.key == function.key }), !target.has("public")
        else { return true }
        // A design of the learner's own may do without the function.
        return (others + (solutionSources["State.swift"]?.declarations ?? [])).contains {
          !$0.isType && $0.key != target.key && target.isMentioned(in: $0.code)
        }
      default: return true
      }
    }
  }

  /// Returns the unwritten functions whose earlier versions use helpers that weren't carried.
  func extendedFunctions(in result: Submission, solution: ReferenceSolution) -> [ExtendedFunction] {
    guard adaptedStep == nil else { return [] }
    let later: [String: SourceFile] = result.sourceFiles
    let keys: Set<String> = Set(later.values.flatMap(\.declarations).map(\.key))
    return solution.regions.compactMap { region in
      guard let number = region.starter.flatMap({ StepID($0.step) })?.chapter,
        let source = sources[number], let function = try? source.function(region.declaration.key),
        solution.implementations(of: region, in: later).compactMap(\.declaration.function)
          .contains(where: { region.state(of: $0) != .written })
      else { return nil }
      let helpers: [Helper] = search(from: source).dependencies(of: function).dropFirst().filter {
        $0.declaration.keyword != "extension" && !keys.contains($0.declaration.key)
      }
      guard !helpers.isEmpty else { return nil }
      return ExtendedFunction(
        step: region.step, name: function.name,
        helpers: helpers.map { ($0.declaration.title, $0.source.position(of: $0.declaration)) })
    }
  }

  /// The learner's changes to properties and provided code, which the later chapter doesn't have.
  ///
  /// If they've edited the later chapter's version too, it's taken to be the way they want it.
  func changesLeftBehind(in result: Submission, solution: ReferenceSolution) -> [(
    name: String, position: SourcePosition
  )] {
    let later: [Declaration] = result.sourceFiles.values.flatMap(\.declarations)
    let starters: [SourceFile] = solutionSources.values + [SourceFile(solution.skeleton)]
    let provided: Set<[String]> = Set(starters.flatMap(\.declarations).map(\.code))
    let chapters: [Int] = functions.filter { $0.skipReason != .unimplemented }.map(\.step.chapter)
    return chapters.unique.sorted().compactMap { sources[$0] }.flatMap { source in
      let properties: [Declaration] = source.additions.filter(\.isStoredProperty)
      return (source.changedDeclarations + properties).filter { changed in
        // Each chapter's initializer takes different parameters.
        let counterparts = later.filter { $0.name == changed.name && $0.owner == changed.owner }
        return !counterparts.isEmpty
          && counterparts.allSatisfy { provided.contains($0.code) && changed.addsBehavior(to: $0) }
      }.map { ($0.title, source.position(of: $0)) }
    }
  }
}

extension Declaration {
  /// Returns whether this has other code than another version, or for a stored property, an
  /// observer or an initial value that the other lacks.
  fileprivate func addsBehavior(to other: Declaration) -> Bool {
    guard isStoredProperty, other.isStoredProperty else { return code != other.code }
    func value(_ property: Declaration) -> [String] {
      let words: ArraySlice<String> = property.header.drop { $0 != "=" }.dropFirst()
      // `Role.follower` and `.follower` are the same value.
      return words == ["nil"] ? [] : Array(words.contains(".") ? words.drop { $0 != "." } : words)
    }
    let observers: [String] = Array(code.dropFirst(header.count))
    return !observers.isEmpty && observers != Array(other.code.dropFirst(other.header.count))
      || !value(self).isEmpty && value(self) != value(other)
  }
}
