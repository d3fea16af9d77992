internal import Platform

extension [String] {
  /// The names in backticks, as a list in a sentence. A long list is cut short.
  package var codeList: String {
    let names = unique.map { "`\($0)`" }
    let shown = names.count > 5 ? names.prefix(4) + ["\(names.count - 4) more"] : names
    return shown.joined(conjunction: "and")
  }
}
