internal import Platform
internal import SwiftSource

extension MergeBases {
  /// Returns the skeleton of a solution from before `Steps.md`, or nil if its markers don't match.
  ///
  /// Each step's body was between `// BEGIN 1.1 Title` and `// END 1.1`. The second marker could
  /// specify a placeholder, as in `// END 10.11, skeleton: false`.
  static func skeleton(ofMarked solution: String) -> String? {
    var result: [String] = []
    var lines = SourceFile(solution).lines[...]
    func isMarker(_ line: String) -> Bool {
      line.trimmed.hasPrefix("// BEGIN ") || line.trimmed.hasPrefix("// END ")
    }
    while let begin = lines.firstIndex(where: isMarker) {
      guard let end = lines[(begin + 1)...].firstIndex(where: isMarker) else { return nil }
      let heading = lines[begin].trimmed.trimmingPrefix("// BEGIN ")
      let parts = lines[end].trimmed.split(separator: ", skeleton: ")
      guard parts[0] == "// END \(heading.prefix { $0 != " " })" else { return nil }
      let code = parts.count > 1 ? "\(parts[1])  // TODO: \(heading)" : "todo(\"\(heading)\")"
      result += lines[..<begin]
      result.append(lines[begin].prefix(while: \.isWhitespace) + code)
      lines = lines[(end + 1)...]
    }
    return (result + lines).joined(separator: "\n")
  }
}
