extension String {
  /// Whether this is the path of a provided file that only keeps earlier releases working.
  package var isCompatibilityFile: Bool {
    ["Compatibility.swift", "StoreCompatibility.swift"].contains(split(separator: "/").last)
  }
}
