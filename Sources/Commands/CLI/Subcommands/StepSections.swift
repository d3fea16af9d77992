internal import Foundation
internal import Grading

/// A Markdown page whose `##` headings name steps, such as a chapter's hints.
struct StepSections {
  private var parts: [StepID: [[String]]] = [:]

  init(_ markdown: String) {
    var step: StepID?
    var isInFence: Bool = false
    for line in markdown.components(separatedBy: "\n") {
      if line.hasPrefix("```") { isInFence.toggle() }
      let startsSection: Bool = !isInFence && line.hasPrefix("## ")
      if startsSection { step = StepID(prefixOf: line.dropFirst(3)) }
      guard let step else { continue }
      if startsSection || (!isInFence && line.hasPrefix("### ")) {
        parts[step, default: []].append([])
      } else if let last = parts[step]?.indices.last {
        parts[step]?[last].append(line)
      }
    }
  }

  /// The lines under a step's heading, followed by the lines under each of its `###` headings.
  subscript(step: Step) -> [[String]] { parts[step.id] ?? [] }
}
