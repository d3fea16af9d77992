package import Foundation
internal import Platform
package import SwiftSource

extension Chapter {
  /// Reads the reference solution from the workbook at `root`.
  package func solution(in root: URL) throws -> ReferenceSolution {
    try solution { try String(contentsOf: root.appendingPathComponent($0), encoding: .utf8) }
  }

  /// Reads the reference solution, given a function that returns the text at a path.
  package func solution(reading read: (String) throws -> String) throws -> ReferenceSolution {
    let (text, steps) = (try read(solutionPath), try read(stepsPath))
    do { return try ReferenceSolution(text, steps: steps) } catch {
      throw WorkbookError("\(stepsPath), \(error)")
    }
  }
}
