internal import Grading

/// The generated mutants that are expected to pass, each with an explanation.
struct EquivalentMutants: Sendable {
  static let path = "Tests/Mutants/equivalent.md"

  private(set) var reasons: [String: String] = [:]
  private(set) var errors: [CatalogError] = []

  /// Parses lines such as "- `4.5-off-by-one-1f3a`: reason", ignoring any other text.
  init(_ text: String) {
    for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated()
    where line.hasPrefix("- ") {
      let position = SourcePosition(file: Self.path, line: index + 1)
      guard let match = line.wholeMatch(of: /- `([^`]+)`: (\S.*)/) else {
        errors.append(position.error("expected '- `ID`: reason' on one line"))
        continue
      }
      if reasons.updateValue(String(match.2), forKey: String(match.1)) != nil {
        errors.append(position.error("\(match.1) is listed twice"))
      }
    }
  }

  /// Returns the listed IDs in these chapters that no operator generates anymore.
  func staleIDs(mutants: [GeneratedMutant], chapters: [Chapter]) -> [String] {
    let generatedIDs = Set(mutants.map(\.id))
    return reasons.keys.sorted().filter { id in
      !generatedIDs.contains(id)
        && (chapters.contains { id.hasPrefix("\($0.number).") } || id.first?.isNumber != true)
    }
  }
}
