import Foundation
public import Testing

extension Trait where Self == ConditionTrait {
  /// Skips a test once a learner has started editing files in `Chapters`, unless `CI` is set.
  public static var requiresUntouchedChapters: Self {
    .enabled(
      if: ProcessInfo.processInfo.environment["CI"] != nil || areChaptersUntouched,
      "At least one step in Chapters/ is already implemented. Set CI=1 to run this test anyway.")
  }
}

/// Whether every skeleton still has a `todo` for each marked region of its solution.
///
/// Git can't answer this, because learners commit their work.
private let areChaptersUntouched: Bool = {
  let root = URL(fileURLWithPath: #filePath)
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
  func count(_ marker: String, in path: String) -> Int {
    let text = try? String(contentsOf: root.appendingPathComponent(path), encoding: .utf8)
    return (text ?? "").components(separatedBy: marker).count - 1
  }
  let folders = try? FileManager.default.contentsOfDirectory(
    atPath: root.appendingPathComponent("Chapters").path)
  return (folders ?? []).allSatisfy { folder in
    let solution = "Solutions/\(folder)/State.swift"
    // A region that specifies its own skeleton code gets no `todo`.
    let regions = count("// BEGIN ", in: solution) - count(", skeleton: ", in: solution)
    return count("todo(\"", in: "Chapters/\(folder)/State.swift") >= regions
  }
}()
