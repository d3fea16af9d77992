internal import Grading
internal import SwiftSource

/// Chooses the few places to name, once a failure has been traced to some of a step's functions.
///
/// Replacing a function also bypasses the learner's helpers and properties that it uses, so the bug
/// may be in one of those helpers, or in the code that sets one of those properties.
struct SuspectList {
  typealias Member = SolutionComparison.Member

  private static let usualCount: Int = 3
  private static let maxCount: Int = 5
  /// A place with this score is worth naming even if the list is longer than usual.
  private static let strongScore: Int = 7

  let comparison: SolutionComparison
  let step: Step
  /// The calls that the failing check made, if they're known.
  let trace: CallTrace?

  /// Returns the suspects for some blamed functions, which are in order of likelihood.
  ///
  /// - Parameter areConfirmed: Whether replacing each of the functions cures the failure.
  func suspects(blaming blamed: [Member], areConfirmed: Bool) -> [Suspect] {
    guard let first = blamed.first else { return [] }
    var scores: [String: Int] = [:]
    var places: [Suspect] = []
    func add(_ member: Member, score: Int, relation: String? = nil) {
      if scores[member.key] == nil, member.key != first.key {
        places.append(member.suspect)
        places[places.count - 1].relation = relation
      }
      scores[member.key] = max(scores[member.key] ?? 0, score)
    }
    let earlierCode = earlierCode(except: first)
    for (rank, root) in blamed.prefix(Self.usualCount).enumerated() {
      add(root, score: areConfirmed ? Self.strongScore : 4 - rank)
      let helpers = helpers(of: root)
      for helper in helpers {
        let score = score(of: helper, under: root) + (earlierCode.contains(helper.key) ? 0 : 3)
        add(
          helper, score: helper.isPlainAccessor ? 0 : score - 2 * rank,
          relation: rank == 0 ? "which it uses" : "which \(root.suspect.name) uses")
      }
      for property in addedProperties(usedBy: [root] + helpers) {
        let writers = writers(of: property)
        for writer in writers where !helpers.contains(where: { $0.key == writer.key }) {
          add(
            writer, score: Self.strongScore + 1 - writers.count - 2 * rank,
            relation: "which sets \(property.declaration.name)")
        }
        if writers.isEmpty, let origin = origin(of: property) { add(origin, score: 1) }
      }
    }
    places.sort { scores[$0.key, default: 0] > scores[$1.key, default: 0] }
    let strongCount = places.count { scores[$0.key, default: 0] >= Self.strongScore }
    let count = min(max(Self.usualCount - 1, strongCount), Self.maxCount - 1)
    return [first.suspect] + places.prefix(count)
  }

  /// Returns the learner's own functions and computed properties that a function ran.
  func helpers(of root: Member) -> [Member] {
    comparison.dependencies(of: [root]) { $0.isAdded && mayHaveRun($0) }
      .filter { !$0.declaration.isStoredProperty }
  }

  private func mayHaveRun(_ member: Member) -> Bool { trace?.mayHaveRun(member.key) ?? true }

  /// Favors a helper that ran in the root's last call, and especially one that only this run
  /// needed.
  private func score(of helper: Member, under root: Member) -> Int {
    guard let trace, let calls = trace[helper.key], let rootCalls = trace[root.key] else {
      return 2
    }
    let serverCreation = trace[comparison.members.first(where: \.isStateInitializer)?.key ?? ""]
    let isNewInThisRun =
      serverCreation.map { $0.first < $0.last && calls.first > $0.last } ?? false
    return (calls.last > rootCalls.last ? 4 : 1) + (isNewInThisRun ? 2 : 0)
  }

  /// The keys of the code that earlier steps use, which has passed their checks.
  private func earlierCode(except blamed: Member) -> Set<String> {
    let steps = comparison.submission.chapter.steps.filter { $0.id < step.id }
    let inherited = comparison.members.filter { member in
      !member.isAdded && member.suspect.position.file != comparison.submission.chapter.statePath
    }
    let roots = (comparison.members(implementing: steps) + inherited).filter {
      $0.key != blamed.key
    }
    return Set(comparison.dependencies(of: roots, where: \.isAdded).map(\.key))
  }

  private func addedProperties(usedBy users: [Member]) -> [Member] {
    comparison.members.filter { property in
      property.isAdded && property.declaration.isStoredProperty
        && users.contains { $0.uses(property) }
    }
  }

  /// Returns the code that gives a property its first value.
  private func origin(of property: Member) -> Member? {
    if property.declaration.code.contains("=") { return property }
    return comparison.members.first {
      $0.declaration.keyword == "init" && $0.declaration.owner == property.declaration.owner
    }
  }

  /// Returns the code that changes a property after it has been initialized.
  private func writers(of property: Member) -> [Member] {
    comparison.members.filter {
      $0.uses(property) && $0.names.writtenNames.contains(property.declaration.name)
        && mayHaveRun($0) && !["init", "report"].contains($0.declaration.name)
    }
  }
}

extension SolutionComparison.Member {
  /// Whether this is a computed property with no arithmetic or ordering to get wrong.
  fileprivate var isPlainAccessor: Bool {
    !declaration.isFunction
      && !declaration.code.contains { $0.count == 1 && "+-*/<>[".contains($0) }
  }

  fileprivate var isStateInitializer: Bool {
    declaration.keyword == "init" && declaration.owner == "State"
  }
}
