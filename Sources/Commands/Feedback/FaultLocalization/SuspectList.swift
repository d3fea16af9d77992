internal import Grading
internal import SwiftSource

/// Chooses the few places to name, once a failure has been traced to some of a step's functions.
///
/// Replacing a function also bypasses the learner's helpers and properties that it uses, so the bug
/// may be in one of those helpers, or in the code that sets one of those properties. The evidence
/// can't tell a function from its helpers, so they're one place.
struct SuspectList {
  typealias Member = SolutionComparison.Member

  private static let usualCount: Int = 3
  private static let maxCount: Int = 5
  /// A place with this score is worth naming even if the list is longer than usual.
  private static let strongScore: Int = 7

  let comparison: SolutionComparison
  /// The calls that the failing check made, if they're known.
  let trace: CallTrace?

  /// Returns the places for some blamed functions, which are in order of likelihood.
  ///
  /// - Parameters:
  ///   - areConfirmed: Whether replacing each of the functions cures the failure.
  ///   - caller: The function that the failing check called.
  func suspects(blaming blamed: [Member], areConfirmed: Bool, calledByCheck caller: Member? = nil)
    -> [Suspect]
  {
    guard let first = blamed.first else { return [] }
    var scored: [(member: Member, score: Int, relation: Suspect.Relation?)] = []
    for (rank, root) in blamed.prefix(Self.usualCount).enumerated() {
      scored.append((root, areConfirmed ? Self.strongScore : 4 - rank, nil))
      for property in addedProperties(usedBy: [root] + helpers(of: root)) {
        let writers = writers(of: property)
        let score: Int = Self.strongScore + 1 - writers.count - 2 * rank
        scored += writers.map { ($0, score, .sets(property: property.declaration.name)) }
        if writers.isEmpty, let origin = origin(of: property) { scored.append((origin, 1, nil)) }
      }
    }
    var places: [Suspect] = []
    for (member, score, relation) in [(first, Int.max, nil)] + scored.sorted(by: { $0.1 > $1.1 }) {
      let listed: [String] = places.flatMap(\.withHelpers).map(\.key)
      let limit: Int = score >= Self.strongScore ? Self.maxCount : Self.usualCount
      guard places.count < limit, !listed.contains(member.key) else { continue }
      var place: Suspect = member.suspect
      place.relation = relation
      if relation == nil {
        place.helpers = helpers(of: member).map(\.suspect).filter { !listed.contains($0.key) }
      }
      places.append(place)
    }
    let isCertain: Bool = areConfirmed && !places.includesWriter
    if let caller, !isCertain, places.count < Self.maxCount, mayShareState(caller, with: first),
      !places.flatMap(\.withHelpers).contains(where: { $0.key == caller.key })
    {
      places.append(caller.suspect)
    }
    return places
  }

  /// Returns whether a function is still suspect when the evidence favors one that it calls.
  ///
  /// The functions of one step often share state that the learner has added. In that case, even a
  /// caller that's the same as the solution's may be wrong, because it ignores that state.
  private func mayShareState(_ caller: Member, with callee: Member) -> Bool {
    let hasOwnState: Bool = !addedProperties(usedBy: [callee] + helpers(of: callee)).isEmpty
    return (caller.isChanged || hasOwnState) && caller.uses(callee) && mayHaveRun(caller)
      && comparison.ownership(of: caller).contributors
        == comparison.ownership(of: callee).contributors
  }

  /// Returns the learner's own functions and computed properties that a function ran.
  func helpers(of root: Member) -> [Member] {
    comparison.dependencies(of: [root]) { $0.isAdded && mayHaveRun($0) }
      .filter { !$0.declaration.isStoredProperty && $0.declaration.keyword != "case" }
  }

  private func mayHaveRun(_ member: Member) -> Bool { trace?.mayHaveRun(member.key) ?? true }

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
        && $0.isChanged && !meansNamesake($0, of: property)
    }
  }

  /// Returns whether a function must mean another type's property of the same name, because neither
  /// it nor anything that it uses mentions this property's type.
  private func meansNamesake(_ user: Member, of property: Member) -> Bool {
    let owner: String? = property.declaration.owner
    let hasNamesake: Bool = comparison.members.contains {
      $0.declaration.name == property.declaration.name && $0.declaration.owner != owner
    }
    guard hasNamesake, user.declaration.owner != owner, let type = owner?.split(separator: ".").last
    else { return false }
    let used: [Member] = [user] + comparison.members.filter(user.uses)
    return !used.contains { $0.declaration.code.contains(String(type)) }
  }
}

extension [Suspect] {
  /// Whether any of these is suspected for setting a property that the learner has added.
  var includesWriter: Bool {
    contains { if case .sets = $0.relation { true } else { false } }
  }
}
