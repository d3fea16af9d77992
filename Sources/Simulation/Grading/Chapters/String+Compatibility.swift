extension String {
  /// Whether this is the path of a provided file that only keeps earlier releases working.
  package var isCompatibilityFile: Bool {
    ["Compatibility.swift", "StoreCompatibility.swift"].contains(split(separator: "/").last)
  }
}

extension Dictionary where Key == String {
  /// Of a chapter's files, keyed by path, those whose declarations count as the learner's.
  ///
  /// A compatibility file repeats the names of their functions, but does nothing for current code.
  package var learnerFiles: Self { filter { !$0.key.isCompatibilityFile } }
}
