internal import Platform

/// Results name a file by its usual path, such as `Chapters/03-Elections/State.swift`. With `--of`,
/// that would open the mentor's file instead of the learner's.
extension TextStyle {
  /// Returns the path at which the reader can open a file or a chapter's folder.
  package func path(_ usualPath: String) -> String {
    if let path = actualPaths[usualPath] { return path }
    let parts: [Substring] = usualPath.split(separator: "/", maxSplits: 2)
    guard parts.count == 3, let folder = actualPaths["\(parts[0])/\(parts[1])"] else {
      return usualPath
    }
    return "\(folder)/\(parts[2])"
  }

  package func location(_ position: SourcePosition) -> String {
    "\(path(position.file)):\(position.line)"
  }

  /// Returns a position without its folders, unless the reader needs them to find the file.
  package func shortLocation(_ position: SourcePosition) -> String {
    guard path(position.file) == position.file else { return location(position) }
    return "\(position.file.fileName):\(position.line)"
  }
}
