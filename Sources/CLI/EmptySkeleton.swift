internal import Grading
internal import SwiftSource

/// Cuts a reference down to what others call: for those who design the state themselves.
///
/// It reads lines, since a reference is formatted: a member of a type stands behind two spaces.
struct EmptySkeleton {
  /// The chapters in which there is a state to design.
  static let chapters: Set = [3, 4, 7]

  /// What stands above a file's first type.
  private let preface: [String]
  /// Of each function, by all that stands before its body: the `todo` of the step that writes it.
  private var todos: [String: String] = [:]
  /// The `todo` for a property: of the first step, or, for the stream of commits, of 4.7.
  private let firstTodo, streamTodo: String

  /// - Parameter solutions: the chapter's, and that of each chapter that it continues.
  init(of chapter: Chapter, _ solutions: [MarkedSource]) {
    let title = chapter.folder.dropFirst(3)
    preface = [
      "/// Chapter \(chapter.number), in your own design. Here is what others call, and no more:",
      "/// `Sources/Contracts/\(title)Chapter.swift` says what they expect of it.",
    ]
    let regions = solutions.first?.regions ?? []
    firstTodo = regions.first?.todo ?? ""
    streamTodo = regions.first { $0.step == "4.7" }?.todo ?? firstTodo
    for solution in solutions {
      for region in solution.regions {
        let lines = solution.lines[..<region.begin]
        guard let start = lines.lastIndex(where: Self.isMember) else { continue }
        // Where a chapter writes a function anew, its own step counts.
        let head = Self.joined(lines[start...])
        todos[head] = todos[head] ?? region.todo
      }
    }
  }

  /// The file with its public members alone, and nothing in their bodies.
  func make(from reference: [String]) -> String {
    var kept: [String] = []
    var comments: [String] = []
    var isInType = false
    var lines = reference[...]
    while let line = lines.popFirst() {
      if line.hasPrefix("///") { continue }
      if !line.hasPrefix(" "), !line.isEmpty || !isInType {
        isInType = line.hasSuffix("{")
        let isFirst = isInType && !kept.contains { $0.hasSuffix("{") }
        kept += (isFirst ? preface : []) + [line]
      } else if line.hasPrefix("  ///") {
        comments.append(line)
      } else if !Self.isMember(line) {
        comments = []
      } else {
        var member = [line]
        while !Self.isBalanced(member), let next = lines.popFirst() { member.append(next) }
        if line.hasPrefix("  public ") {
          if kept.last?.hasSuffix("{") == false { kept.append("") }
          // That of a stored property is about the reference's design.
          kept += (member.count > 1 ? comments : []) + emptied(member)
        }
        comments = []
      }
    }
    return kept.joined(separator: "\n")
  }

  /// A member without its body.
  private func emptied(_ member: [String]) -> [String] {
    guard let open = member.firstIndex(where: { $0.contains("{") }) else {
      // A stored property. One that has a value already may stay.
      guard let line = member.first, line.contains(": ") else { return member }
      return [line.replacing(" let ", with: " var ") + " {", streamTodo, "  }"]
    }
    let line = member[open].prefix { $0 != "{" } + "{"
    let head = member[..<open] + [String(line)]
    guard !member[0].hasPrefix("  public init(") else { return head.dropLast() + [line + "}"] }
    return head + [todos[Self.joined(head)] ?? firstTodo, "  }"]
  }

  private static func isMember(_ line: String) -> Bool {
    line.hasPrefix("  ") && line.dropFirst(2).first?.isLetter == true
  }

  /// Whether every bracket is closed.
  private static func isBalanced(_ lines: [String]) -> Bool {
    lines.joined().reduce(0) { depth, letter in
      "([{".contains(letter) ? depth + 1 : ")]}".contains(letter) ? depth - 1 : depth
    } == 0
  }

  private static func joined(_ lines: some Sequence<String>) -> String {
    lines.joined(separator: " ").split(separator: " ").joined(separator: " ")
  }
}
