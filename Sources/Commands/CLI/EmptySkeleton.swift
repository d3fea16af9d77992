internal import Grading
internal import SwiftSource

/// Strips a solution down to its public interface, so that learners can design their own state.
///
/// It works line by line, relying on the formatter to indent a type's members by two spaces.
struct EmptySkeleton {
  /// The chapters in which learners can design the state themselves.
  static let chapters: Set = [3, 4, 7]

  /// The doc comment for a file's first type.
  private let preface: [String]
  /// The TODO comments and `todo` for each function, keyed by its signature.
  private var todos: [String: [String]] = [:]
  /// The fallback `todo` (from the first step) and the commit stream's `todo` (from step 4.7).
  private let firstTodo, streamTodo: String

  /// - Parameter solutions: The chapter's solution, followed by its predecessors' solutions.
  init(chapter: Chapter, _ solutions: [ReferenceSolution]) {
    let title = chapter.folder.dropFirst(3)
    preface = [
      "/// Chapter \(chapter.number), with your own design. Only the public interface is declared "
        + "here.",
      "/// See `Sources/Contracts/\(title)Contract.swift` for its requirements.",
    ]
    let regions = solutions.first?.regions ?? []
    firstTodo = regions.first?.todo ?? ""
    streamTodo = regions.first { $0.step == "4.7" }?.todo ?? firstTodo
    for solution in solutions {
      for region in solution.regions {
        let lines = solution.lines[..<region.body.lowerBound]
        guard let start = lines.lastIndex(where: Self.isMember) else { continue }
        // If a chapter reimplements an inherited function, its own step takes precedence.
        let signature = Self.joined(lines[start...])
        todos[signature] = todos[signature] ?? region.skeleton
      }
    }
  }

  /// Returns the file reduced to its public members, with their bodies removed.
  func make(from reference: [String]) -> String {
    var output: [String] = []
    var comments: [String] = []
    var isInType = false
    var lines = reference[...]
    while let line = lines.popFirst() {
      if line.hasPrefix("///") { continue }
      if !line.hasPrefix(" "), !line.isEmpty || !isInType {
        isInType = line.hasSuffix("{")
        let isFirst = isInType && !output.contains { $0.hasSuffix("{") }
        output += (isFirst ? preface : []) + [line]
      } else if line.hasPrefix("  ///") {
        comments.append(line)
      } else if !Self.isMember(line) {
        comments = []
      } else {
        var member = [line]
        while !Self.isBalanced(member), let next = lines.popFirst() { member.append(next) }
        if line.hasPrefix("  public ") {
          if output.last?.hasSuffix("{") == false { output.append("") }
          // A stored property's comment describes the solution's design, so drop it.
          output += (member.count > 1 ? comments : []) + removingBody(member)
        }
        comments = []
      }
    }
    return output.joined(separator: "\n")
  }

  /// Returns a member without its implementation.
  private func removingBody(_ member: [String]) -> [String] {
    guard let open = member.firstIndex(where: { $0.contains("{") }) else {
      // A stored property becomes a computed property, unless it has an initial value.
      guard let line = member.first, line.contains(": ") else { return member }
      return [line.replacing(" let ", with: " var ") + " {", streamTodo, "  }"]
    }
    let line = member[open].prefix { $0 != "{" } + "{"
    let signature = member[..<open] + [String(line)]
    guard !member[0].hasPrefix("  public init(") else { return signature.dropLast() + [line + "}"] }
    return signature + (todos[Self.joined(signature)] ?? [firstTodo]) + ["  }"]
  }

  private static func isMember(_ line: String) -> Bool {
    line.hasPrefix("  ") && line.dropFirst(2).first?.isLetter == true
  }

  /// Returns whether every bracket is closed.
  private static func isBalanced(_ lines: [String]) -> Bool {
    let text = lines.joined()
    return text.count { "([{".contains($0) } == text.count { ")]}".contains($0) }
  }

  private static func joined(_ lines: some Sequence<String>) -> String {
    lines.joined(separator: " ").split(separator: " ").joined(separator: " ")
  }
}
