internal import Platform

/// The rules that a step's checks declare.
package struct StepRules: Sendable {
  private let listed: [Rule]

  package init(_ checks: [Check]) { listed = checks.flatMap(\.rules).unique }

  /// The IDs, in the order in which they're first checked.
  package var ids: [String] { listed.map(\.id).unique }

  /// Returns each rule's ID and statement, followed by its checks' details.
  package func lines(style: TextStyle) -> [String] {
    ids.flatMap { id in Self.lines(for: listed.filter { $0.id == id }, style: style) }
  }

  /// - Parameter forms: One rule, once for each of its details.
  package static func lines(for forms: [Rule], style: TextStyle) -> [String] {
    guard let rule = forms.first else { return [] }
    return ["  - \(rule.id)"] + style.wrapped("\(rule.statement) (\(rule.section))", indent: 4)
      + forms.compactMap(\.detail).unique.flatMap { style.wrapped($0, indent: 6, hanging: 8) }
  }
}
