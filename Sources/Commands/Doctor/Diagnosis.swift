internal import Foundation
internal import Lab

/// What `doctor` has found out about one thing.
struct Diagnosis: Hashable, Sendable {
  enum State: Sendable {
    case good
    /// The workbook works, and something is worth knowing.
    case doubtful
    case bad
  }

  /// In a word or two: "Swift".
  let subject: String
  let state: State
  let finding: String
  /// What to do, in a sentence.
  let next: String?
  /// What a program printed. A mentor may need it.
  let details: [String]

  init(
    _ subject: String, _ state: State, _ finding: String, next: String? = nil,
    details: [String] = []
  ) {
    self.subject = subject
    self.state = state
    self.finding = finding
    self.next = next
    self.details = details
  }
}

/// All that `doctor` has found out, for the screen and for a file that can be sent.
struct DoctorReport {
  let home: URL
  var diagnoses: [Diagnosis] = []

  var isReady: Bool { diagnoses.allSatisfy { $0.state != .bad } }
  var isPerfect: Bool { diagnoses.allSatisfy { $0.state == .good } }

  private static let column = 22
  /// The lines of a failed program that are kept, from its end.
  private static let mostOfDetails = 200

  func lines(for diagnosis: Diagnosis, style: Style) -> [String] {
    let mark =
      switch diagnosis.state {
      case .good: style.good("✓")
      case .doubtful: style.strong("!")
      case .bad: style.bad("✗")
      }
    let next = diagnosis.next.map { style.wrapped(withoutHome($0), indent: Self.column) }
    return style.wrapped(
      withoutHome(diagnosis.finding), behind: "  \(mark) \(diagnosis.subject)", column: Self.column)
      + (next ?? [])
  }

  /// What goes to the file.
  var text: String {
    let lines = diagnoses.flatMap { diagnosis in
      self.lines(for: diagnosis, style: .plain)
        + diagnosis.details.suffix(Self.mostOfDetails).map { "      | " + withoutHome($0) }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// The text without the name of the home folder, which is often that of a person.
  private func withoutHome(_ text: String) -> String {
    home.path.count > 1 ? text.replacing(home.path, with: "~") : text
  }
}
