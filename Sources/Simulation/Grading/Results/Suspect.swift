package import SwiftSource

/// A function or property that may contain the bug behind a failure.
package struct Suspect: Hashable, Codable, Sendable {
  /// How a suspect is connected to the first one.
  package enum Relation: Hashable, Codable, Sendable {
    /// It changes a property that the learner added, and that the first suspect uses.
    case sets(property: String)
  }

  /// The declaration's key, which identifies it even if its lines move.
  package let key: String
  /// The name to show, which has parameter types only if they tell overloads apart.
  package let name: String
  package var position: SourcePosition
  package var relation: Relation?
  /// The learner's own functions that this one ran, which the evidence can't tell apart from it.
  package var helpers: [Suspect] = []

  package var withHelpers: [Suspect] { [self] + helpers }

  /// - Parameter all: Every declaration in the chapter.
  package init(_ declaration: Declaration, path: String, among all: [Declaration]) {
    let isOverloaded = all.contains {
      $0.owner == declaration.owner && $0.title == declaration.title && $0.key != declaration.key
    }
    let owner = declaration.owner.flatMap { $0 == "State" ? nil : $0 + "." } ?? ""
    key = declaration.key
    name = owner + ((isOverloaded ? declaration.function?.signature : nil) ?? declaration.title)
    position = SourcePosition(file: path, line: declaration.line)
  }
}

/// Where the bug behind a failure is thought to be, and why.
package struct FaultLocation: Hashable, Codable, Sendable {
  package enum Evidence: String, Codable, Sendable {
    /// Nothing has confirmed the suspects.
    case guess
    /// The code crashed or hung in the first suspect, which other code may have caused.
    case crashSite
    /// The first suspect has a forbidden call, or a crash or hang that it's confirmed to cause.
    case line
    /// The failure goes away with the solution's version of the first suspect and its helpers.
    case comparison
  }

  /// The suspects, most likely first.
  package var suspects: [Suspect]
  package var evidence: Evidence
  /// The index of the check that failed, or nil if it isn't worth running again.
  package var check: Int?
  /// Whether the watchdog had to stop the check, so that each rerun that fails takes seconds.
  package var isSlowToRerun: Bool = false
  /// The keys of the declarations that the failing check is known to use, once it's been examined.
  package var reached: Set<String> = []
  /// The key of the function that's confirmed as the cause: the first suspect, or its caller.
  package var cure: String?
  /// The step that owns the first suspect, if that seems to be another step, of any chapter.
  package var owner: Step?
  /// The calls in progress, outermost first, if a limit stopped the code at an arbitrary point.
  ///
  /// Each has the line that it was running.
  package var stack: [Suspect] = []

  package var isConfirmed: Bool { evidence == .line || evidence == .comparison }
}
