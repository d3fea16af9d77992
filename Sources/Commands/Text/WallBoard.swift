internal import Foundation
internal import Lab

/// A line for each learner, and a mark for each step: what a whole room may see.
struct WallBoard {
  let learners: [Learner]
  let chapters: [Chapter]
  let style: Style

  private static let legend = "✓ passes  ✗ not yet  ○ not written  ? no build"

  var lines: [String] {
    let names: [String] = Self.short(learners.map(\.name))
    let rest: Int = style.width - chapters.map { width(of: $0) + 1 }.reduce(1, +)
    let room: Int = min(names.map(\.count).max() ?? 0, max(4, rest))
    var lines: [String] = [style.quiet(row("", chapters.map(\.title), room))]
    for (name, learner) in zip(names, learners) {
      let cells: [String] = chapters.map { marks(of: learner, in: $0) }
      lines.append(row(style.strong(String(name.prefix(room))), cells, room))
    }
    return lines + [style.quiet(Self.legend)]
  }

  private func width(of chapter: Chapter) -> Int { max(chapter.steps.count, chapter.title.count) }

  /// - Parameter room: how wide the column of names is.
  private func row(_ name: String, _ cells: [String], _ room: Int) -> String {
    let columns: [String] = zip(cells, chapters).map { $0.padded(to: width(of: $1)) }
    return name.padded(to: room + 2) + columns.joined(separator: " ")
  }

  private func marks(of learner: Learner, in chapter: Chapter) -> String {
    let result = learner.results.first { $0.chapter == chapter }?.result
    return chapter.steps.map { step in
      switch result {
      case .graded(let verdicts): mark(verdicts.first { $0.step == step }?.status)
      case .problem: "?"
      case nil: mark(nil)
      }
    }.joined()
  }

  private func mark(_ status: Verdict.Status?) -> String {
    switch status {
    case .passed: style.good("✓")
    case .todo: style.quiet("○")
    case .failed, .crashed, .timeout: style.bad("✗")
    case nil: style.quiet("·")
    }
  }

  /// The parts of the paths in which the learners differ: "ada" of "../ada/raft-workbook".
  static func short(_ names: [String]) -> [String] {
    var paths: [ArraySlice<String>] = names.map {
      URL(fileURLWithPath: $0).standardizedFileURL.pathComponents[...]
    }
    func isCommon(_ part: (ArraySlice<String>) -> String?) -> Bool {
      paths.allSatisfy { $0.count > 1 } && Set(paths.map(part)).count == 1
    }
    while isCommon(\.first) { paths = paths.map { $0.dropFirst() } }
    while isCommon(\.last) { paths = paths.map { $0.dropLast() } }
    return paths.map { $0.joined(separator: "/") }
  }
}
