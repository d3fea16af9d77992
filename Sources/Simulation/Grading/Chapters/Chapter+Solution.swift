package import Foundation
internal import Platform
package import SwiftSource

extension Chapter {
  package func solution(in root: URL) throws -> ReferenceSolution {
    try solution { try String(contentsOf: root.appendingPathComponent($0), encoding: .utf8) }
  }

  package func solution(reading read: (String) throws -> String) throws -> ReferenceSolution {
    let (text, steps) = (try read(solutionPath), try read(stepsPath))
    do { return try ReferenceSolution(text, steps: steps) } catch {
      throw WorkbookError("\(stepsPath), \(error)")
    }
  }
}
