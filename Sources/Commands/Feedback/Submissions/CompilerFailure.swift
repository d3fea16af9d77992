internal import Grading
internal import Platform
internal import SwiftSource

/// The compiler failed, but not because of an error in a submission.
package struct CompilerFailure: Error, CustomStringConvertible {
  enum Kind {
    /// It can't compile anything against the workbook's modules.
    case cannotRun
    /// It works, but it rejected the submission without saying where, as it does when it crashes.
    case gaveNoPosition
  }

  private static let maxLines: Int = 8

  private let kind: Kind
  let lines: [String]

  init(_ kind: Kind, lines: [String]) {
    self.kind = kind
    self.lines = lines
  }

  /// Returns the problem with the chapter, or nil if the compiler fails on any code.
  package func problem(in submission: Submission) -> ChapterProblem? {
    guard kind == .gaveNoPosition else { return nil }
    let line: String = lines.first { $0.contains("error") } ?? lines.first ?? ""
    let files: [(path: String, source: SourceFile)] = submission.sourceFiles
      .sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    return .crashesCompiler(
      output: line.printable(maxLength: 200), suspect: UnownedCapture(in: files))
  }

  package var description: String {
    let output: [String] = lines.prefix(Self.maxLines).map { "  " + $0.printable(maxLength: 300) }
    let text: [String] =
      switch kind {
      case .cannotRun:
        ["Can't run the compiler. This isn't a problem with your code."] + output
          + [PackageBuilder.advice]
      case .gaveNoPosition:
        ["The compiler failed without naming a line of your code."] + output
          + ["Try again. If it keeps failing, undo your last edit, or write it in another way."]
      }
    return text.joined(separator: "\n")
  }
}

/// A submission compiles, but its library can't be linked or loaded.
package struct LibraryFailure: Error, CustomStringConvertible {
  package let lines: [String]

  package var description: String {
    (["A library couldn't be built or loaded:"] + lines.suffix(20)).joined(separator: "\n")
  }
}
